import TorcEngine
import TorcModel
import TorcRequests
import TorcWire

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

    init(_ registration: WaiterMessage.Registration, of node: NodeID, arrival: UInt64, side: Side?) {
        var seen: Set<Wait.Line> = []
        (id, slot, rank) = (ID(node: node, number: registration.number), registration.slot, (registration.since, arrival))
        (procedure, self.side) = (registration.procedure, side)
        queues = registration.queues.filter { seen.insert($0).inserted }
    }

    /// The waiter's index in a queue, or the index at which to insert it. No two waiters have the same rank.
    func position(in queue: [Waiter]) -> Int {
        var (low, high): (Int, Int) = (0, queue.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if queue[middle].rank < rank { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
