import TorcEngine
import TorcModel

/// A blocked command that its coordinator has registered at this node.
final class Waiter {
    struct ID: Hashable {
        let node: NodeID
        let number: UInt64
    }

    let id: ID
    let slot: Slot
    /// Orders a wait queue. Versions often tie, because a cross-slot attempt that finds nothing writes no log entry.
    let rank: (since: Version, arrival: UInt64)
    let queues: [Wait.Line]
    let procedure: Procedure
    /// The end from which it pops; nil if it reads streams.
    let side: Side?
    var isWoken: Bool = false

    init(_ id: ID, in slot: Slot, rank: (Version, UInt64), _ queues: [Wait.Line], _ procedure: Procedure, side: Side?) {
        var seen: Set<Wait.Line> = []
        (self.id, self.slot, self.rank, self.procedure, self.side) = (id, slot, rank, procedure, side)
        self.queues = queues.filter { seen.insert($0).inserted }
    }
}
