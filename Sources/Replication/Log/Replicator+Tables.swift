import TorcModel
import TorcStore
import TorcWire

/// Reads a shard's table in chunks, for copies, comparisons and the scrub.
extension Replicator {
    /// Calls `each` with the entries here beyond `after`, up to and with `through`.
    func walk(
        _ replica: Replica, after: [UInt8]?, through: [UInt8]?, _ each: ((key: [UInt8], entry: Entry)) -> Void
    ) { walk(replica, after: after, through: through, by: ownPiece, each) }

    /// - Parameter piece: reads a chunk.
    func walk(
        _ replica: Replica, after: [UInt8]?, through: [UInt8]?,
        by piece: (Replica, KeyRange) -> (entries: KeyedEntries, covered: KeyRange)?,
        _ each: ((key: [UInt8], entry: Entry)) -> Void
    ) {
        var cursor = after
        while true {
            guard let (entries, range) = piece(replica, KeyRange(after: cursor, through: through)) else { return }
            entries.forEach(each)
            guard let last = range.through, last != through else { return }
            cursor = last
        }
    }

    /// The first chunk of `range` with recomputed digests, and the range that it covers; nil if the store has failed.
    func ownPiece(of replica: Replica, _ range: KeyRange) -> (entries: KeyedEntries, covered: KeyRange)? {
        guard let (entries, covered) = pieceAsKept(of: replica, range) else { return nil }
        return (entries.map { (key: $0.key, entry: $0.entry.recounted) }[...], covered)
    }

    /// The same with the digests that were kept.
    func pieceAsKept(of replica: Replica, _ range: KeyRange) -> (entries: KeyedEntries, covered: KeyRange)? {
        do {
            let chunk = try store.chunk(of: replica.slot, after: range.after, bytesMax: settings.chunkBytesMax)
            let inside = chunk.entries.prefix { item in
                range.through.map { !$0.lexicographicallyPrecedes(item.key) } ?? true
            }
            let isAll = inside.count < chunk.entries.count || chunk.isLast
            let through = isAll ? range.through : chunk.entries.last?.key
            return (inside, KeyRange(after: range.after, through: through))
        } catch {
            fail(error)
            return nil
        }
    }
}

typealias KeyedEntries = ArraySlice<(key: [UInt8], entry: Entry)>

extension KeyedEntries {
    var digest: UInt64 { reduce(0) { $0 &+ EntryHash.sum(of: $1.entry, key: $1.key) } }
}
