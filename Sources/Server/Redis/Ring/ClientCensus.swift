import TorcModel
import TorcUV
import TorcWire

/// The client counts and eviction figures of the other nodes, for INFO.
///
/// Invariant: ready checks and balancers send INFO, so it waits no longer than `waitMax`. A node that is slower counts with its
/// previous answer. One question is under way at most, however many clients ask.
final class ClientCensus {
    private static let waitMax: Duration = .milliseconds(50)
    static let question: CommandQuestion = CommandQuestion(RESPCommand([Array("info".utf8)]))

    private unowned let node: RedisNode
    private var counts: [NodeID: [ReplyRow]] = [:]
    private var waiters: [() -> Void] = []
    private var isAsking: Bool = false
    /// Nil once the question that is under way is late.
    private var timer: Timer?

    init(of node: RedisNode) { self.node = node }

    /// The latest rows of the nodes that are still linked.
    var rows: [ReplyRow] { node.ring?.commandPeers.flatMap { counts[$0] ?? [] } ?? [] }

    /// Calls `goOn` when `rows` are as fresh as they will get in time, possibly at once.
    func refresh(_ goOn: @escaping () -> Void) {
        guard let ring = node.ring, let loop = node.clients?.loop, !isAsking || timer != nil else { return goOn() }
        waiters.append(goOn)
        guard !isAsking else { return }
        isAsking = true
        timer = Timer(loop) { [weak self] in self?.release() }
        timer?.start(after: Self.waitMax)
        ring.askPeers(Self.question) { [weak self] answers in
            self?.counts = answers
            self?.isAsking = false
            self?.release()
        }
    }

    private func release() {
        timer.take()?.close()
        for goOn in exchange(&waiters, with: []) { goOn() }
    }
}
