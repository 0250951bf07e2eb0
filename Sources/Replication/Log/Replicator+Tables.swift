import TorcModel
import TorcStore
import TorcWire

/// Reads a shard's table in chunks, for copies, comparisons and the scrub. Keys are paths here (`Replica+Slots`).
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
            let chunk = try chunk(of: replica, in: range)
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

extension Replicator {
    /// The first chunk of `range`. It may reach beyond the range's end.
    func chunk(of replica: Replica, in range: KeyRange) throws(StoreError) -> StoreChunk {
        let last: Slot? = range.through.flatMap(replica.position(after:))?.slot
        var (entries, left): ([(key: [UInt8], entry: Entry)], Int) = ([], settings.chunkBytesMax)
        var next: (slot: Slot, after: [UInt8]?)? = replica.position(after: range.after)
        while let (slot, after) = next, slot <= last ?? slot {
            guard left > 0 else { return StoreChunk(entries: entries, isLast: false) }
            let part: StoreChunk = try store.chunk(of: slot, after: after, bytesMax: left)
            for item in part.entries {
                entries.append((replica.path(of: item.key, in: slot), item.entry))
                left -= item.key.count + item.entry.value.count + Int(Tally.bytesPerKey) / 2
            }
            guard part.isLast else { return StoreChunk(entries: entries, isLast: false) }
            next = replica.nextSlot(after: slot).map { ($0, nil) }
        }
        return StoreChunk(entries: entries, isLast: true)
    }

    /// Like `Store.prepareChunk`.
    func prepareChunk(of replica: Replica, after path: [UInt8]) -> Bool {
        replica.position(after: path).map { store.prepareChunk(of: $0.slot, after: $0.after ?? []) } ?? true
    }
}

typealias KeyedEntries = ArraySlice<(key: [UInt8], entry: Entry)>

extension KeyedEntries {
    var digest: UInt64 { reduce(0) { $0 &+ EntryHash.sum(of: $1.entry, key: $1.key) } }
}

extension Replica {
    /// The tally of each slot that has some of these records, which are in order.
    func tallies(of entries: KeyedEntries) -> [Tally] {
        var tallies: [Tally] = []
        for item in entries {
            guard let (slot, name) = record(at: item.key) else { continue }
            if tallies.last?.slot != slot { tallies.append(Tally(of: slot)) }
            tallies[tallies.count - 1].add(item.entry, key: name)
        }
        return tallies
    }
}
