import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Finishes a MOVE, COPY or SWAPDB whose locks were stored in a data format before 18 (docs/design/storage.md#migration).
///
/// A start cannot rewrite those locks: the members of a shard are at different positions of its log, and their digests must go on
/// agreeing. So `StoredCommitRecovery` decides them, and the leader resolves them here, one piece with each write.
///
/// Invariants: the lock records the progress, so the next leader can resume. Each key goes from its old value to its new one in a
/// single write, so a read at `one` finds one or the other.
final class StoredRelocations: ReplicatorAccess {
    let replicator: Replicator
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let writeSets: WriteSets

    init(_ replicator: Replicator, _ lockTable: LockTable, _ keyspace: Keyspace, _ writeSets: WriteSets) {
        (self.replicator, self.lockTable, self.keyspace, self.writeSets) = (replicator, lockTable, keyspace, writeSets)
    }

    /// - Precondition: the lock is committed or aborted, and no write under it is pending.
    func resolve(_ lock: SlotLock, _ replica: Replica, _ budget: inout WalkBudget) {
        guard let relocation = lock.relocation, let version = replica.nextVersion else { return }
        var lock: SlotLock = lock
        let slot: Slot = lock.id.slot
        let draft: Draft = writeSets.begin(version, in: slot, of: replica).draft
        let ranges: [NameRange] = (lock.state == .committed ? relocation.sources(in: slot) : []) + [.space(.staged)]
        while !budget.isSpent, let range = ranges.dropFirst(Int(lock.rangesDone)).first {
            var names: [[UInt8]] = []
            lock.after = keyspace.walk(range, after: lock.after, in: slot, &budget) { names.append(Array($0.key)) }
            if lock.after == nil { lock.rangesDone += 1 }
            for name in names {
                if range == .space(.staged) {
                    unstage(name, into: lock.state == .committed ? relocation.layout : nil, draft)
                } else {
                    vacate(name, draft)
                }
            }
        }
        if lock.rangesDone < ranges.count {
            draft.put(SlotLock.name(in: slot)) { $0.write(lock) }
        } else {
            draft.remove(draft.entry(SlotLock.name(in: slot)))
        }
        lockTable.noteLock(version, at: slot, replica)
        writeSets.propose(draft, in: replica)
    }

    /// Removes a key that has moved away, unless a staged key is about to replace it.
    private func vacate(_ name: [UInt8], _ draft: Draft) {
        guard let database = Database(of: name, in: draft.slot),
            !draft.entry(Relocation.Place(database.key(of: name), in: database).stagedName).isThere
        else { return }
        draft.remove(draft.entry(name))
    }

    /// - Parameter layout: nil discards the staged key.
    private func unstage(_ name: [UInt8], into layout: DatabaseLayout?, _ draft: Draft) {
        let staged: Entry? = draft.copy(of: draft.entry(name))
        draft.remove(draft.entry(name))
        guard let layout, let place = Relocation.Place(stagedAs: name, in: draft.slot, layout: layout) else { return }
        let target: DraftEntry = place.name.withUnsafeBytes(draft.unread)
        // The key may have expired in transit.
        if let staged { draft.put(staged.content, expiry: staged.expiry, at: target) } else { draft.remove(target) }
    }
}
