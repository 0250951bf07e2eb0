import TorcBase
import TorcModel
import TorcReplication
import TorcStore

/// A database's use of `maxmemory` in the slots that one node leads.
package struct DatabaseUsage {
    package let database: Database
    package var keys: UInt64
    package var bytes: UInt64

    package init(database: Database, keys: UInt64, bytes: UInt64) {
        (self.database, self.keys, self.bytes) = (database, keys, bytes)
    }
}

extension [DatabaseUsage] {
    package mutating func subtract(_ usage: DatabaseUsage) {
        guard let index = firstIndex(where: { $0.database == usage.database }) else { return }
        (self[index].keys, self[index].bytes) = (self[index].keys.less(usage.keys), self[index].bytes.less(usage.bytes))
    }
}

/// Measures the databases by the tallies of their slots.
///
/// A key counts with its name, its value, its pages and `bytesPerKey`. Data that is being removed does not count, or it would
/// cause a second eviction: victims whose removal is pending, flushed keys, and the uncollected pages of removed collections.
package struct UsageMeter {
    private struct PendingEviction {
        let replica: Replica
        let version: Version
        let usage: DatabaseUsage
    }

    private static let oneSlotDatabases: [(database: Database, slot: Slot)] = Database.allInOneSlot.compactMap {
        database in database.slot.map { (database, $0) }
    }
    private static let neighborSampleMax: Int = 128
    private static let neighborSampleAge: Duration = .seconds(1)

    private var pending: [PendingEviction] = []
    /// An estimate of the pages that wait for the garbage collector.
    private var garbageBytes: [Slot: UInt64] = [:]
    /// The mean size of the keys of a sharded database 0 that share a slot with another database. A tally does not tell them apart.
    private var neighbors: [Slot: (keyBytes: UInt64, measuredAt: Instant)] = [:]

    package init() {}

    package mutating func noteEviction(of usage: DatabaseUsage, _ version: Version, in replica: Replica) {
        pending.append(PendingEviction(replica: replica, version: version, usage: usage))
    }

    /// Victims whose removal was not committed at the last `measure`, and those that were chosen since.
    package func pendingVictims(where isCounted: (Database) -> Bool) -> UInt64 {
        pending.reduce(0) { isCounted($1.usage.database) ? $0 + $1.usage.keys : $0 }
    }

    /// An entry leaves the table.
    package mutating func noteRemoval(of name: [UInt8], _ entry: Entry, in slot: Slot) {
        if let head = entry.content.head, head.id != nil {
            garbageBytes[slot, default: 0] &+= head.pageBytes
        } else if let bytes = garbageBytes[slot], Space(of: name, in: slot) == .pages {
            garbageBytes[slot] = bytes.less(UInt64(name.count + entry.value.count))
        }
    }

    /// The databases that have keys in the slots that this node leads.
    /// - Parameter occupied: includes every slot in which a database lives and has keys.
    package mutating func measure(_ keyspace: Keyspace, _ keyQueries: KeyQueries, among occupied: SlotSet) -> [DatabaseUsage] {
        pending.removeAll { $0.version <= $0.replica.log.commit || $0.version.epoch != $0.replica.epoch }
        if !garbageBytes.isEmpty {
            garbageBytes = garbageBytes.filter { keyspace.replicator.tally(of: $0.key).spaces.garbage > 0 }
        }
        let census: SlotCensus = keyspace.census
        let garbage: UInt64 = garbageBytes.reduce(0) { keyspace.replica($1.key).leadership == nil ? $0 : $0 &+ $1.value }
        var zero: DatabaseUsage = DatabaseUsage(
            database: .zero, keys: census.counts.keysLed, bytes: census.counts.bytesLed.less(garbage))
        var all: [DatabaseUsage] = []
        for (database, slot) in Self.oneSlotDatabases where occupied.contains(slot) {
            let tally: Tally = keyspace.replicator.tally(of: slot)
            guard keyspace.replica(slot).leadership != nil, case let keys = UInt64(tally.spaces.keys), keys > 0 else { continue }
            let bytes: UInt64 = tally.bytes.less(garbageBytes[slot] ?? 0).less(neighborBytes(by: tally, in: keyspace))
            (zero.keys, zero.bytes) = (zero.keys.less(keys), zero.bytes.less(bytes))
            let flushed: FlushMarker? = keyspace.committedFlush(of: database, in: slot).flatMap { $0.keys > 0 ? $0 : nil }
            guard keys > flushed?.keys ?? 0 else { continue }
            all.append(
                DatabaseUsage(database: database, keys: keys.less(flushed?.keys ?? 0), bytes: bytes.less(flushed?.bytes ?? 0)))
        }
        for marker in keyQueries.flushesOfZeroLed where marker.keys > 0 {
            (zero.keys, zero.bytes) = (zero.keys.less(marker.keys), zero.bytes.less(marker.bytes))
        }
        if zero.keys > 0 { all.insert(zero, at: 0) }
        for index in all.indices { all[index].bytes += all[index].keys * Tally.bytesPerKey }
        for item in pending { all.subtract(item.usage) }
        return all
    }

    private mutating func neighborBytes(by tally: Tally, in keyspace: Keyspace) -> UInt64 {
        let (slot, count): (Slot, UInt64) = (tally.slot, tally.keysOfZero)
        guard count > 0 else { return 0 }
        if let known = neighbors[slot], keyspace.now.since(known.measuredAt) < Self.neighborSampleAge {
            return known.keyBytes * count
        }
        var (keys, bytes, next): (Int, UInt64, [UInt8]?) = (0, 0, nil)
        repeat {
            var space: Space?
            next = keyspace.walkNames(in: slot, after: next, countMax: Self.neighborSampleMax - keys) { view in
                space = Space(of: view.key, in: slot)
                if space == nil, !OwnEntry.isName(view.key) { (keys, bytes) = (keys + 1, bytes + view.storedBytes) }
                return space == nil
            }
            if let space { next = space.end(in: slot) }
        } while next != nil && keys < min(Self.neighborSampleMax, Int(clamping: count))
        let keyBytes: UInt64 = bytes / UInt64(max(keys, 1))
        neighbors[slot] = (keyBytes, keyspace.now)
        return keyBytes * count
    }
}
