import TorcModel
import TorcReplication

/// How many keys there are. What has expired does not count, removed or not; only cold entries do, and some where thousands expire at
/// the same time, until they are removed.
extension KeyQueries {
    /// Entries that are looked at to count what has expired.
    private static let countedMax = 20_000
    /// The same, where their names have to be looked at.
    private static let sortedMax = 2_000

    func countExpiries(in slot: Slot) -> Int {
        store.expiryCount(in: slot, through: Timestamp(milliseconds: .max))
            + (replicator.coldStore?.coldExpiryCount(in: slot) ?? 0)
    }

    /// Of database 0, and of the one that lives in the slot.
    private func expiredKeys(of replica: Replica, at time: Timestamp) -> (zero: UInt64, database: UInt64) {
        let slot = replica.slot
        guard census.expiries.mayHaveExpired(slot, at: time) else { return (0, 0) }
        let count = store.expiryCount(in: slot, through: time)
        guard count > 0, !replica.tally.spaces.isEmpty else { return (UInt64(count), 0) }
        let expired =
            (try? store.expiries(in: slot, from: replica.soonestExpiry, countMax: min(count, Self.sortedMax))) ?? []
        var spaces = expired.map { Space(of: $0.key, in: slot) }
        // The marker counts those that are flushed too.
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
        census.expiries[replica.slot] = all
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

    /// Those that this node leads and that have entries.
    private var filledDatabases: [(database: Database, replica: Replica)] {
        ([.zeroInOneSlot] + Database.others).compactMap { database in
            guard let replica = database.slot.flatMap({ replicator.replicasByShard[$0.shard.index] }),
                replica.tally.spaces.keys > 0,
                replica.leadership != nil
            else { return nil }
            return (database, replica)
        }
    }

    var entriesOfZeroLed: UInt64 {
        filledDatabases.reduce(census.counts.keysLed) { $0.less(UInt64($1.replica.tally.spaces.keys)) }
    }

    /// Of the databases in one slot that this node leads.
    package func databasesLed() -> [(database: Database, counts: KeyCounts)] {
        filledDatabases.map { ($0.database, keyCounts(of: $0.replica, at: wallTime).database) }
    }

    /// Of database 0, in the slots that this node leads.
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
