import TorcBase
import TorcCrypto
import TorcUV
import TorcWire

/// A connection between nodes that share no secret, for one request and its answer.
///
/// It runs TLS with a key that everybody knows. The key exchange hides it from eavesdroppers, but proves nothing about either end.
final class EnrolmentChannel {
    /// TLS follows. Read as a plain hello, this would be a length over `Hello.bytesMax`.
    static let prefix: [UInt8] = [Hello.magic, 0xFF]
    static let opening: [UInt8] = prefix + [0x16, 3]
    static let key: TLSContext.SharedKey = TLSContext.SharedKey(
        name: Array("torc-new".utf8), key: [UInt8](repeating: 0, count: 32))
    /// Longer than a password may wait for its check.
    private static let patience: Duration = .seconds(8)

    let stream: Stream
    private var input: [UInt8] = []

    /// Takes over a stream, which keeps the channel alive until it closes.
    init(_ stream: Stream, onClose: @escaping () -> Void = {}) {
        self.stream = stream
        let deadline: Timer = Timer(stream.loop) { stream.close() }
        deadline.start(after: Self.patience)
        stream.onClose = { _ in
            deadline.close()
            onClose()
        }
    }

    convenience init(_ loop: Loop, to address: SocketAddress, onClose: @escaping () -> Void) throws(CryptoError) {
        let session: TLSSession = TLSSession(try .client(sharedKey: Self.key))
        self.init(Stream(loop, connectingTo: address, timeout: Links.connectTimeout), onClose: onClose)
        stream.write(Self.prefix)
        stream.startTLS(session)
    }

    func send(_ message: some WireFormat) {
        var writer: ByteWriter = ByteWriter()
        writer.writeFramed(message)
        stream.write(writer.bytes)
    }

    /// Calls `take` with the other side's message, or closes the stream if that is malformed.
    func receive<Message: WireFormat>(_ take: @escaping (Message) -> Void) {
        stream.onRead = { [self] bytes in
            input += bytes
            var reader: ByteReader = ByteReader(input)
            guard let length = (try? reader.readUInt32()).map(Int.init) else { return }
            guard length <= EnrolmentRequest.bytesMax else { return stream.close() }
            guard reader.remaining >= length else { return }
            stream.onRead = { _ in }
            if let message: Message = try? reader.read() { take(message) } else { stream.close() }
        }
    }
}
