import Synchronization

/// Messages on their way from the loop to who reads a subscription. Publishers wait for nobody, so it is bounded.
final class Mailbox: Sendable {
    typealias Letters = AsyncStream<Result<TorcMessage, TorcError>>

    private static let bytesMax = 32 << 20

    private let continuation: Letters.Continuation
    private let bytes = Atomic(0)

    init(_ continuation: Letters.Continuation) { self.continuation = continuation }

    func add(_ message: TorcMessage) throws(TorcError) {
        guard bytes.add(Self.size(of: message), ordering: .relaxed).newValue <= Self.bytesMax else {
            throw TorcError(.busy, "busy: more than \(Self.bytesMax) bytes of messages were not read")
        }
        continuation.yield(.success(message))
    }

    func noteRead(_ message: TorcMessage) { bytes.subtract(Self.size(of: message), ordering: .relaxed) }

    func end(_ error: TorcError?) {
        if let error { continuation.yield(.failure(error)) }
        continuation.finish()
    }

    private static func size(of message: TorcMessage) -> Int {
        128 + message.bytes.count + message.channel.utf8.count + (message.pattern?.utf8.count ?? 0)
    }
}
