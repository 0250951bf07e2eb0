import CTorcOpenSSL

/// One side of a TLS connection, without I/O: bytes from the peer go in, and `output` is to be sent after every call,
/// also after one that threw.
///
///     handshake(_:) until it returns true ──▶ decrypt, encrypt ──▶ end()
package final class TLSSession {
    /// The most plain bytes that a record holds.
    package static let recordBytesMax = 16 * 1024

    /// Kept alive for `native`.
    private let context: TLSContext
    private let native: UnsafeMutablePointer<torc_tls>
    /// The peer has said that it sends no more.
    package private(set) var hasPeerEnded = false

    /// - Parameter host: for a client with certificates: the name or IP address that the server's certificate must have.
    package init(_ context: TLSContext, host: String? = nil) {
        self.context = context
        native = torc_tls_new(context.native, host)
    }

    deinit { torc_tls_free(native) }

    /// Which of the context's shared keys the peer has proved, once the handshake is complete.
    package var sharedKeyIndex: Int? { native.pointee.shared_key < 0 ? nil : Int(native.pointee.shared_key) }

    /// A value that only the two ends of this connection know (RFC 9266); nil before the handshake is complete.
    package var channelBinding: [UInt8]? {
        var binding = [UInt8](repeating: 0, count: Int(torc_key_bytes))
        return torc_tls_channel_binding(native, &binding) ? binding : nil
    }

    /// How many more records may be sent and received before `encrypt` updates the keys of TLS 1.3 (RFC 8446, 5.5).
    package var recordsUntilKeyUpdate: Int64 {
        get { native.pointee.records_left }
        set { native.pointee.records_left = newValue }
    }

    /// Valid until the next call.
    package var output: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(start: native.pointee.output, count: native.pointee.output_count)
    }

    package func clearOutput() { torc_tls_clear_output(native) }

    /// A client begins with no input.
    /// - Returns: whether it is complete. What is then left of `input` is for `decrypt`.
    package func handshake(_ input: inout UnsafeRawBufferPointer) throws(TLSError) -> Bool {
        lend(input)
        let result = torc_tls_handshake(native)
        input = UnsafeRawBufferPointer(rebasing: input.suffix(native.pointee.input_count))
        native.pointee.input_count = 0
        guard result == .done || result == .needs_input else { throw failure }
        return result == .done
    }

    /// Takes all of `input`, and keeps nothing back but an incomplete record.
    /// - Parameter plain: at least `recordBytesMax` longer than `input`.
    /// - Returns: how many bytes were written to `plain`; may be 0.
    package func decrypt(_ input: UnsafeRawBufferPointer, into plain: UnsafeMutableRawBufferPointer) throws(TLSError) -> Int {
        precondition(plain.count >= input.count + Self.recordBytesMax)
        lend(input)
        var count = 0
        let result = torc_tls_read(native, plain.baseAddress, plain.count, &count)
        native.pointee.input_count = 0
        if result == .failed { throw failure }
        if result == .ended { hasPeerEnded = true }
        return count
    }

    package func encrypt(_ plain: UnsafeRawBufferPointer) throws(TLSError) {
        guard plain.isEmpty || torc_tls_write(native, plain.baseAddress, plain.count) else { throw failure }
    }

    /// Tells the peer that no more will come. Decrypting goes on.
    package func end() { torc_tls_end(native) }

    private func lend(_ input: UnsafeRawBufferPointer) {
        native.pointee.input = input.baseAddress?.assumingMemoryBound(to: UInt8.self)
        native.pointee.input_count = input.count
    }

    private var failure: TLSError {
        native.pointee.problem.map { TLSError($0.pointee) } ?? TLSError("the peer ended the TLS handshake")
    }
}
