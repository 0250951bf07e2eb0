import TorcConnections
import TorcModel
import TorcUV

/// Holds a setup command at a node that is in no ring yet. If that takes long, the connection is closed without a reply, so that the
/// client starts over, perhaps at another node. Nothing has been done on such a connection, so a resend repeats nothing.
final class RingWaitJob: RedisJob {
    private static let pollInterval: Duration = .milliseconds(20)
    /// In milliseconds.
    private static let waitMax: UInt64 = 3_000

    private let resume: () -> Void
    private var deadline: UInt64 = 0
    private var timer: Timer?

    init(_ resume: @escaping () -> Void) { self.resume = resume }

    func begin(_ conversation: RedisConversation) {
        deadline = conversation.clients.loop.turnTime + Self.waitMax
        timer = Timer(conversation.clients.loop) { [weak self, weak conversation] in
            if let conversation { self?.poll(conversation) }
        }
        timer?.start(after: Self.pollInterval, every: Self.pollInterval)
    }

    private func poll(_ conversation: RedisConversation) {
        let clients: Clients = conversation.clients
        guard clients.access.isKnown || clients.loop.turnTime >= deadline else { return }
        cancel()
        conversation.end { clients.access.isKnown ? resume() : clients.connection(at: conversation.place)?.end() }
    }

    func cancel() {
        timer?.close()
        timer = nil
    }
}
