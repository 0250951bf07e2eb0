import TorcBase
import TorcModel
import TorcRequests

/// The cuts of the running backups, and the snapshots that this node keeps for them. Nothing here is persisted.
package struct Cuts {
    package final class Known {
        package var cut: Cut
        package var heardAt: Instant
        package var sentAt: Instant
        package var snapshots: [Slot: SlotSnapshot] = [:]
        package var shards: [ShardID: ShardSnapshot] = [:]

        package init(_ cut: Cut, now: Instant) { (self.cut, heardAt, sentAt) = (cut, now, now) }
    }

    private static let countMax: Int = 16
    /// A backup that is silent for this long is presumed dead.
    private static let lifetime: Duration = .seconds(300)

    /// Transactions that reserve a slot here come after every cut up to this number.
    package var latest: UInt64 = 0
    /// When the latest link opened or the node started, unless `latest` has been raised to that time already.
    package var uncountedSince: Instant?
    /// Closed cuts stay until they expire, so that a late message cannot reopen them.
    package private(set) var known: [Known] = []
    /// The highest number removed from `known`. Cuts up to it are ignored, or nodes would forward old ones forever.
    private var forgotten: UInt64 = 0
    package private(set) var isAnyOpen: Bool = false
    /// The total size of the snapshots.
    package var bytes: Int = 0

    package init(now: Instant) { uncountedSince = now }

    package subscript(number: UInt64) -> Known? { known.first { $0.cut.number == number } }

    /// - Returns: whether the cut is new, or has just been closed.
    package mutating func note(_ cut: Cut, now: Instant) -> Bool {
        defer { isAnyOpen = known.contains { !$0.cut.isClosed } }
        latest = max(latest, cut.number)
        guard let item = self[cut.number] else {
            guard cut.number > forgotten else { return false }
            if known.count >= Self.countMax {
                forgotten = max(forgotten, known.remove(at: known.firstIndex(where: \.cut.isClosed) ?? 0).cut.number)
            }
            known.append(Known(cut, now: now))
            return true
        }
        guard !item.cut.isClosed else { return false }
        (item.cut.slotsDone, item.heardAt) = (max(item.cut.slotsDone, cut.slotsDone), now)
        return cut.isClosed
    }

    /// Drops expired cuts, the snapshots of slots that are already backed up, and invalid snapshots.
    package mutating func prune(now: Instant, isValid: (Known, Slot) -> Bool) {
        for item in known where now.since(item.heardAt) > Self.lifetime { forgotten = max(forgotten, item.cut.number) }
        known.removeAll { now.since($0.heardAt) > Self.lifetime }
        isAnyOpen = known.contains { !$0.cut.isClosed }
        bytes = 0
        for item in known {
            for (slot, snapshot) in item.snapshots {
                if slot.index >= item.cut.slotsDone, isValid(item, slot) {
                    bytes += snapshot.bytes
                } else {
                    item.snapshots[slot] = nil
                }
            }
        }
    }

}
