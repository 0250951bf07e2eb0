import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcStore

/// Restores the stored locks of a shard for its new leader, and applies or discards the staged effects of those that are decided
/// (docs/design/cross-slot.md#staged-effects).
final class LockResolver: ReplicatorAccess {
    let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let clearance: Clearance
    private let slotLocks: SlotLocks
    private let storedCommits: StoredCommits
    private let votes: VoteTable
    private let longCommands: LongCommands
    private let admission: Admission
    private let relocations: StoredRelocations

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ clearance: Clearance,
        _ slotLocks: SlotLocks, _ storedCommits: StoredCommits, _ votes: VoteTable, _ longCommands: LongCommands,
        _ admission: Admission, _ relocations: StoredRelocations
    ) {
        (self.replicator, self.config, self.lockTable, self.clearance) = (replicator, config, lockTable, clearance)
        (self.slotLocks, self.storedCommits, self.votes) = (slotLocks, storedCommits, votes)
        (self.longCommands, self.admission, self.relocations) = (longCommands, admission, relocations)
    }

    /// Enters the stored locks and votes of the shard into the `LockTable`. Call this before the shard serves or resumes.
    func restoreLocks(of replica: Replica) {
        guard replica.leadership != nil, replica.isTrusted else { return }
        replica.forEachSlot { slot in
            guard case let spaces = replica.tally(of: slot).spaces, spaces.locks > 0 || spaces.decisions > 0 else { return }
            if spaces.locks > 0 { lockTable.noteLocked(slot, replica) }
            votes.restore(in: slot, of: replica)
            storedCommits.restore(in: slot, of: replica)
            slotLocks.noticeLock(in: slot)
        }
        integrity.stopIfCorrupt(replica)
    }

    func resolveLocks() {
        slotLocks.nextStepAt = nil
        var (budget, isAnyFree) = (
            WalkBudget(entries: config.settings.walkEntriesMax), exchange(&slotLocks.isAnyFreed, with: false)
        )
        for slot in slotLocks.ending.take() {
            guard case let replica = replica(slot), replica.leadership != nil else { continue }
            if !lockTable.hasStoredLock(at: slot, replica) {
                isAnyFree = true
                continue
            }
            if !budget.isSpent, longCommands.hasRoomForPiece(at: slot, replica) {
                // If the leader cannot resolve the lock now, it is noticed again later.
                guard clearance.isClear(replica, .forUnlocking) else { continue }
                guard let lock = slotLocks.lock(at: slot).flatMap(longCommands.settled), lock.state != .open else { continue }
                if lock.relocation == nil {
                    longCommands.resolveEffects(under: lock, replica)
                } else {
                    relocations.resolve(lock, replica, &budget)
                }
                guard failure == nil else { return }
            }
            if lockTable.hasStoredLock(at: slot, replica) { slotLocks.noticeLock(in: slot) } else { isAnyFree = true }
        }
        if isAnyFree { admission.resumeBlocked() }
    }
}
