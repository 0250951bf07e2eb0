import TorcModel
import TorcReplication

/// Counts keys. Expired keys are left out even before their removal. The exceptions are cold keys, and some keys when thousands
/// expire at once.
extension KeyQueries {
    /// The most entries to visit when counting expired keys.
    private static let countedMax = 20_000
    /// The limit when each name must be read to find its database.
    private static let classifiedMax = 2_000

    func countExpiries(in slot: Slot) -> Int {
        store.expiryCount(in: slot, through: Timestamp(milliseconds: .max))
            + (replicator.coldStore?.coldExpiryCount(in: slot) ?? 0)
    }

    /// The expired keys of a sharded database 0, and of the database that lives in the slot.
    private func expiredKeys(of replica: Replica, at time: Timestamp) -> (zero: UInt64, database: UInt64) {
        let slot = replica.slot
        guard census.expiries.mayHaveExpired(slot, at: time) else { return (0, 0) }
        let count = store.expiryCount(in: slot, through: time)
        guard count > 0, !replica.tally.spaces.isEmpty else { return (UInt64(count), 0) }
        let expired =
            (try? store.expiries(in: slot, from: replica.soonestExpiry, countMax: min(count, Self.classifiedMax))) ?? []
        var spaces = expired.map { Space(of: $0.key, in: slot) }
        // Flushed keys are already counted by the marker.
        if let marker = keyspace.committedFlush(in: slot) {
            for (index, expiry) in expired.enumerated()
            where keyspace.tableEntry(expiry.key, in: slot).map({ marker.hides(expiry.key, $0, in: slot) }) == true {
                spaces[index] = .flush
            }
        }
        return (UInt64(spaces.count { $0 == nil }), UInt64(spaces.count { $0 == .database }))
    }

    func keysOfZero(in replica: Replica) -> UInt64 {
        replica.tally.keysOfZero.less(expiredKeys(of: replica, at: wallTime).zero)
    }

    func keyCounts(of replica: Replica, at time: Timestamp) -> (zero: KeyCounts, database: KeyCounts) {
        let all = census.expiries[replica.slot] ?? countExpiries(in: replica.slot)
        census.cacheExpiryCount(all, of: replica.slot)
        let expired = all > 0 ? expiredKeys(of: replica, at: time) : (zero: 0, database: 0)
        let spaces = replica.tally.spaces
        let flushed: FlushMarker? = keyspace.committedFlush(in: replica.slot)
        let expiring = UInt64(all).less(UInt64(spaces.expiring) + UInt64(spaces.replies) + UInt64(spaces.timers))
        return (
            KeyCounts(keys: replica.tally.keysOfZero.less(expired.zero), expiring: expiring.less(expired.zero)),
            KeyCounts(
                keys: UInt64(spaces.keys).less(flushed?.keys ?? 0).less(expired.database),
                expiring: UInt64(spaces.expiring).less(flushed?.expiring ?? 0).less(expired.database))
        )
    }

    /// The one-slot databases that this node leads and that have keys.
    private var nonEmptyDatabases: [(database: Database, replica: Replica)] {
        ([.zeroInOneSlot] + Database.others).compactMap { database in
            guard let replica = database.slot.flatMap({ replicator.replicasByShard[$0.shard.index] }),
                replica.tally.spaces.keys > 0,
                replica.leadership != nil
            else { return nil }
            return (database, replica)
        }
    }

    var entriesOfZeroLed: UInt64 {
        nonEmptyDatabases.reduce(census.counts.keysLed) { $0.less(UInt64($1.replica.tally.spaces.keys)) }
    }

    /// The counts of the one-slot databases that this node leads.
    package func databasesLed() -> [(database: Database, counts: KeyCounts)] {
        nonEmptyDatabases.map { ($0.database, keyCounts(of: $0.replica, at: wallTime).database) }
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
                    UInt64(replicator.replicasByShard[slot.shard.index]?.tally.spaces.timers ?? 0))
                continue
            }
            let replica = replica(slot)
            left -= Int(clamping: replica.tally.keysOfZero)
            let counts = keyCounts(of: replica, at: wallTime).zero
            sum.keys = sum.keys.less(replica.tally.keysOfZero - counts.keys)
            sum.expiring += counts.expiring
        }
        return sum
    }
}
