import TorcBase
import TorcEngine
import TorcInterface
import TorcModel
import TorcReplication
import TorcStore

/// How reads and writes honour a `FlushMarker` (docs/design/flush.md).
///
/// Invariants, after every write of a shard: a key of a marker's database whose version is below the marker's reads as missing, and the
/// marker counts exactly those keys. The marker is an ordinary entry, so logs, copies and repairs need to know nothing of it.
///
/// The `slot` that goes with a database below is any slot of the shard.
extension Keyspace {
    /// False if certainly no marker hides keys of the slot.
    @inline(__always)
    func mayBeFlushing(_ slot: Slot) -> Bool {
        !flushing.isEmpty && (flushing.contains(slot) || flushing.contains(replicator.shard(of: slot).firstSlot))
    }

    /// Where the database's marker is; nil if it certainly has none.
    @inline(__always)
    private func marker(of database: Database?, in slot: Slot) -> RecordKey? {
        guard !flushing.isEmpty, let database, case let home = database.home(in: replicator.shard(of: slot)),
            flushing.contains(home)
        else { return nil }
        return RecordKey(slot: home, name: FlushMarker.name(in: home, isOfZero: database == .zero))
    }

    /// The marker in the table. Must not be called from inside a store callback.
    func committedFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        marker(of: database, in: slot).flatMap { tableEntry($0.name, in: $0.slot) }.flatMap(FlushMarker.init)
    }

    /// The marker after all writes in the log.
    func latestFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        guard !has(.overlookPendingFlushes) else { return committedFlush(of: database, in: slot) }
        return marker(of: database, in: slot).flatMap { latestEntryOrExpired($0.name, in: $0.slot) }.flatMap(FlushMarker.init)
    }

    /// Like `latestFlush`, for callers that remove or move keys. A corrupt marker sets `hasCorruptEntry`.
    func verifiedFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        guard let record = marker(of: database, in: slot) else { return nil }
        if lastPending(of: record.name, in: record.slot) == nil { _ = isIntact(record.name, in: record.slot) }
        return latestFlush(of: database, in: slot)
    }

    /// The markers in the table that may hide keys of the slot.
    func committedFlushes(in slot: Slot) -> [FlushMarker] {
        mayBeFlushing(slot) ? [.zero, Database(in: slot)].compactMap { committedFlush(of: $0, in: slot) } : []
    }

    func isHiddenInTable(_ name: [UInt8], _ entry: Entry, in slot: Slot) -> Bool {
        mayBeFlushing(slot) && committedFlush(of: Database(of: name, in: slot), in: slot)?.hides(name, entry, in: slot) == true
    }

    /// The same after all writes in the log.
    func isHiddenInLog(_ name: [UInt8], _ entry: Entry, in slot: Slot) -> Bool {
        mayBeFlushing(slot) && latestFlush(of: Database(of: name, in: slot), in: slot)?.hides(name, entry, in: slot) == true
    }

    /// True if a flush hides the named key. Does not read the disk, so it is false for a cold key.
    @inline(never)
    func isFlushed(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard let marker = committedFlush(of: Database(of: name, in: slot), in: slot) else { return false }
        var isHidden: Bool = false
        _ = store.look(in: slot, at: name) { isHidden = $0.map { marker.hides(name, $0.version, in: slot) } ?? false }
        return isHidden
    }

    /// The version of the latest uncommitted flush that concerns the slot, or zero.
    func pendingFlush(in slot: Slot) -> Version {
        guard mayBeFlushing(slot) else { return .zero }
        let latest: Version = [.zero, Database(in: slot)].compactMap { latestFlush(of: $0, in: slot)?.version }.max() ?? .zero
        return latest > replica(slot).log.commit ? latest : .zero
    }

    /// Brings the database's marker up to date with a draft that is about to become the shard's next write.
    /// - Returns: whether the draft changes the marker.
    func updateFlushMarker(of database: Database, in draft: Draft, _ replica: Replica) -> Bool {
        let isNew: Bool = draft.hasFlushed(database)
        guard
            let before = isNew
                ? markerOfAllKeys(of: database, replica, at: draft.version) : latestFlush(of: database, in: draft.slot)
        else { return false }
        var marker: FlushMarker = before
        draft.forEachChanged { entry in
            guard entry.database == database, !has(.replaceFlushedKeysUncounted) else { return }
            let name: [UInt8] = Array(entry.name)
            if let old = latestEntryOrExpired(name, in: entry.slot), old.version < marker.version { marker.forget(name, old) }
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
            setFlushing(true, in: entry.slot)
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
        for (record, new) in pendingRecords(of: replica, where: { Database(of: $0, in: $1) == database }) {
            for case (let entry?, let sign) in [(tableEntry(record.name, in: record.slot), -1), (new, 1)] {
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

    /// The database's keys in the shard's table that no flush hides, expired ones included.
    func unflushedKeys(of database: Database?, in slot: Slot) -> UInt64 {
        guard let database else { return 0 }
        let stored: UInt64 = database.slot.map { UInt64(replicator.tally(of: $0).spaces.keys) } ?? replica(slot).tally.keysOfZero
        return stored.less(committedFlush(of: database, in: slot)?.keys ?? 0)
    }

    /// The databases that may have their marker in the slot.
    func databases(withHome slot: Slot) -> [Database] {
        [slot == replica(slot).firstSlot ? .zero : nil, Database(in: slot)].compactMap(\.self)
    }

    /// Every tick: finds the markers that an earlier leader has left, and forgets the slots that have none any more.
    func watchFlushes() {
        guard !flushing.isEmpty else { return }
        for slot in flushing {
            let replica: Replica = replica(slot)
            if replica.tally(of: slot).spaces.flushMarkers > 0 {
                if replica.leadership != nil { flushCollector.wake() }
            } else if !lockTable.isLocked(at: slot, replica),
                [false, true].allSatisfy({ lastPending(of: FlushMarker.name(in: slot, isOfZero: $0), in: slot) == nil })
            {
                setFlushing(false, in: slot)
            }
        }
    }
}
