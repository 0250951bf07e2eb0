import TorcAdmin
import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore

/// Lists, counts and samples keys, for SCAN, DBSIZE, RANDOMKEY and INFO. One call reads a bounded part of the table.
package final class KeyQueries: ReplicatorAccess {
    private let cursors: CursorCache = CursorCache()
    private var slotSampler = SlotSampler()

    package static let drawsMax: Int = 100
    private static let keyBytesMax = 1 << 20
    private static let entriesMax = 10_000

    package let replicator: Replicator
    package let keyspace: Keyspace

    package init(_ replicator: Replicator, _ keyspace: Keyspace) { (self.replicator, self.keyspace) = (replicator, keyspace) }

    /// - Parameter space: nil for the keys of a sharded database 0.
    /// - Returns: nil if the store failed.
    package func keys(in space: Space? = nil, after: [UInt8]?, countMax: Int, in slot: Slot) -> SlotAnswer? {
        let database: Database? = space == nil ? .zero : space == .database ? Database(in: slot) : nil
        let flushVersion: Version = keyspace.committedFlush(of: database, in: slot)?.version ?? .zero
        let total: UInt64 =
            space == nil ? keysOfZero(in: slot, from: flushVersion) : keyspace.unflushedKeys(of: database, in: slot)
        guard flushVersion == .zero || total > 0 else { return failure == nil ? .keys([], after: nil, total: 0) : nil }
        guard countMax > 0 else { return .keys([], after: after, total: total) }
        if let after { cursors.pass(after, in: slot) }
        var keys: [[UInt8]] = []
        var bytesLeft = Self.keyBytesMax
        var next = after
        if let space, after.flatMap({ Space(of: $0, in: slot) }) != space { next = space.start(in: slot) }
        var seenSpace = space
        // A page must end at a key whose mark collides with no cached cursor.
        repeat {
            seenSpace = space
            // Flushed keys do not count towards the page, or a scan would need thousands of calls to get past them.
            let visitsMax: Int = flushVersion == .zero ? min(countMax, Self.entriesMax) - keys.count : Self.entriesMax
            next = keyspace.walkNames(in: slot, after: next, countMax: max(visitsMax, 1)) { view in
                seenSpace = Space(of: view.key, in: slot)
                guard seenSpace == space else { return false }
                guard view.version >= flushVersion else { return true }
                bytesLeft -= view.key.count
                guard space != nil || !OwnEntry.isName(view.key) else { return true }
                if !view.isExpired(at: wallTime) { keys.append(Array(view.key)) }
                return bytesLeft > 0 && (flushVersion == .zero || keys.count < countMax)
            }
            // The keys of database 0 sort both before and after the namespaces.
            if seenSpace != space { next = space == nil ? seenSpace?.end(in: slot) : nil }
        } while next.map { seenSpace != space || !cursors.keep($0, in: slot) } ?? false
        return failure == nil ? .keys(keys, after: next, total: total) : nil
    }

    /// Passes up to `countMax` live keys of all databases in the slot to `body`, in the order of their names.
    /// - Returns: the name after which to resume, or nil at the end.
    package func forEachKey(in slot: Slot, after: [UInt8]?, countMax: Int, _ body: (Database, EntryView) -> Void) -> [UInt8]? {
        guard replicator.tally(of: slot).keys > 0 else { return nil }
        let flushes: [FlushMarker] = keyspace.committedFlushes(in: slot)
        var internalSpace: Space?
        let next: [UInt8]? = keyspace.walkNames(in: slot, after: after, countMax: countMax) { view in
            guard let database = Database(of: view.key, in: slot) else {
                internalSpace = Space(of: view.key, in: slot)
                return internalSpace == nil
            }
            if !view.isExpired(at: wallTime), !flushes.contains(where: { $0.hides(view.key, view.version, in: slot) }) {
                body(database, view)
            }
            return true
        }
        return internalSpace?.end(in: slot) ?? next
    }

    /// The cursor mark for a page that ends at `name`; nil if that mark stands for another key.
    package func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { cursors.keep(name, in: slot) ? KeyMark(of: name) : nil }

    /// The key after which a scan resumes; nil if its cursor is not cached.
    package func resume(at mark: KeyMark, in slot: Slot) -> [UInt8]? {
        guard let name = cursors.key(of: mark, in: slot) else { return nil }
        cursors.pass(name, in: slot)
        return name
    }

    /// Finds the key that `mark` stands for: in the cache, or else by searching a part of the slot in each call.
    package func key(of mark: KeyMark, after: [UInt8]?, in slot: Slot) -> SlotAnswer? {
        let total: UInt64 = replicator.tally(of: slot).keys
        if after == nil, let key = cursors.key(of: mark, in: slot) {
            return .keys([key], after: nil, total: total)
        }
        var found: [UInt8]?
        return readStore { () throws(StoreError) in
            let next = try store.forEach(in: slot, after: after, countMax: Self.entriesMax) { view in
                if KeyMark(of: view.key) == mark { found = Array(view.key) }
                return found == nil
            }
            return .keys(found.map { [$0] } ?? [], after: found == nil ? next : nil, total: total)
        }
    }

    /// A uniformly random key of the slots that this node leads. There is none if every draw hits an expired key.
    package func randomKey() -> SlotAnswer? {
        slotSampler.update(entriesOfZeroLed, at: now, replicator.ledSlots) { replicator.tally(of: $0).keysOfZero }
        for _ in 0..<Self.drawsMax {
            guard let slot = slotSampler.draw(using: &replicator.random) else { break }
            guard let key = randomName(in: slot), Database(of: key, in: slot) == .zero,
                // A blocked client may have popped the key before this request, in a write that is not committed yet.
                keyspace.visibleEntry(key, in: slot) != nil, keyspace.latestEntry(key, in: slot) != nil
            else { continue }
            return .keys([key], after: nil, total: slotSampler.total)
        }
        return failure == nil ? .keys([], after: nil, total: slotSampler.total) : nil
    }

    /// A slot of the shard, drawn by its number of keys of the sharded database 0.
    package func randomSlot(of replica: Replica) -> Slot? {
        let occupied: SlotSet = replica.occupiedSlots
        slotSampler.update(entriesOfZeroLed, at: now, replicator.ledSlots) { replicator.tally(of: $0).keysOfZero }
        if let slot = slotSampler.draw(using: &replicator.random), occupied.contains(slot) { return slot }
        // The sampler's counts are out of date, or this node does not lead the shard.
        return occupied.first(from: Int.random(in: 0..<Slot.count, using: &replicator.random))
            ?? occupied.first(from: 0)
    }

    /// The name of a random entry of the slot, which may be an internal record.
    package func randomName(in slot: Slot) -> [UInt8]? {
        let count = Int(clamping: replicator.tally(of: slot).keys) + (slot == RingHistory.slot ? 2 : 0)
        return readStore { () throws(StoreError) in
            try store.randomKey(in: slot, count: count) { Int.random(in: 0..<$0, using: &replicator.random) }
        }
    }
}
