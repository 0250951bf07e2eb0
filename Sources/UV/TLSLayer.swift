import TorcCrypto

/// What a stream with TLS has beyond a plain one.
///
/// Invariants: the socket is not read while `unread` has bytes; `unsent` is empty once the handshake is complete.
final class TLSLayer {
    let session: TLSSession
    let gate: HandshakeGate?
    var isEstablished = false
    /// Whether this side has said something in the handshake, which is the costly part.
    var hasBegun = false
    /// Bytes from the peer that wait for the gate, or for the end of a pause.
    var unread: [UInt8] = []
    /// Plain bytes that wait for the end of the handshake.
    var unsent: [UInt8] = []
    /// Takes up `unread` from the loop, where no gate does.
    var reminder: Timer?

    init(_ session: TLSSession, gate: HandshakeGate?) {
        self.session = session
        self.gate = gate
    }
}
