import TorcEngine
import TorcInterface
import TorcKeyspace
import TorcModel
import TorcReplication

/// Keeps the marker of each flushed database in step with the writes of its shard (docs/design/flush.md).
final class FlushMarkers: ReplicatorAccess {
    let replicator: Replicator
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let keyQueries: KeyQueries
    private let keyEvents: KeyEvents
    private let blockedClients: BlockedClients
    private let flushCollector: FlushCollector

    init(
        _ replicator: Replicator, _ lockTable: LockTable, _ keyspace: Keyspace, _ keyQueries: KeyQueries, _ keyEvents: KeyEvents,
        _ blockedClients: BlockedClients, _ flushCollector: FlushCollector
    ) {
        (self.replicator, self.lockTable, self.keyspace, self.keyQueries) = (replicator, lockTable, keyspace, keyQueries)
        (self.keyEvents, self.blockedClients, self.flushCollector) = (keyEvents, blockedClients, flushCollector)
    }

    /// Brings the database's marker up to date with a draft that is about to become the shard's next write.
    /// - Returns: whether the draft changes the marker.
    func updateFlushMarker(of database: Database, in draft: Draft, _ replica: Replica) -> Bool {
        let isNew: Bool = draft.hasFlushed(database)
        guard
            let before = isNew
                ? markerOfAllKeys(of: database, replica, at: draft.version) : keyspace.latestFlush(of: database, in: draft.slot)
        else { return false }
        var marker: FlushMarker = before
        draft.forEachChanged { entry in
            guard entry.database == database, !has(.replaceFlushedKeysUncounted) else { return }
            let name: [UInt8] = Array(entry.name)
            if let old = keyspace.latestEntryOrExpired(name, in: entry.slot), old.version < marker.version {
                marker.forget(name, old)
            }
        }
        guard isNew || marker != before else { return false }
        let entry: DraftEntry = draft.marker(of: database)
        if isNew, marker.keys == 0 {
            draft.remove(entry)
            // No marker will tell them, and clients that cache keys hear of every flush, as in Redis.
            keyEvents.changes?.noteFlush()
        } else {
            draft.put(.plain(marker.value), expiry: nil, at: entry)
        }
        if isNew {
            keyspace.setFlushing(true, in: entry.slot)
            flushCollector.wake()
            blockedClients.noteChangeOfAll { database.slot ?? $0 == $0 && replica.holds($0) }
        }
        return true
    }

    /// A marker that counts every key that the database has after all writes in the log.
    private func markerOfAllKeys(of database: Database, _ replica: Replica, at version: Version) -> FlushMarker {
        let stored: (counts: KeyCounts, bytes: UInt64) = keyQueries.storedSize(of: database, in: replica)
        var (keys, expiring, bytes): (Int, Int, Int) = (
            Int(clamping: stored.counts.keys), Int(clamping: stored.counts.expiring), Int(clamping: stored.bytes)
        )
        for (record, new) in keyspace.pendingRecords(of: replica, where: { Database(of: $0, in: $1) == database }) {
            for case (let entry?, let sign) in [(keyspace.tableEntry(record.name, in: record.slot), -1), (new, 1)] {
                keys += sign
                expiring += entry.expiry == nil ? 0 : sign
                bytes += sign * (record.name.count + entry.value.count)
            }
        }
        var marker: FlushMarker = FlushMarker(version: version, isOfZero: database == .zero)
        (marker.keys, marker.expiring, marker.bytes) = (
            UInt64(clamping: keys), UInt64(clamping: expiring), UInt64(clamping: bytes)
        )
        return marker
    }

    /// Every tick: finds the markers that an earlier leader has left, and forgets the slots that have none any more.
    func watchFlushes() {
        guard !keyspace.flushing.isEmpty else { return }
        for slot in keyspace.flushing {
            let replica: Replica = replica(slot)
            if replica.tally(of: slot).spaces.flushMarkers > 0 {
                if replica.leadership != nil { flushCollector.wake() }
            } else if !lockTable.isLocked(at: slot, replica),
                [false, true].allSatisfy({ keyspace.lastPending(of: FlushMarker.name(in: slot, isOfZero: $0), in: slot) == nil })
            {
                keyspace.setFlushing(false, in: slot)
            }
        }
    }
}
