import TorcBase
import TorcRequests
import TorcWire

/// Passes the commands of this node's clients to the other nodes.
///
/// Invariant: questions leave in the order of asking, and only a few are under way, so their answers cannot overflow a link.
package final class PeerAsker {
    package typealias Taker = ([ReplyRow]) -> Void

    private static let underWayMax: Int = 8
    private static let questionBytesMax: Int = 4 << 20

    private unowned let node: RedisNode
    private var waiting: Deque<(question: CommandQuestion, take: Taker)> = Deque()
    private var underWay: Int = 0
    private var isSending: Bool = false

    init(of node: RedisNode) { self.node = node }

    /// Calls `take` once, possibly at once, with the rows of the nodes that answer in time, ordered by node.
    package func ask(_ question: CommandQuestion, _ take: @escaping Taker = { _ in }) {
        guard question.command.size + 4 * question.command.count <= Self.questionBytesMax else { return take([]) }
        waiting.append((question, take))
        sendWaiting()
    }

    private func sendWaiting() {
        guard !isSending else { return }
        isSending = true
        defer { isSending = false }
        while underWay < Self.underWayMax, let (question, take) = waiting.popFirst() {
            guard let ring = node.ring else {
                take([])
                continue
            }
            underWay += 1
            ring.askPeers(question) { [weak self] answers in
                self?.underWay -= 1
                take(answers.sorted { $0.key < $1.key }.flatMap(\.value))
                self?.sendWaiting()
            }
        }
    }
}
