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
    package func mayBeFlushing(_ slot: Slot) -> Bool { flushing.isEmpty ? false : isListedAsFlushing(slot) }

    /// The slow path of `mayBeFlushing`, which must stay short to be inlined into other modules.
    @inline(never)
    package func isListedAsFlushing(_ slot: Slot) -> Bool {
        flushing.contains(slot) || flushing.contains(replicator.shard(of: slot).firstSlot)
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
    package func committedFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        marker(of: database, in: slot).flatMap { tableEntry($0.name, in: $0.slot) }.flatMap(FlushMarker.init)
    }

    /// The marker after all writes in the log.
    package func latestFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        guard !has(.overlookPendingFlushes) else { return committedFlush(of: database, in: slot) }
        return marker(of: database, in: slot).flatMap { latestEntryOrExpired($0.name, in: $0.slot) }.flatMap(FlushMarker.init)
    }

    /// Like `latestFlush`, for callers that remove or move keys. A corrupt marker sets `hasCorruptEntry`.
    package func verifiedFlush(of database: Database?, in slot: Slot) -> FlushMarker? {
        guard let record = marker(of: database, in: slot) else { return nil }
        if lastPending(of: record.name, in: record.slot) == nil { _ = isIntact(record.name, in: record.slot) }
        return latestFlush(of: database, in: slot)
    }

    /// The markers in the table that may hide keys of the slot.
    package func committedFlushes(in slot: Slot) -> [FlushMarker] {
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
    package func isFlushed(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard let marker = committedFlush(of: Database(of: name, in: slot), in: slot) else { return false }
        var isHidden: Bool = false
        _ = store.look(in: slot, at: name) { isHidden = $0.map { marker.hides(name, $0.version, in: slot) } ?? false }
        return isHidden
    }

    /// The version of the latest uncommitted flush that concerns the slot, or zero.
    package func pendingFlush(in slot: Slot) -> Version {
        guard mayBeFlushing(slot) else { return .zero }
        let latest: Version = [.zero, Database(in: slot)].compactMap { latestFlush(of: $0, in: slot)?.version }.max() ?? .zero
        return latest > replica(slot).log.commit ? latest : .zero
    }

    /// The database's keys in the shard's table that no flush hides, expired ones included.
    package func unflushedKeys(of database: Database?, in slot: Slot) -> UInt64 {
        guard let database else { return 0 }
        let stored: UInt64 = database.slot.map { UInt64(replicator.tally(of: $0).spaces.keys) } ?? replica(slot).tally.keysOfZero
        return stored.less(committedFlush(of: database, in: slot)?.keys ?? 0)
    }

    /// The databases that may have their marker in the slot.
    package func databases(withHome slot: Slot) -> [Database] {
        [slot == replica(slot).firstSlot ? .zero : nil, Database(in: slot)].compactMap(\.self)
    }
}
