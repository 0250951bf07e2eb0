import TorcBase
import TorcModel
import TorcStore

/// A walk through a shard's table in key order that recomputes the tally from the stored entries. With a source it is a repair,
/// and also makes each entry equal to the source's.
///
///     counting ──▶ the tallies match: intact
///        │ otherwise
///        ▼
///     repairing from another member ──▶ intact
///
/// Invariant: `tally` is that of the entries up to `cursor`, as the table is now.
struct Scrub {
    /// The last key counted; nil at the start.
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
    func tally(ifCounted key: UnsafeRawBufferPointer) -> Tally? { cursor?.lexicographicallyPrecedes(key) == false ? tally : nil }

    /// The entry under `key` changes while the walk is under way.
    mutating func replace(_ old: Entry?, by new: Entry?, key: [UInt8]) {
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
