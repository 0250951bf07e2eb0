import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// Collections as they were when a long reply began, at their leader: the head, and the earlier state of each page that has changed since.
///
/// Invariant: a snapshot shows the collection as it was at that moment, or it is dropped. It is dropped when the epoch ends, since it
/// would miss another leader's writes, and when nobody reads it. If there are too many or they are too large, the oldest go first.
package final class Snapshots {
    package final class Snapshot {
        fileprivate let number: UInt64
        fileprivate let slot: Slot
        fileprivate let epoch: Epoch
        fileprivate let id: CollectionID?
        fileprivate var usedAt: Instant
        fileprivate var bytes = 0
        package fileprivate(set) var entries: [[UInt8]: Entry?] = [:]

        fileprivate init(_ number: UInt64, of id: CollectionID?, in slot: Slot, epoch: Epoch, now: Instant) {
            (self.number, self.id, self.slot, self.epoch, usedAt) = (number, id, slot, epoch, now)
        }
    }

    private static let countMax = 8_192
    private static let bytesMax = 256 << 20

    private var all: [Snapshot] = []

    package init() {}

    package var isEmpty: Bool { all.isEmpty }

    package func add(_ number: UInt64, of head: Entry, named name: [UInt8], in slot: Slot, _ replica: Replica, now: Instant) {
        let snapshot = Snapshot(number, of: head.content.head?.id, in: slot, epoch: replica.epoch, now: now)
        snapshot.entries[name] = Entry(head.content, version: head.version, timestamp: head.timestamp, expiry: nil)
        if all.count == Self.countMax { all.removeFirst() }
        all.append(snapshot)
    }

    package func use(_ number: UInt64, of replica: Replica, now: Instant) -> Snapshot? {
        let snapshot = all.first { $0.number == number && replica.holds($0.slot) && $0.epoch == replica.epoch }
        snapshot?.usedAt = now
        return snapshot
    }

    /// Requests for their next pieces are being held.
    package func renew(in replica: Replica, now: Instant) {
        for snapshot in all where replica.holds(snapshot.slot) { snapshot.usedAt = now }
    }

    package func remove(_ snapshot: Snapshot) { all.removeAll { $0 === snapshot } }
    package func removeUnused(for patience: Duration, now: Instant) { all.removeAll { now.since($0.usedAt) > patience } }
    package func need(_ id: CollectionID, in slot: Slot) -> Bool { all.contains { $0.id == id && $0.slot == slot } }

    package func keepPages(changedBy draft: Draft, before: ([UInt8], Slot) -> Entry?) {
        draft.forEachChanged { page in
            guard Space(of: page.name, in: page.slot) == .pages, let id = CollectionID(ofName: page.name) else { return }
            let name = Array(page.name)
            let lacking = all.filter { $0.id == id && $0.slot == page.slot && $0.entries[name] == nil }
            guard !lacking.isEmpty else { return }
            let earlier = before(name, page.slot)
            for snapshot in lacking {
                snapshot.entries[name] = .some(earlier)
                snapshot.bytes += 128 + (earlier?.value.count ?? 0)
            }
        }
        var bytes = all.reduce(0) { $0 + $1.bytes }
        while bytes > Self.bytesMax { bytes -= all.removeFirst().bytes }
    }
}
