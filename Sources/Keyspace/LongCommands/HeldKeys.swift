import TorcEngine
import TorcModel
import TorcRequests

/// The keys that a long command has read so far, present or missing. Until it ends, others may read them but not change them.
///
/// Invariant: unless `areInsufficient`, the command would compute the same result if it ran now. So it can take effect at its end.
package struct HeldKeys {
    /// A command with more arguments or keys than this holds its databases instead.
    private static let countMax: Int = 256
    /// A command's clock stands still. It may read a key that was written at most so much later.
    private static let clockLagMaxMilliseconds: UInt64 = 50

    private var keys: Set<RecordKey> = []
    package private(set) var slots: Set<Slot> = []
    /// When the first of these keys, or of their hash fields, expires.
    private var soonestExpiry: Timestamp?
    private var isClockBehind: Bool = false

    /// Nil if the procedure has to hold its databases. A script may use any key, and watched keys were checked before it became long.
    package init?(for procedure: Procedure) {
        guard procedure.scripts.isEmpty, procedure.expectations.isEmpty,
            procedure.commands.reduce(0, { $0 + $1.count }) <= Self.countMax
        else { return nil }
    }

    /// - Parameter entry: a key that has just been read.
    package mutating func add(_ entry: DraftEntry, of draft: Draft) {
        guard keys.count <= Self.countMax else { return }
        if draft.timestamp(of: entry).milliseconds > draft.now.milliseconds &+ Self.clockLagMaxMilliseconds {
            isClockBehind = true
        }
        keys.insert(RecordKey(slot: entry.slot, name: Array(entry.name)))
        slots.insert(entry.slot)
        soonestExpiry = [soonestExpiry, entry.expiry, entry.fieldExpiry].compactMap(\.self).min()
    }

    /// True if the command has read too many keys, or one that is newer than its clock, or if others may have seen one expire.
    package func areInsufficient(at time: Timestamp) -> Bool {
        keys.count > Self.countMax || isClockBehind || soonestExpiry.map { $0 <= time } == true
    }

    package func contain(_ key: RecordKey) -> Bool { keys.contains(key) }
    package func containAny(in slot: Slot) -> Bool { slots.contains(slot) }

    package func areChanged(by draft: Draft) -> Bool {
        var isChanged: Bool = false
        draft.forEachChanged { entry in
            if slots.contains(entry.slot), contain(RecordKey(slot: entry.slot, name: Array(entry.name))) { isChanged = true }
        }
        return isChanged
    }
}
