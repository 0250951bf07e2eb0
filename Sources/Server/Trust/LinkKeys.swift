import TorcCrypto
import TorcUV
import TorcWire

/// The TLS contexts for links between nodes, made from one keyring.
///
/// A link with a secret begins with the peers' magic byte, and TLS follows at once. These contexts have no certificate and accept
/// none, and the one for clients has no shared key.
struct LinkKeys {
    /// Why a node without a secret is refused. On the wire: do not change.
    static let secretNeeded = "this ring has a secret: start the node with -secret-file"
    /// Read as a plain hello this would be a length over `Hello.bytesMax`, so the two cannot be confused.
    static let opening: [UInt8] = [Hello.magic, 0x16, 3, 1]

    let keyring: Keyring
    /// Nil without a secret.
    let server: TLSContext?
    private let secrets: [RingSecret]
    private let clients: [TLSContext]

    /// For a node without a secret.
    init() { (keyring, server, secrets, clients) = (.plain, nil, [], []) }

    init(_ keyring: Keyring) throws(CryptoError) {
        self.keyring = keyring
        secrets = keyring.secrets.filter { !$0.isPlain }
        server = try secrets.isEmpty ? nil : .server(sharedKeys: secrets.map(\.linkKey))
        clients = try secrets.map { secret throws(CryptoError) in try .client(sharedKey: secret.linkKey) }
        // A node that cannot seal packets must not take a secret: the others would declare it dead.
        var trial = PacketSeal(ownAddress: "")
        if let secret = secrets.first { _ = try trial.seal([], to: "", with: secret) }
    }

    /// What the other side has proved in a complete handshake with `server`.
    func secret(of session: TLSSession) -> RingSecret? { session.sharedKeyIndex.map { secrets[$0] } }

    /// - Parameter secret: one of the keyring's.
    func connect(_ loop: Loop, to address: SocketAddress, with secret: RingSecret, timeout: Duration) -> Stream {
        precondition(keyring.accepts(secret))
        let stream = Stream(loop, connectingTo: address, timeout: timeout)
        guard let index = secrets.firstIndex(of: secret) else { return stream }
        stream.write([Hello.magic])
        stream.startTLS(TLSSession(clients[index]))
        return stream
    }
}
