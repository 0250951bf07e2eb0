import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore

/// Reads the stored locks over staged effects, and schedules their resolution (docs/design/cross-slot.md#staged-effects).
///
/// Invariants: from a lock's append to the commit of its removal, the leader admits only steps to its slot and does no upkeep there.
/// A corrupt lock is never acted on, because it may be committed: the slot stays locked until the record is repaired.
package final class SlotLocks: ReplicatorAccess {
    /// Slots whose lock may be due for its resolution.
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
    func lock(at slot: Slot) -> SlotLock? {
        lockTable.hasStoredLock(at: slot, replica(slot)) ? lock(named: SlotLock.name(in: slot), in: slot) : nil
    }

    func lock(named name: [UInt8], in slot: Slot) -> SlotLock? {
        guard let entry = keyspace.latestEntry(name, in: slot) else { return nil }
        return decode(entry, tableName: keyspace.lastPending(of: name, in: slot) == nil ? name : nil, in: slot)
    }

    /// - Parameter tableName: nil if the entry is pending.
    func decode(_ entry: Entry, tableName: [UInt8]?, in slot: Slot) -> SlotLock? {
        var reader: ByteReader = ByteReader(entry.value)
        let isIntact: Bool = tableName?.withUnsafeBytes { store.isCorrupt($0, in: slot) } != true
        if isIntact, let lock = try? SlotLock(from: &reader), lock.id.slot == slot { return lock }
        if has(.abortCorruptLocks) {
            let id = SlotLock.ID(slot: slot, version: entry.version)
            return SlotLock(id, home: id)
        }
        integrity.noteCorruptEntry(in: replica(slot))
        return nil
    }

    // MARK: Resolving

    /// Has `LockResolver` look at the slot's lock, if it has one. Besides whatever may end a lock, each waiting request calls this, and
    /// `Expirer` once a second.
    func noticeLock(in slot: Slot) {
        guard case let replica = replica(slot), replica.leadership != nil, lockTable.hasStoredLock(at: slot, replica) else {
            return
        }
        ending.insert(slot)
        nextStepAt = nextStepAt ?? now + .milliseconds(1)
    }

    /// Resumes the slot's waiting requests at the end of the turn.
    func noteUnlocked(_ slot: Slot, _ replica: Replica) {
        if blockedClients.areAny(in: slot) { blockedClients.retryDeferred() }
        if waitingRequests.hasWaiting(for: slot, in: replica) { (isAnyFreed, nextStepAt) = (true, now) }
        if lockDrain.isUnderWay(in: replica) { replicator.attend(replica) }
    }

    /// Nil if the slot has no lock.
    func lockReason(in slot: Slot, _ replica: Replica) -> String? {
        if config.isStandby, mirrorHold.holds(replica) { return MirrorHold.reason }
        if replica.spansRing, !clearance.isClear(replica, .locks) { return "its database waits for a long command" }
        let lock: SlotLock? = lock(at: slot)
        if let held = lockTable.reservations(in: slot).first, lock?.isOfTwoPhaseCommit != true {
            return "slot \(slot) waits for a cross-slot transaction of \(held.coordinator)"
        }
        if let lock, lock.isOfTwoPhaseCommit {
            return "slot \(slot) waits for a cross-slot transaction, which slot \(lock.home.slot) has to decide"
        }
        if lock?.id.version.isTicket == true { return "slot \(slot) waits for the effects of a cross-slot transaction" }
        return lock == nil && lockTable.longCommand(at: slot) == nil ? nil : "slot \(slot) waits for a long command"
    }
}

extension SlotLock {
    /// The change that stores the lock.
    var change: LogEntry.KeyedChange {
        var writer: ByteWriter = ByteWriter()
        writer.write(self)
        return LogEntry.KeyedChange(key: Self.name(in: id.slot), change: .set(.plain(writer.bytes), expiry: nil), slot: id.slot)
    }
}

extension Draft {
    func put(_ name: [UInt8], in other: Slot? = nil, _ write: (inout ByteWriter) -> Void) {
        var writer = ByteWriter()
        write(&writer)
        edit(unread(name, in: other ?? slot), as: .plain, count: writer.bytes.count).copyBytes(from: writer.bytes)
    }
}
