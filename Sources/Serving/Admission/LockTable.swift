import TorcModel
import TorcReplication

/// Says who holds each shard that this node leads: a long command, a transaction's reservation, or a stored `SlotLock`.
///
/// Invariant: a row ends with its leadership. The next leader finds the stored locks in the shard itself.
package final class LockTable {
    private struct Row {
        var longCommand: LongCommand?
        var reservation: Reservation?
        /// The latest write of a `SlotLock`. No tally counts that while it is pending.
        var lockedAt: Version = .zero
        /// The latest write that has applied a transaction's intent and removed its lock.
        var unlockedAt: Version = .zero
    }

    /// By shard; empty until the first lock.
    private var rows: [Row] = []

    func longCommand(in replica: Replica) -> LongCommand? { rows.isEmpty ? nil : rows[replica.shard.index].longCommand }
    func reservation(in replica: Replica) -> Reservation? { rows.isEmpty ? nil : rows[replica.shard.index].reservation }
    package func lastUnlock(in replica: Replica) -> Version { rows.isEmpty ? .zero : rows[replica.shard.index].unlockedAt }
    func isLocked(_ replica: Replica) -> Bool { !obstacles(in: replica).isEmpty }

    func obstacles(in replica: Replica) -> Obstacles {
        var found: Obstacles = hasStoredLock(replica) ? .storedLock : Obstacles()
        if reservation(in: replica) != nil { found.formUnion(.reservation) }
        if let command = longCommand(in: replica) { found.formUnion(command.allowsRemovals ? .queuedCommand : .runningCommand) }
        return found
    }

    func hasStoredLock(_ replica: Replica) -> Bool {
        let lockedAt: Version = rows.isEmpty ? .zero : rows[replica.shard.index].lockedAt
        guard replica.tally.spaces.locks > 0 || lockedAt > replica.log.commit else { return false }
        // The write that applies an intent is like any other pending write, so later requests need not wait for its commit.
        guard case let unlockedAt = lastUnlock(in: replica), unlockedAt > max(lockedAt, replica.log.commit) else { return true }
        // A write that has met a corrupt entry was computed, but not appended.
        return replica.lastPending(of: SlotLock.name(in: replica.slot))?.version != unlockedAt
    }

    func set(longCommand: LongCommand?, in replica: Replica) {
        update(replica) { $0.longCommand = longCommand }
        replica.unsettle()
    }

    func set(reservation: Reservation?, in replica: Replica) {
        update(replica) { $0.reservation = reservation }
        replica.unsettle()
    }

    func noteLock(at version: Version, in replica: Replica) { update(replica) { $0.lockedAt = version } }
    func noteUnlock(at version: Version, in replica: Replica) { update(replica) { $0.unlockedAt = version } }

    /// The entry after the log's last was computed, but not appended. A lock that it took would wait for its commit forever.
    func onEntryDiscarded(in replica: Replica) {
        if !rows.isEmpty { update(replica) { $0.lockedAt = min($0.lockedAt, replica.log.position) } }
    }

    func clear(_ replica: Replica) { if !rows.isEmpty { rows[replica.shard.index] = Row() } }

    private func update(_ replica: Replica, _ change: (inout Row) -> Void) {
        guard replica.leadership != nil else { return }
        if rows.isEmpty { rows = Array(repeating: Row(), count: ShardID.count) }
        change(&rows[replica.shard.index])
    }
}
