import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcStore

/// Reads, writes and watches the stored locks of transactions and long commands (docs/design/cross-slot.md).
///
/// Invariants: from a lock's append to the commit of its removal, the leader admits only steps to its slot and does no upkeep there.
/// The exception is a transaction's *intent*, which holds only its keys (`KeyLocks`). A corrupt lock or decision is never acted on,
/// because the home may have committed: the slot stays locked until the record is repaired.
package final class SlotLocks: ReplicatorAccess {
    /// Slots that may have a lock or a decision. A new leader rebuilds this state from the stored records.
    var watch: LockWatch = LockWatch()
    /// Slots whose lock is committed or aborted, but not resolved yet.
    var ending: SlotSet = SlotSet()
    /// True if requests wait for a shard that has become free.
    var isAnyFreed: Bool = false
    /// When `LockResolver.resolveLocks` is due; nil if it has no work.
    var nextStepAt: Instant?

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let lockDrain: LockDrain
    private let keyspace: Keyspace
    private let blockedClients: BlockedClients
    private let mirrorHold: MirrorHold
    private let clearance: Clearance
    private let waitingRequests: WaitingRequests

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ lockDrain: LockDrain,
        _ keyspace: Keyspace, _ blockedClients: BlockedClients, _ mirrorHold: MirrorHold, _ clearance: Clearance,
        _ waitingRequests: WaitingRequests
    ) {
        (self.replicator, self.config, self.lockTable, self.lockDrain) = (replicator, config, lockTable, lockDrain)
        (self.keyspace, self.blockedClients, self.mirrorHold, self.clearance) = (keyspace, blockedClients, mirrorHold, clearance)
        self.waitingRequests = waitingRequests
    }

    /// The lock after all writes in the log. Also nil if it is corrupt (`hasCorruptEntry`).
    /// - Parameter withChanges: whether to decode a transaction's changes. Only its commit needs them, and decoding is costly.
    func lock(at slot: Slot, withChanges: Bool = false) -> SlotLock? {
        lockTable.hasStoredLock(at: slot, replica(slot))
            ? lock(named: SlotLock.name(in: slot), in: slot, withChanges: withChanges) : nil
    }

    func lock(named name: [UInt8], in slot: Slot, withChanges: Bool) -> SlotLock? {
        guard let entry = keyspace.latestEntry(name, in: slot) else { return nil }
        return decodeLock(
            entry, tableName: keyspace.lastPending(of: name, in: slot) == nil ? name : nil, withChanges: withChanges, in: slot)
    }

    /// - Parameter tableName: nil if the entry is pending.
    func decodeLock(_ entry: Entry, tableName: [UInt8]?, withChanges: Bool, in slot: Slot) -> SlotLock? {
        var reader: ByteReader = ByteReader(entry.value)
        let isIntact: Bool = tableName?.withUnsafeBytes { store.isCorrupt($0, in: slot) } != true
        if isIntact, let lock = try? SlotLock(from: &reader, withChanges: withChanges), lock.id.slot == slot { return lock }
        if has(.abortCorruptLocks) {
            let id = SlotLock.ID(slot: slot, version: entry.version)
            return SlotLock(id, home: id)
        }
        integrity.noteCorruptEntry(in: replica(slot))
        return nil
    }

    /// The open lock or intent with that id.
    func openLock(_ id: SlotLock.ID, _ replica: Replica) -> SlotLock? {
        let intent: SlotLock? =
            id.version.isTicket ? lock(named: id.nameOfIntent, in: id.slot, withChanges: true) : nil
        return (intent ?? lock(at: id.slot, withChanges: true)).flatMap { $0.id == id && $0.state == .open ? $0 : nil }
    }

    /// False if the write that prepared the reservation was discarded.
    func isStored(_ held: Reservation) -> Bool {
        let name: [UInt8] = SlotLock.ID(slot: held.slot, version: held.ticket).nameOfIntent
        return lockTable.hasStoredLock(at: held.slot, replica(held.slot)) || keyspace.latestEntry(name, in: held.slot) != nil
    }

    /// Called for each slot once a second, and whenever a request has to wait for the slot.
    func noticeLock(in slot: Slot) {
        guard case let replica = replica(slot), replica.leadership != nil else { return }
        if lockTable.hasStoredLock(at: slot, replica) || replica.tally(of: slot).spaces.decisions > 0
            || lockTable.reservations(in: slot).contains(where: \.isPrepared)
        {
            watch.notice(slot)
        }
    }

    package var hasLocks: Bool { !watch.isEmpty }

    /// Has the next `findAbandoned` check every slot, since a home has ended that may have more locks here.
    package func checkAllSoon() { watch.wakeAll() }

    // MARK: Resolving

    /// Schedules the resolution of a lock that is committed or aborted.
    func noteEnding(in slot: Slot) {
        ending.insert(slot)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    /// Resumes the slot's waiting requests at the end of the turn.
    func noteUnlocked(_ slot: Slot, _ replica: Replica) {
        if blockedClients.areAny(in: slot) { blockedClients.retryDeferred() }
        if waitingRequests.hasWaiting(for: slot, in: replica) { (isAnyFreed, nextStepAt) = (true, now) }
        if lockDrain.isUnderWay(in: replica) { replicator.attend(replica) }
    }

    func put(_ lock: SlotLock, in draft: Draft, of replica: Replica) {
        if case .changes = lock.intent {
            draft.put(lock.id.nameOfIntent) { $0.write(lock) }
        } else {
            draft.put(SlotLock.name(in: draft.slot)) { $0.write(lock) }
            lockTable.noteLock(draft.version, at: draft.slot, replica)
        }
        watch.wake(draft.slot)
    }

    func recordDecision(of home: SlotLock.ID, others: [SlotLock.ID], in draft: Draft) {
        if !others.isEmpty, !has(.forgetDecisions) { draft.put(home.nameOfDecision) { $0.write(others) } }
    }

    /// Nil if the slot has no lock.
    func lockReason(in slot: Slot, _ replica: Replica) -> String? {
        if config.isStandby, mirrorHold.holds(replica) { return MirrorHold.reason }
        if replica.spansRing, !clearance.isClear(replica, .locks) { return "its database waits for a long command" }
        let lock: SlotLock? = lock(at: slot)
        if let held = lockTable.reservations(in: slot).first, !held.isPrepared || lock == nil {
            return "slot \(slot) waits for a cross-slot transaction of \(held.coordinator)"
        }
        if let lock, !lock.isOfLongCommand {
            return "slot \(slot) waits for a cross-slot transaction, which slot \(lock.home.slot) has to decide"
        }
        return lock == nil && lockTable.longCommand(at: slot) == nil ? nil : "slot \(slot) waits for a long command"
    }
}

extension Draft {
    func put(_ name: [UInt8], in other: Slot? = nil, _ write: (inout ByteWriter) -> Void) {
        var writer = ByteWriter()
        write(&writer)
        edit(unread(name, in: other ?? slot), as: .plain, count: writer.bytes.count).copyBytes(from: writer.bytes)
    }
}
