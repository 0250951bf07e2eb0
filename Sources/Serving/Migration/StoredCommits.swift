import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// A leader's side of the two-phase commits that a data format before 18 has left unfinished (docs/design/storage.md#migration).
/// `StoredCommitRecovery` drives them to their end.
///
/// Invariants: a lock leaves `open` once, and a step acts only through the open lock that it names. No such commit begins any more, so a
/// leader finds all of them when it opens its shard.
package final class StoredCommits: ReplicatorAccess {
    /// A large MSET has locked thousands of slots.
    private static let slotsPerCheck: Int = 1_024

    private var slots: SlotSet = SlotSet()
    /// The index at which the next check begins.
    private var cursor: Int = 0

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let responder: Responder
    private let keyspace: Keyspace
    private let clearance: Clearance
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let writeSets: WriteSets

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ responder: Responder, _ keyspace: Keyspace,
        _ clearance: Clearance, _ slotLocks: SlotLocks, _ reservations: Reservations, _ writeSets: WriteSets
    ) {
        (self.replicator, self.config, self.responder, self.keyspace) = (replicator, config, responder, keyspace)
        (self.clearance, self.slotLocks, self.reservations, self.writeSets) = (clearance, slotLocks, reservations, writeSets)
    }

    package var isEmpty: Bool { slots.isEmpty }

    // MARK: Finding

    /// Locks the keys of the slot's intents. Call this before the shard serves or resumes.
    func restore(in slot: Slot, of replica: Replica) {
        slots.insert(slot)
        for id in ids(in: .intents, of: slot) where reservations.holder(id.version, in: slot) == nil {
            guard case .changes(let changes) = openLock(id)?.intent else { continue }
            reservations.restore(id, locking: changes.map(\.key), replica)
        }
    }

    /// Reports the decisions and open locks of the next slots that this node leads.
    package func check(decision: (_ home: SlotLock.ID, _ others: [SlotLock.ID]) -> Void, lock onLock: (SlotLock) -> Void) {
        for _ in 0..<min(Self.slotsPerCheck, slots.count) {
            guard let slot = slots.first(from: cursor) ?? slots.first(from: 0), case let replica = replica(slot) else { return }
            cursor = (slot.index + 1) % Slot.count
            if replica.leadership == nil { slots.remove(slot) }
            guard clearance.isClear(replica, .forLockRecovery) else { continue }
            let homes: [SlotLock.ID] = ids(in: .decisions, of: slot)
            let intents: [SlotLock] = ids(in: .intents, of: slot).compactMap { slotLocks.lock(named: $0.nameOfIntent, in: slot) }
            let locks: [SlotLock] = intents + [slotLocks.lock(at: slot)].compactMap(\.self).filter(\.isOfTwoPhaseCommit)
            if homes.isEmpty, locks.isEmpty { slots.remove(slot) }
            for home in homes { if let others = others(of: home, replica) { decision(home, others) } }
            for lock in locks where lock.state == .open { onLock(lock) }
        }
    }

    private func ids(in space: Space, of slot: Slot) -> [SlotLock.ID] {
        var (found, after): ([SlotLock.ID], [UInt8]?) = ([], nil)
        repeat {
            var budget: WalkBudget = WalkBudget(entries: config.settings.walkEntriesMax)
            after = keyspace.walk(.space(space), after: after, in: slot, &budget) { entry in
                let version: UInt64 = entry.key.dropFirst(Space.prefixBytes).reduce(0) { $0 << 8 | UInt64($1) }
                found.append(SlotLock.ID(slot: slot, version: Version(rawValue: version)))
            }
        } while after != nil
        return found
    }

    /// Nil if the decision is being deleted, or is corrupt.
    private func others(of home: SlotLock.ID, _ replica: Replica) -> [SlotLock.ID]? {
        guard let entry = keyspace.verifiedEntry(home.nameOfDecision, in: home.slot) else { return nil }
        var reader: ByteReader = ByteReader(entry.value)
        let others: [SlotLock.ID]? = try? reader.readArray(elementBytesMin: SlotLock.ID.wireBytes)
        if others == nil { integrity.noteCorruptEntry(in: replica) }
        return others
    }

    private func openLock(_ id: SlotLock.ID) -> SlotLock? {
        let lock: SlotLock? = slotLocks.lock(named: id.nameOfIntent, in: id.slot) ?? slotLocks.lock(at: id.slot)
        return lock.flatMap { $0.id == id && $0.state == .open && $0.isOfTwoPhaseCommit ? $0 : nil }
    }

    // MARK: Steps

    func compute(_ step: LockStep, in slot: Slot, _ version: Version, _ replica: Replica) -> Computation {
        let draft: Draft = writeSets.begin(version, in: slot, of: replica).draft
        defer { draft.end() }
        var isDone: Bool = true
        switch step {
        case .commit(let lock): isDone = end(SlotLock.ID(slot: slot, version: lock), as: .committed, replica, draft)
        case .abort(let lock): isDone = end(SlotLock.ID(slot: slot, version: lock), as: .aborted, replica, draft)
        case .forget(let lock): draft.remove(draft.entry(SlotLock.ID(slot: slot, version: lock).nameOfDecision))
        case .ask: isDone = false
        }
        writeSets.finish(of: replica)
        return Computation(change: draft.change, answer: isDone ? .written() : .refused(.interrupted))
    }

    /// An intent goes with this write, and staged effects are resolved by later ones.
    /// - Returns: false if no such lock is open.
    private func end(_ id: SlotLock.ID, as state: SlotLock.State, _ replica: Replica, _ draft: Draft) -> Bool {
        guard var lock = openLock(id) else { return false }
        lock.state = state
        reservations.end(reservations.holder(id.version, in: id.slot), replica)
        slotLocks.noticeLock(in: id.slot)
        guard case .changes(let changes) = lock.intent else {
            draft.make(lock.change)
            return true
        }
        if state == .committed { for change in changes { draft.make(change) } }
        let holdsSlot: Bool = slotLocks.lock(at: id.slot)?.id == id
        draft.make(LogEntry.KeyedChange(key: holdsSlot ? SlotLock.name(in: id.slot) : id.nameOfIntent, change: .delete))
        return true
    }

    /// Says how the lock stands. Reads the table only, since pending writes may never commit.
    func answer(about id: SlotLock.ID, _ replica: Replica) -> Outcome {
        let name: [UInt8] = SlotLock.name(in: id.slot)
        let lock: SlotLock? = keyspace.tableEntry(name, in: id.slot).flatMap {
            slotLocks.decode($0, tableName: name, in: id.slot)
        }
        let standing: LockStep.Standing =
            lock?.id == id ? .locked : keyspace.tableEntry(id.nameOfDecision, in: id.slot) == nil ? .gone : .decided
        guard !integrity.hasCorruptEntry(replica) else { return integrity.corruption(in: replica) }
        return failure == nil ? .answer(.count(standing.rawValue)) : .unavailable(responder.failureReason)
    }
}
