import TorcModel
import TorcReplication

/// Keeps slots as they were at the open cuts.
///
/// Invariant: a slot that is marked with a cut is read at it only from a snapshot that began before the mark. Where there is none the read
/// is refused, and the backup begins again at a later cut. So a snapshot may be dropped at any time.
extension BackupCuts {
    /// Every member does this before it applies an entry, so a backup survives a failover.
    /// - Parameter previous: the version that the table has.
    @inline(never)
    func keepOriginals(changedBy entry: LogEntry, after previous: Version, in replica: Replica) {
        let slot: Slot = replica.slot
        let mark: CutMark? = entry.keyCount > 1 ? entry.entry(of: CutMark.name(in: slot)).flatMap { CutMark($0.value) } : nil
        for known in cuts.known where slot.index >= known.cut.slotsDone {
            if let mark, !mark.forbidsSnapshot, mark.number >= known.cut.number, replica.holding == .whole,
                let old = committedMark(of: replica), old < known.cut.number
            {
                known.snapshots[slot] = SlotSnapshot(at: previous, flush: keyspace.committedFlush(in: slot))
            }
            guard let snapshot = known.snapshots[slot] else { continue }
            let bytesBefore: Int = snapshot.bytes
            let isSound: Bool = snapshot.through == previous && keepOriginals(changedBy: entry, in: snapshot, replica)
            cuts.bytes += snapshot.bytes - bytesBefore
            guard !isSound || cuts.bytes > service.settings.snapshotBytesMax else { continue }
            cuts.bytes -= snapshot.bytes
            known.snapshots[slot] = nil
        }
    }

    /// - Returns: false if the table is being repaired, or is ahead of its log.
    private func keepOriginals(changedBy entry: LogEntry, in snapshot: SlotSnapshot, _ replica: Replica) -> Bool {
        var isSound: Bool = !replica.isCorrupt
        entry.forEachKey { key in
            guard SlotPiece.carries(key, in: replica.slot), case let name = Array(key) else { return }
            snapshot.keep(name) {
                let original: Entry? = keyspace.tableEntry(name, of: replica)
                if original?.version ?? .zero > snapshot.version || store.isCorrupt(key, in: replica.slot) { isSound = false }
                return original
            }
        }
        snapshot.through = entry.version
        return isSound
    }

    /// Every tick.
    func onTick() {
        guard !cuts.known.isEmpty else { return }
        var pruned: Cuts = cuts
        pruned.prune(now: now) { slot, snapshot in isCurrent(snapshot, of: replica(slot)) }
        cuts = pruned
    }

    private func isCurrent(_ snapshot: SlotSnapshot, of replica: Replica) -> Bool {
        snapshot.through == replica.log.commit && replica.holding == .whole && !replica.isCorrupt
    }

    /// Nil if the cut is not open, or if the slot has passed it and this node has no snapshot.
    func state(of replica: Replica, at cut: Cut?) -> SlotState? {
        let table: SlotState = SlotState(
            version: replica.log.commit, flush: keyspace.committedFlush(in: replica.slot), snapshot: nil)
        guard let cut else { return table }
        guard cuts[cut.number]?.cut.isClosed == false, let mark = committedMark(of: replica) else { return nil }
        guard mark >= cut.number else { return table }
        if let snapshot = cuts[cut.number]?.snapshots[replica.slot], isCurrent(snapshot, of: replica) {
            return SlotState(version: snapshot.version, flush: snapshot.flush, snapshot: snapshot)
        }
        // The backup's next cut has to be above the mark.
        raiseLatestCut(to: mark)
        return has(.readPastCutMarks) ? table : nil
    }
}
