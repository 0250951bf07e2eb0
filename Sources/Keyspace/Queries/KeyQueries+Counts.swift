import TorcInterface
import TorcModel
import TorcReplication
import TorcStore

/// Counts keys. Expired keys are left out even before their removal. The exceptions are cold keys, and some keys when thousands
/// expire at once.
extension KeyQueries {
    /// The most entries to visit when counting expired keys.
    private static let countedMax = 20_000
    /// The limit when each name must be read to find its database.
    private static let classifiedMax = 2_000

    package func countExpiries(in slot: Slot) -> Int {
        store.expiryCount(in: slot, through: Timestamp(milliseconds: .max))
            + (replicator.coldStore?.coldExpiryCount(in: slot) ?? 0)
    }

    /// The expired keys of a sharded database 0, and of the database that lives in the slot.
    private func expiredKeys(in slot: Slot, at time: Timestamp) -> (zero: UInt64, database: UInt64) {
        guard census.expiries.mayHaveExpired(slot, at: time), case let count = store.expiryCount(in: slot, through: time),
            count > 0
        else { return (0, 0) }
        let markers: [FlushMarker] = keyspace.committedFlushes(in: slot)
        guard !replicator.tally(of: slot).spaces.isEmpty || !markers.isEmpty else { return (UInt64(count), 0) }
        let start: Timestamp = census.expiries.soonest(in: slot)
        var expired: [Expiry] = (try? store.expiries(in: slot, from: start, countMax: min(count, Self.classifiedMax))) ?? []
        // Flushed keys are already counted by their marker.
        for marker in markers {
            expired.removeAll { expiry in
                keyspace.tableEntry(expiry.key, in: slot).map { marker.hides(expiry.key, $0, in: slot) } == true
            }
        }
        let spaces: [Space?] = expired.map { Space(of: $0.key, in: slot) }
        return (UInt64(spaces.count { $0 == nil }), UInt64(spaces.count { $0 == .database }))
    }

    /// - Parameter flushVersion: of the database's marker. That has no count for each slot, so the slot's keys are read then.
    package func keysOfZero(in slot: Slot, from flushVersion: Version) -> UInt64 {
        guard flushVersion != .zero else {
            return replicator.tally(of: slot).keysOfZero.less(expiredKeys(in: slot, at: wallTime).zero)
        }
        guard keyspace.unflushedKeys(of: .zero, in: slot) > 0 else { return 0 }
        var (count, next): (UInt64, [UInt8]?) = (0, nil)
        repeat {
            var space: Space?
            next = keyspace.walkNames(in: slot, after: next, countMax: Self.countedMax) { view in
                space = Space(of: view.key, in: slot)
                let isLive: Bool = view.version >= flushVersion && !view.isExpired(at: wallTime)
                if isLive, Database(of: view.key, in: slot) == .zero { count += 1 }
                return space == nil
            }
            next = space?.end(in: slot) ?? next
        } while next != nil
        return count
    }

    /// The slot's keys of the sharded database 0 that have a TTL, expired and flushed ones included.
    private func expiringOfZero(in slot: Slot) -> UInt64 {
        let all: Int = census.expiries[slot] ?? countExpiries(in: slot)
        if replicator.loading.hasLoaded(slot) { census.cacheExpiryCount(all, of: slot) }
        let spaces: Tally.Spaces = replicator.tally(of: slot).spaces
        return UInt64(all).less(UInt64(spaces.expiring) + UInt64(spaces.replies) + UInt64(spaces.timers))
    }

    /// `zero` includes the keys that a flush hides.
    package func keyCounts(in slot: Slot, at time: Timestamp) -> (zero: KeyCounts, database: KeyCounts) {
        let (expiring, tally): (UInt64, Tally) = (expiringOfZero(in: slot), replicator.tally(of: slot))
        let expired = census.expiries[slot] == 0 ? (zero: 0, database: 0) : expiredKeys(in: slot, at: time)
        let flushed: FlushMarker? = keyspace.committedFlush(of: Database(in: slot), in: slot)
        return (
            KeyCounts(keys: tally.keysOfZero.less(expired.zero), expiring: expiring.less(expired.zero)),
            KeyCounts(
                keys: UInt64(tally.spaces.keys).less(flushed?.keys ?? 0).less(expired.database),
                expiring: UInt64(tally.spaces.expiring).less(flushed?.expiring ?? 0).less(expired.database))
        )
    }

    /// The database's visible keys in the shard's table.
    package func keyCount(of database: Database, in replica: Replica, at time: Timestamp) -> UInt64 {
        if let slot = database.slot { return keyCounts(in: slot, at: time).database.keys }
        var (count, left): (UInt64, Int) = (keyspace.unflushedKeys(of: database, in: replica.firstSlot), Self.countedMax)
        for slot in replica.occupiedSlots where census.expiries.mayHaveExpired(slot, at: time) && left > 0 {
            left -= Int(clamping: replica.tally(of: slot).keysOfZero)
            count = count.less(expiredKeys(in: slot, at: time).zero)
        }
        return count
    }

    /// All that the database has in the shard's table, expired and flushed keys included. The bytes are an estimate.
    package func storedSize(of database: Database, in replica: Replica) -> (counts: KeyCounts, bytes: UInt64) {
        if let tally = database.slot.map(replica.tally(of:)) {
            return (KeyCounts(keys: UInt64(tally.spaces.keys), expiring: UInt64(tally.spaces.expiring)), tally.bytes)
        }
        var (counts, bytes): (KeyCounts, UInt64) = (KeyCounts(keys: replica.tally.keysOfZero), 0)
        for slot in replica.occupiedSlots {
            counts.expiring += expiringOfZero(in: slot)
            if case let tally = replica.tally(of: slot), tally.spaces.keys == 0 { bytes += tally.bytes }
        }
        return (counts, bytes)
    }

    /// The markers of the sharded database 0 in the shards that this node leads.
    package var flushesOfZeroLed: [FlushMarker] {
        guard !keyspace.flushing.isEmpty else { return [] }
        return replicator.configuredReplicas.compactMap {
            $0.leadership == nil ? nil : keyspace.committedFlush(of: .zero, in: $0.firstSlot)
        }
    }

    /// The one-slot databases that this node leads and that have keys.
    private var nonEmptyDatabases: [(database: Database, tally: Tally)] {
        Database.allInOneSlot.compactMap { database in
            guard let slot = database.slot, let replica = replicator.replicasBySlot[slot.index], replica.leadership != nil,
                case let tally = replica.tally(of: slot), tally.spaces.keys > 0
            else { return nil }
            return (database, tally)
        }
    }

    var entriesOfZeroLed: UInt64 {
        nonEmptyDatabases.reduce(census.counts.keysLed) { $0.less(UInt64($1.tally.spaces.keys)) }
    }

    /// The counts of the one-slot databases that this node leads.
    package func databasesLed() -> [(database: Database, counts: KeyCounts)] {
        nonEmptyDatabases.map { ($0.database, keyCounts(in: $0.tally.slot, at: wallTime).database) }
    }

    /// The counts of database 0, in the slots that this node leads.
    package func keysLed() -> KeyCounts {
        var sum = KeyCounts(keys: entriesOfZeroLed)
        var left = Self.countedMax
        for slot in replicator.ledSlots {
            let known = census.expiries[slot]
            if known == 0 { continue }
            let isStale = known == nil || census.expiries.mayHaveExpired(slot, at: wallTime)
            guard left > 0 && isStale || known != nil && Database(in: slot) != nil else {
                sum.expiring += UInt64(known ?? 0).less(
                    UInt64(replicator.replicasBySlot[slot.index]?.tally(of: slot).spaces.timers ?? 0))
                continue
            }
            let stored: UInt64 = replicator.tally(of: slot).keysOfZero
            left -= Int(clamping: stored)
            let counts = keyCounts(in: slot, at: wallTime).zero
            sum.keys = sum.keys.less(stored - counts.keys)
            sum.expiring += counts.expiring
        }
        for marker in flushesOfZeroLed {
            (sum.keys, sum.expiring) = (sum.keys.less(marker.keys), sum.expiring.less(marker.expiring))
        }
        return sum
    }
}
