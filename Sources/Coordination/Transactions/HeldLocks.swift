import TorcBase
import TorcModel
import TorcReplication
import TorcRequests

/// The reservations that one attempt of a transaction holds.
///
/// Invariant: a slot has one ticket in an attempt. So a step that succeeds under it vouches for everything that was fetched there.
final class HeldLocks {
    struct Lock {
        let ticket: Version
        /// True if the transaction has listed or counted the slot's keys.
        var isSurveyed: Bool = false
    }

    private unowned let coordinator: Coordinator
    var slots: [Slot: Lock] = [:]
    /// Each is named by the lowest slot of its shard.
    var spans: [SlotLock.ID] = []
    /// The log position of each slot, as of its latest step.
    var positions: [Slot: Version] = [:]

    init(at coordinator: Coordinator) { self.coordinator = coordinator }

    var isEmpty: Bool { slots.isEmpty && spans.isEmpty }

    func id(in slot: Slot) -> SlotLock.ID? { slots[slot].map { SlotLock.ID(slot: slot, version: $0.ticket) } }

    /// - Returns: false if an earlier reservation of the slot has been lost.
    func note(_ answer: FetchAnswer, to fetch: SlotFetch, from slot: Slot) -> Bool {
        guard fetch.span == nil else {
            if fetch.ticket == nil { spans.append(SlotLock.ID(slot: slot, version: answer.ticket)) }
            return true
        }
        let earlier: Lock? = slots[slot]
        slots[slot] = Lock(ticket: answer.ticket, isSurveyed: earlier?.isSurveyed == true || fetch.walk != nil)
        positions[slot] = answer.position
        return earlier.map { $0.ticket == answer.ticket } ?? true
    }

    var heldSlots: [Slot] { slots.keys.sorted() + spans.map(\.slot) }

    func forget(_ lock: SlotLock.ID) {
        if slots[lock.slot]?.ticket == lock.version { slots[lock.slot] = nil } else { spans.removeAll { $0 == lock } }
    }

    func releaseAll() {
        let steps: StepSender = StepSender(coordinator)
        for span in exchange(&spans, with: []) { steps.add(.crossSlot(.release(span.version)), to: span.slot) }
        for (slot, lock) in exchange(&slots, with: [:]).sorted(by: { $0.key > $1.key }) {
            steps.add(.crossSlot(.release(lock.ticket)), to: slot)
        }
        steps.run {}
    }
}

extension Coordinator {
    /// Keeps the transaction's reservations and votes in these slots alive. One step reaches all of them at a node.
    func renew(_ owner: TransactionID, in slots: [Slot], isLong: Bool) {
        var leaders: Set<NodeID?> = []
        for slot in slots where leaders.insert(replicator.replica(slot).primary?.node).inserted {
            ask(.crossSlot(.renew(owner, isLong: isLong)), of: [], in: slot) { _ in }
        }
    }
}

extension Replicator {
    /// Where to send the fetches that reach all slots with these indices: one for each shard.
    func cover(of indices: Range<Int>) -> [(slot: Slot, span: SlotFetch.Span?)] {
        if indices.count == 1, let only = Slot(indices.lowerBound) { return [(only, nil)] }
        // A node that knows no shards yet waits for the first slot's leader, which refuses the unknown epoch.
        guard knowsAllShards else { return Slot(indices.lowerBound).map { [($0, SlotFetch.Span(indices, in: 0))] } ?? [] }
        return configuredReplicas.filter { $0.slots.first(from: indices.lowerBound).map { indices.contains($0.index) } == true }
            .map { ($0.firstSlot, SlotFetch.Span(indices, in: $0.epoch)) }
    }
}
