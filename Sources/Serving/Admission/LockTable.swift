import TorcModel
import TorcReplication

/// Says what holds each database in the shards that this node leads: a long command, a transaction's reservation, or a stored `SlotLock`.
///
/// A lock is at a database's home slot (`Database.home`). In a shard of one slot it therefore holds the whole shard.
///
/// Invariant: a row ends with its leadership. The next leader finds the stored locks in the shard itself.
package final class LockTable {
    private struct Row {
        var longCommand: LongCommand?
        var reservation: Reservation?
        /// The latest write of a `SlotLock`, or of effects that are staged under it. No tally counts that while it is pending.
        var lockedAt: Version = .zero
        /// The latest write that has applied a transaction's intent and removed its lock.
        var unlockedAt: Version = .zero
    }

    private static let databaseSlots: [Slot] = Database.allInOneSlot.compactMap(\.slot)

    /// By slot; empty until the first lock.
    private var rows: [Row] = []
    /// The rows of shards with several slots that may be in use.
    private var wideRows: [Slot] = []

    func longCommand(at slot: Slot) -> LongCommand? { rows.isEmpty ? nil : rows[slot.index].longCommand }
    func reservation(in replica: Replica) -> Reservation? { rows.isEmpty ? nil : rows[replica.shard.index].reservation }
    package func lastUnlock(in replica: Replica) -> Version { rows.isEmpty ? .zero : rows[replica.shard.index].unlockedAt }
    func lastLock(at slot: Slot) -> Version { rows.isEmpty ? .zero : rows[slot.index].lockedAt }
    func isLocked(at slot: Slot, _ replica: Replica) -> Bool { !obstacles(at: slot, replica).isEmpty }

    /// The locks of all its databases.
    func obstacles(in replica: Replica) -> Obstacles {
        guard replica.isWide else { return obstacles(at: replica.firstSlot, replica) }
        guard !wideRows.isEmpty || replica.tally.spaces.locks > 0 else { return Obstacles() }
        return lockedSlots(of: replica).reduce(Obstacles()) { $0 + obstacles(at: $1, replica) }
    }

    func obstacles(at slot: Slot, _ replica: Replica) -> Obstacles {
        var found: Obstacles = hasStoredLock(at: slot, replica) ? .storedLock : Obstacles()
        if !rows.isEmpty, rows[slot.index].reservation != nil { found.formUnion(.reservation) }
        if let command = longCommand(at: slot) { found.formUnion(command.allowsRemovals ? .queuedCommand : .runningCommand) }
        return found
    }

    /// The shard's slots that have a lock.
    func lockedSlots(of replica: Replica) -> [Slot] {
        guard replica.isWide else { return isLocked(at: replica.firstSlot, replica) ? [replica.firstSlot] : [] }
        wideRows.removeAll { replica.holds($0) && !isLocked(at: $0, replica) }
        let known: [Slot] = wideRows.filter(replica.holds)
        guard replica.tally.spaces.locks > known.reduce(0, { $0 &+ replica.tally(of: $1).spaces.locks }) else { return known }
        let homes: [Slot] = [replica.firstSlot] + Self.databaseSlots.filter { $0 != replica.firstSlot && replica.holds($0) }
        let stored: [Slot] = homes.filter { !known.contains($0) && replica.tally(of: $0).spaces.locks > 0 }
        wideRows += stored
        return known + stored
    }

    func hasStoredLock(at slot: Slot, _ replica: Replica) -> Bool {
        let lockedAt: Version = lastLock(at: slot)
        guard replica.tally(of: slot).spaces.locks > 0 || lockedAt > replica.log.commit else { return false }
        // The write that applies an intent is like any other pending write, so later requests need not wait for its commit.
        guard case let unlockedAt = lastUnlock(in: replica), unlockedAt > max(lockedAt, replica.log.commit) else { return true }
        // A write that has met a corrupt entry was computed, but not appended.
        return replica.lastPending(of: SlotLock.name(in: slot), in: slot)?.version != unlockedAt
    }

    func set(longCommand: LongCommand?, at slot: Slot, _ replica: Replica) {
        update(slot, replica) { $0.longCommand = longCommand }
        replica.unsettle()
    }

    func set(reservation: Reservation?, in replica: Replica) {
        update(replica.onlySlot, replica) { $0.reservation = reservation }
        replica.unsettle()
    }

    func noteLock(_ version: Version, at slot: Slot, _ replica: Replica) { update(slot, replica) { $0.lockedAt = version } }
    func noteUnlock(at version: Version, in replica: Replica) { update(replica.onlySlot, replica) { $0.unlockedAt = version } }

    /// The entry after the log's last was computed, but not appended. A lock that it took would wait for its commit forever.
    func onEntryDiscarded(in replica: Replica) {
        for slot in lockedSlots(of: replica) { update(slot, replica) { $0.lockedAt = min($0.lockedAt, replica.log.position) } }
    }

    func clear(_ replica: Replica) {
        guard !rows.isEmpty else { return }
        for slot in [replica.firstSlot] + wideRows.filter(replica.holds) { rows[slot.index] = Row() }
    }

    private func update(_ slot: Slot, _ replica: Replica, _ change: (inout Row) -> Void) {
        guard replica.leadership != nil else { return }
        if rows.isEmpty { rows = Array(repeating: Row(), count: Slot.count) }
        if replica.isWide, !wideRows.contains(slot) { wideRows.append(slot) }
        change(&rows[slot.index])
    }
}
