import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// A walk through a shard's slots, one after the other and in key order, that recomputes each tally from the stored entries. With a source it is a repair,
/// and also makes each entry equal to the source's.
///
///     counting ──▶ the tallies match: intact
///        │ otherwise
///        ▼
///     repairing from another member ──▶ intact
///
/// Invariant: `tally` is that of its slot's entries up to `cursor`, as the table is now.
struct Scrub {
    /// The last name counted; nil at the start of the slot.
    var cursor: [UInt8]?
    var tally: Tally
    /// The entry after the cursor, if it is too large to hash in one step.
    var counting: IncrementalDigest?

    // MARK: Repair
    /// Nil for a plain scrub.
    var source: Member?
    var session: UInt64 = 0
    /// The number of the outstanding fetch; 0 if it must be sent again.
    var number: UInt64 = 0
    var lastHeard = Instant.zero
    /// The keys of the entries named in that fetch. They are kept because the table may change meanwhile.
    var asked: [[UInt8]] = []
    /// The number of entries repaired.
    var repairedCount: UInt64 = 0

    /// Hashes the next part of the large entry.
    /// - Returns: the number of bytes; nil if there is no such entry.
    mutating func continueCounting() -> Int? {
        guard var large = counting else { return nil }
        let bytes = large.step()
        counting = large
        if bytes == 0 {
            tally.add(large.counted, key: large.key)
            cursor = large.key
            counting = nil
        }
        return bytes
    }

    /// False while it repairs, or counts a large entry: then writes go through `replace`.
    var followsWritesInPlace: Bool { source == nil && counting == nil }

    /// Its tally, if the walk has passed `key`.
    func tally(ifCounted key: UnsafeRawBufferPointer, in slot: Slot) -> Tally? {
        slot == tally.slot && cursor?.lexicographicallyPrecedes(key) == false ? tally : nil
    }

    func hasPassed(_ key: [UInt8], in slot: Slot) -> Bool {
        slot < tally.slot || key.withUnsafeBytes { tally(ifCounted: $0, in: slot) } != nil
    }

    mutating func begin(_ slot: Slot) { (tally, cursor) = (Tally(of: slot), nil) }

    /// The paths of the slot's records that are not counted yet.
    func rest(in replica: Replica) -> KeyRange {
        let (start, end): ([UInt8]?, [UInt8]?) = replica.bounds(of: tally.slot)
        return KeyRange(after: cursor.map { replica.path(of: $0, in: tally.slot) } ?? start, through: end)
    }

    /// The entry under `key` changes while the walk is under way.
    mutating func replace(_ old: Entry?, by new: Entry?, key: [UInt8], in slot: Slot) {
        guard slot == tally.slot else { return }
        let isAhead = cursor.map { $0.lexicographicallyPrecedes(key) } ?? true
        if isAhead {
            // Everything before the large entry has been counted, and a newly written entry needs no check.
            guard let large = counting, !large.key.lexicographicallyPrecedes(key) else { return }
            cursor = key
            if large.key == key { counting = nil }
        } else if let old {
            tally.remove(old, key: key)
        }
        if let new { tally.add(new, key: key) }
    }
}
