import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcStore

/// Restores the stored locks of a shard for its new leader, finds the abandoned ones, and applies or discards the effects of those that
/// are decided (docs/design/cross-slot.md).
package final class LockResolver: ReplicatorAccess {
    package let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let clearance: Clearance
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let votes: VoteTable
    private let longCommands: LongCommands
    private let admission: Admission
    private let relocations: StoredRelocations

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ keyspace: Keyspace,
        _ clearance: Clearance, _ slotLocks: SlotLocks, _ reservations: Reservations, _ votes: VoteTable,
        _ longCommands: LongCommands, _ admission: Admission, _ relocations: StoredRelocations
    ) {
        (self.replicator, self.config, self.lockTable, self.keyspace) = (replicator, config, lockTable, keyspace)
        (self.clearance, self.slotLocks, self.reservations, self.votes) = (clearance, slotLocks, reservations, votes)
        (self.longCommands, self.admission, self.relocations) = (longCommands, admission, relocations)
    }

    /// Enters the stored locks and intents of the shard into the `LockTable`. Call this before the shard serves or resumes.
    func restoreLocks(of replica: Replica) {
        guard replica.leadership != nil, replica.isTrusted else { return }
        replica.forEachSlot { slot in
            let spaces: Tally.Spaces = replica.tally(of: slot).spaces
            if spaces.locks > 0 { lockTable.noteLocked(slot, replica) }
            if spaces.decisions > 0 { votes.restore(in: slot, of: replica) }
            guard spaces.decisions > 0, !has(.forgetIntents) else { return }
            for id in storedIntents(in: slot) where reservations.holder(id.version, in: slot) == nil {
                guard case .changes(let changes) = slotLocks.lock(named: id.nameOfIntent, in: slot, withChanges: true)?.intent
                else {
                    continue
                }
                reservations.restore(id, locking: changes.map(\.key), replica)
            }
            slotLocks.noticeLock(in: slot)
        }
        integrity.stopIfCorrupt(replica)
    }

    private func storedIntents(in slot: Slot) -> [SlotLock.ID] {
        var (found, after): ([SlotLock.ID], [UInt8]?) = ([], nil)
        repeat {
            var budget: WalkBudget = WalkBudget(entries: config.settings.walkEntriesMax)
            after = keyspace.walk(.space(.intents), after: after, in: slot, &budget) {
                found.append(Self.id(named: $0.key, in: slot))
            }
        } while after != nil
        return found
    }

    private static func id(named name: UnsafeRawBufferPointer, in slot: Slot) -> SlotLock.ID {
        SlotLock.ID(slot: slot, version: Version(rawValue: name.dropFirst(Space.prefixBytes).reduce(0) { $0 << 8 | UInt64($1) }))
    }

    /// Reports the decisions and open locks in the slots led here whose coordinator has been silent for `failoverAfter`. Of many
    /// locks that wait for their homes, each call reports only some (`LockWatch`).
    package func findAbandoned(decision: (_ home: SlotLock.ID, _ others: [SlotLock.ID]) -> Void, lock onLock: (SlotLock) -> Void)
    {
        for slot in slotLocks.watch.takeSlotsToCheck() {
            let (replica, previous): (Replica, [Version: Instant]) = (replica(slot), slotLocks.watch.takeTimes(in: slot))
            slotLocks.noticeLock(in: slot)
            guard clearance.isClear(replica, .forLockRecovery) else { continue }
            var isHome: Bool = false
            defer { if !isHome { slotLocks.watch.rest(slot) } }
            // A transaction takes milliseconds, and neither asking its home nor announcing its decision can do harm.
            func isAbandoned(_ id: SlotLock.ID, isAborted: Bool = false) -> Bool {
                let heardAt: Instant = previous[id.version] ?? now
                slotLocks.watch.set(id, heardAt: heardAt)
                let timeout: Duration = settings.failoverAfter + (id.version.isTicket ? replicator.sizeAllowance.span : .zero)
                return now.since(heardAt) >= (id.version.isTicket && !isAborted ? timeout / 8 : timeout)
            }
            for (home, others) in decisions(in: slot, replica) {
                isHome = true
                if isAbandoned(home) { decision(home, others) }
            }
            for held in lockTable.reservations(in: slot) where held.isPrepared {
                let name: [UInt8] = SlotLock.ID(slot: slot, version: held.ticket).nameOfIntent
                if let intent = slotLocks.lock(named: name, in: slot, withChanges: false), isAbandoned(intent.id) {
                    onLock(intent)
                }
            }
            guard let lock = slotLocks.lock(at: slot).flatMap(longCommands.settled) else { continue }
            if lock.home == lock.id { isHome = true }
            if lock.state != .open {
                slotLocks.noteEnding(in: slot)
            } else if !lock.isOfLongCommand, isAbandoned(lock.id, isAborted: lock.home == lock.id) {
                onLock(lock)
            }
        }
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
                // If the leader cannot resolve the lock now, `LockRecovery` will schedule it again.
                guard clearance.isClear(replica, .forUnlocking) else {
                    continue
                }
                guard let lock = slotLocks.lock(at: slot).flatMap(longCommands.settled), lock.state != .open else { continue }
                if lock.relocation == nil {
                    longCommands.resolveEffects(under: lock, replica)
                } else {
                    relocations.resolve(lock, replica, &budget)
                }
                guard failure == nil else { return }
            }
            slotLocks.noteEnding(in: slot)
        }
        if isAnyFree { admission.resumeBlocked() }
    }

    /// The committed decision records, as many as fit in one `WalkBudget`.
    private func decisions(in slot: Slot, _ replica: Replica) -> [(home: SlotLock.ID, others: [SlotLock.ID])] {
        guard replica.tally(of: slot).spaces.decisions > 0 else { return [] }
        var (found, budget) = ([(SlotLock.ID, [SlotLock.ID])](), WalkBudget(entries: config.settings.walkEntriesMax))
        _ = keyspace.walk(.space(.decisions), after: nil, in: slot, &budget) {
            var reader = ByteReader(Array($0.value))
            guard integrity.verify($0.key, in: slot),
                let others: [SlotLock.ID] = try? reader.readArray(elementBytesMin: SlotLock.ID.wireBytes)
            else { return integrity.noteCorruptEntry(in: replica) }
            found.append((Self.id(named: $0.key, in: slot), others))
        }
        return found
    }
}
