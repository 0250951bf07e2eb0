import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// How reads and writes honour a `FlushMarker` (docs/design/flush.md).
///
/// Invariants, after every write of a slot: a key of its database whose version is below the marker's reads as missing, and the marker
/// counts exactly those keys. The marker is an ordinary entry, so logs, copies and repairs need to know nothing of it.
extension Keyspace {
    /// False if the slot certainly has no marker.
    @inline(__always)
    func mayBeFlushing(_ slot: Slot) -> Bool { !flushing.isEmpty && flushing.contains(slot) }

    /// The marker in the table. Must not be called from inside a store callback.
    @inline(__always)
    func committedFlush(in slot: Slot) -> FlushMarker? { mayBeFlushing(slot) ? readCommittedFlush(in: slot) : nil }

    @inline(never)
    private func readCommittedFlush(in slot: Slot) -> FlushMarker? {
        tableEntry(FlushMarker.name(in: slot), in: slot).flatMap(FlushMarker.init)
    }

    /// True if a flush hides the named key. Does not read the disk, so it is false for a cold key.
    @inline(never)
    func isFlushed(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard let marker = committedFlush(in: slot) else { return false }
        var isHidden: Bool = false
        _ = store.look(in: slot, at: name) { isHidden = $0.map { marker.hides(name, $0.version, in: slot) } ?? false }
        return isHidden
    }

    /// The marker after all writes in the log.
    func latestFlush(of replica: Replica) -> FlushMarker? {
        guard mayBeFlushing(replica.slot), !has(.overlookPendingFlushes) else { return committedFlush(in: replica.slot) }
        return latestEntryOrExpired(FlushMarker.name(in: replica.slot), of: replica).flatMap(FlushMarker.init)
    }

    /// Like `latestFlush`, for callers that remove or move keys. A corrupt marker sets `hasCorruptEntry`.
    func verifiedFlush(of replica: Replica) -> FlushMarker? {
        guard mayBeFlushing(replica.slot) else { return nil }
        _ = verifiedEntry(FlushMarker.name(in: replica.slot), of: replica)
        return latestFlush(of: replica)
    }

    /// The version of a flush that is not committed yet, or zero.
    func pendingFlush(of replica: Replica) -> Version {
        latestFlush(of: replica).map { $0.version > replica.log.commit ? $0.version : .zero } ?? .zero
    }

    /// Brings the marker up to date with a draft that is about to become the slot's next write.
    /// - Returns: whether the draft changes the marker.
    func updateFlushMarker(in draft: Draft, of replica: Replica) -> Bool {
        let slot: Slot = replica.slot
        guard let before = draft.hasFlushed ? markerOfAllKeys(of: replica, at: draft.version) : latestFlush(of: replica) else {
            return false
        }
        var marker: FlushMarker = before
        draft.forEachChanged { entry in
            guard Space(of: entry.name, in: slot) == .database, !has(.replaceFlushedKeysUncounted) else { return }
            let name: [UInt8] = Array(entry.name)
            if let old = latestEntryOrExpired(name, of: replica), old.version < marker.version { marker.forget(name, old) }
        }
        guard draft.hasFlushed || marker != before else { return false }
        let entry: DraftEntry = FlushMarker.name(in: slot).withUnsafeBytes(draft.unread)
        if draft.hasFlushed, marker.keys == 0 {
            draft.remove(entry)
        } else {
            draft.put(.plain(marker.value), expiry: nil, at: entry)
        }
        if draft.hasFlushed {
            setFlushing(true, in: slot)
            flushCollector.wake()
            blockedClients.noteChangeOfAll(in: slot)
        }
        return true
    }

    /// A marker that counts every key that the database has after all writes in the log.
    private func markerOfAllKeys(of replica: Replica, at version: Version) -> FlushMarker {
        var (keys, expiring): (Int, Int) = (Int(replica.tally.spaces.keys), Int(replica.tally.spaces.expiring))
        var bytes: Int = Int(clamping: replica.tally.bytes)
        var pending: [[UInt8]: Entry?] = [:]
        for write in replica.log.entries(after: replica.log.commit) {
            write.forEachChange { name, new in
                if Space(of: name, in: replica.slot) == .database { pending.updateValue(new, forKey: name) }
            }
        }
        // Cold keys are fetched in this order, which must be the same in every run of the simulator.
        for (name, new) in pending.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            for case (let entry?, let sign) in [(tableEntry(name, of: replica), -1), (new, 1)] {
                keys += sign
                expiring += entry.expiry == nil ? 0 : sign
                bytes += sign * (name.count + entry.value.count)
            }
        }
        var marker: FlushMarker = FlushMarker(version: version)
        (marker.keys, marker.expiring, marker.bytes) = (
            UInt64(clamping: keys), UInt64(clamping: expiring), UInt64(clamping: bytes)
        )
        return marker
    }

    /// The keys of the slot's database in the table that no flush hides, expired ones included.
    func unflushedKeys(of replica: Replica) -> UInt64 {
        UInt64(replica.tally.spaces.keys).less(committedFlush(in: replica.slot)?.keys ?? 0)
    }

    /// Every tick: finds the markers that an earlier leader has left, and forgets the slots that have none any more.
    func watchFlushes() {
        guard !flushing.isEmpty else { return }
        for replica in flushing.map(replica) {
            if replica.tally.spaces.flushMarkers > 0 {
                if replica.leadership != nil { flushCollector.wake() }
            } else if replica.lastPending(of: FlushMarker.name(in: replica.slot)) == nil, !lockTable.isLocked(replica) {
                setFlushing(false, in: replica.slot)
            }
        }
    }
}
