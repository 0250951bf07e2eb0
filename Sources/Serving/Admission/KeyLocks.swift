import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// What some work needs to be free of key locks.
struct Claim {
    enum Scope {
        case keys([RecordKey])
        /// Every key of the slot, present or missing.
        case slot(Slot)
        /// The same for the shard's lowest slot, and for those with these indices.
        case span(Range<Int>)
        case shard
    }

    let scope: Scope
    let isWrite: Bool
}

/// Decides who waits for the keys that transactions across slots have locked (docs/design/cross-slot.md#key-locks).
///
/// Invariants: while a transaction holds a key, nobody else changes it or its pages, and nobody reads it unless the lock is shared.
/// A transaction waits only for older or prepared ones, and other work holds nothing while it waits. So there is no deadlock.
final class KeyLocks: ReplicatorAccess {
    let replicator: Replicator
    private let lockTable: LockTable
    private let queue: WaitQueue
    private let reservations: Reservations

    init(_ replicator: Replicator, _ lockTable: LockTable, _ queue: WaitQueue, _ reservations: Reservations) {
        (self.replicator, self.lockTable, self.queue, self.reservations) = (replicator, lockTable, queue, reservations)
    }

    /// Whether a part that has run may lock its keys now. If so, the younger reservations in its way have been ended.
    func makeWay(for owner: TransactionID, in slots: [Slot], against conflict: Claim?, _ replica: Replica) -> Bool {
        let (queue, reservations): (WaitQueue, Reservations) = (queue, reservations)
        let yields: Bool = slots.contains {
            reservations.mustPause(in: $0) || queue.hasClaim(on: $0) && yieldsToClaim(owner, in: $0)
        }
        return !yields && !yieldsToSpan(owner, replica) && conflict.map { wound(holdersOf: $0, for: owner, replica) } != false
    }

    /// True if the transaction has one of these keys already: for its other half if it is divided, or for a part that was resent.
    func isHeld(_ claim: Claim, by owner: TransactionID, _ replica: Replica) -> Bool {
        holders(against: claim, replica).contains { $0.owner == owner }
    }

    func wound(holdersOf claim: Claim, for owner: TransactionID, _ replica: Replica) -> Bool {
        endAll(holders(against: claim, replica), if: { owner < $0.owner }, replica)
    }

    /// A request that needs the whole slot would starve if new transactions kept locking its keys. An older transaction than the
    /// present holders does not yield, since they may be waiting for it.
    func yieldsToClaim(_ owner: TransactionID, in slot: Slot) -> Bool {
        queue.hasClaim(on: slot)
            && lockTable.reservations(in: slot).allSatisfy { $0.isPrepared || $0.owner < owner }
    }

    /// The same for a request that needs many slots of the shard.
    func yieldsToSpan(_ owner: TransactionID, _ replica: Replica) -> Bool {
        queue.hasSpan(in: replica) && reservations.all(in: replica).allSatisfy { $0.isPrepared || $0.owner < owner }
    }

    /// The reservations that a waiting request waits for.
    func holders(against held: HeldRequest, _ replica: Replica) -> [Reservation] {
        let request: ForwardedRequest = held.request
        if case .crossSlot(.fetch(let fetch)) = request.operation { return holders(against: fetch, in: request.slot, replica) }
        return (held.awaited?.claim ?? claim(of: request, replica)).map { holders(against: $0, replica) } ?? []
    }

    func holders(against fetch: SlotFetch, in slot: Slot, _ replica: Replica) -> [Reservation] {
        let keys: [RecordKey]? = fetch.lockedKeys(in: slot)?.map { RecordKey(slot: slot, name: $0) }
        let scope: Claim.Scope = fetch.span.map { .span($0.indices) } ?? keys.map(Claim.Scope.keys) ?? .slot(slot)
        let claim: Claim = Claim(scope: scope, isWrite: !fetch.isShared && !has(.shareKeyLocks))
        return holders(against: claim, replica).filter { $0.owner != fetch.owner || $0.isPrepared }
    }

    /// Ends the reservations only if that clears the way.
    func endAll(_ holders: [Reservation], if isYounger: (Reservation) -> Bool, _ replica: Replica) -> Bool {
        guard holders.allSatisfy({ !$0.isPrepared && isYounger($0) }) else { return false }
        for holder in holders { reservations.end(holder, replica) }
        return true
    }

    func holders(against claim: Claim, _ replica: Replica) -> [Reservation] {
        let found: [Reservation] =
            switch claim.scope {
            case .keys(let keys): keys.flatMap { key in lockTable.reservations(in: key.slot).filter { $0.holds(key.name) } }
            case .slot(let slot): lockTable.reservations(in: slot).filter(\.holdsAnyKey)
            case .span(let indices): holders(ofSlotsWhere: { indices.contains($0.index) || $0 == replica.firstSlot }, replica)
            case .shard: holders(ofSlotsWhere: { _ in true }, replica)
            }
        return claim.isWrite ? found : found.filter { !$0.isShared }
    }

    /// Has each reservation once, although a span is in hundreds of slots.
    func holders(ofSlotsWhere isWanted: (Slot) -> Bool, _ replica: Replica) -> [Reservation] {
        var seen: Set<Version> = []
        return lockTable.heldSlots(of: replica).filter(isWanted).flatMap(lockTable.reservations).filter {
            $0.holdsAnyKey && seen.insert($0.ticket).inserted
        }
    }

    /// Nil if the request uses no key, or shows its keys only by running.
    func claim(of request: ForwardedRequest, _ replica: Replica) -> Claim? {
        let slot: Slot = request.slot
        func claim(_ names: [[UInt8]]) -> Claim {
            let keys: [RecordKey] = names.map {
                RecordKey(slot: replica.spansRing && Database(of: $0, in: slot) == .zero ? Slot(key: $0) : slot, name: $0)
            }
            return Claim(scope: .keys(keys), isWrite: request.operation.isWrite)
        }
        if request.operation.claimsSlot { return Claim(scope: .slot(slot), isWrite: request.operation.isWrite) }
        return switch request.operation {
        case .get, .write: claim([request.key])
        case .batch(let items): claim(items.map(\.key))
        case .query(.entries(let keys)), .query(.entriesSince(let keys, _)): claim(keys)
        case .query, .procedure, .lock, .crossSlot, .mirror: nil
        }
    }

    // MARK: Procedures

    /// What a procedure has used of other transactions' keys. Its run has to be thrown away unless this is nil.
    func conflict(of view: ProcedureView, isWrite: Bool, _ replica: Replica) -> Claim? {
        let draft: Draft = view.draft
        guard !has(.runPastKeyLocks) else { return nil }
        guard !view.hasScanned, !draft.databasesUnderFlush.contains(where: draft.hasFlushed) else {
            return conflict(ofAllKeysFor: draft.slot, isWrite: isWrite, replica)
        }
        let keys: [RecordKey] = draft.entries.compactMap { entry in
            lockTable.reservations(in: entry.slot).isEmpty || entry.database == nil || entry.kind == .unread
                ? nil : RecordKey(slot: entry.slot, name: Array(entry.name))
        }
        return conflict(of: Claim(scope: .keys(keys), isWrite: isWrite), replica)
    }

    /// The same for work that may use any key that a procedure in that slot can reach.
    func conflict(ofAllKeysFor slot: Slot, isWrite: Bool, _ replica: Replica) -> Claim? {
        guard lockTable.mayBlock(slot, replica) else { return nil }
        return conflict(of: Claim(scope: replica.spansRing ? .shard : .slot(slot), isWrite: isWrite), replica)
    }

    func conflict(of claim: Claim, _ replica: Replica) -> Claim? {
        holders(against: claim, replica).isEmpty ? nil : claim
    }
}

extension Operation {
    /// True if it needs all keys of its slot, present or missing.
    var claimsSlot: Bool {
        switch self {
        case .query(.keys), .query(.names), .query(.place), .query(.page): true
        case .crossSlot(.fetch(let fetch)): fetch.claimsSlot
        default: false
        }
    }
}

extension SlotFetch {
    fileprivate var claimsSlot: Bool {
        switch walk {
        case .keys, .census: true
        case .pages, .members, nil: locksSlot || span != nil
        }
    }

    /// Nil if it locks the slot. A page needs no lock, since its head has one.
    func lockedKeys(in slot: Slot) -> [[UInt8]]? { claimsSlot ? nil : names.filter { Space(of: $0, in: slot) != .pages } }
}
