import TorcReplication
import TorcWire

/// Who wants to hear how a node is. That is found out for several at a time, some slots in each turn.
///
/// Invariant: an answer is never older than its question. Who asks while others are being answered waits for the next round.
struct StatusRounds {
    typealias Taker = (NodeStatus) -> Void

    private var waiting: [Taker] = []
    private var present: (walk: StatusWalk, takers: [Taker])?

    /// Whether nobody waits for an answer.
    var areOver: Bool { present == nil && waiting.isEmpty }

    mutating func append(_ taker: @escaping Taker) { waiting.append(taker) }

    /// Takes the present round, or begins the next; nil: nobody asks. It is let go of, so that nothing of it is copied: who has
    /// not come to its end gives it back.
    mutating func take(_ begin: () -> StatusWalk) -> (walk: StatusWalk, takers: [Taker])? {
        if let round = present {
            present = nil
            return round
        }
        guard !waiting.isEmpty else { return nil }
        defer { waiting = [] }
        return (begin(), waiting)
    }

    mutating func giveBack(_ walk: StatusWalk, for takers: [Taker]) { present = (walk, takers) }
}
