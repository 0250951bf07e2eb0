import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Requests that wait for the disk, each with those that its connection has sent to the same slot since.
///
/// Invariant: every queue is in `fetching` or in `awaitingAdmission`, except while the replicator works it off. Only these two are
/// ever walked, so no decision depends on the order of a dictionary.
final class ParkedRequests {
    struct Key: Hashable {
        let session: UInt64
        let lane: Lane
        let slot: Slot

        init(_ origin: Origin, _ lane: Lane, _ slot: Slot) { (session, self.lane, self.slot) = (origin.session, lane, slot) }
    }

    final class Queue {
        let key: Key
        var requests: Deque<HeldRequest> = Deque()
        /// How many fetches the first request has waited for.
        var rounds: Int = 0
        /// When the first of them began.
        var fetchingSince: Instant = .zero
        /// The number of the latest one.
        var fetch: UInt64 = 0

        init(_ key: Key) { self.key = key }
    }

    private var queues: [Key: Queue] = [:]
    /// By the numbers of their fetches.
    var fetching: Deque<Queue> = Deque()
    /// Queues whose first request is a write for which the node has no capacity yet. They take turns.
    var awaitingAdmission: Deque<Queue> = Deque()
    private(set) var count: Int = 0

    subscript(key: Key) -> Queue? { queues[key] }

    /// - Returns: its queue. The caller enters a new one in one of the two lists.
    @discardableResult
    func append(_ request: HeldRequest, to key: Key) -> Queue {
        let queue: Queue = queues[key] ?? Queue(key)
        if queue.requests.isEmpty { queues[key] = queue }
        queue.requests.append(request)
        count += 1
        return queue
    }

    /// A queue that this empties is over, and a later request of its connection gets a new one.
    func removeFirst(of queue: Queue) {
        guard queue.requests.popFirst() != nil else { return }
        queue.rounds = 0
        count -= 1
        if queue.requests.isEmpty { queues[queue.key] = nil }
    }
}
