import TorcBase
import TorcModel
import TorcReplication

/// The answers for work that does not wait: upkeep, and requests that are still in their buffer.
///
/// A shard's state is seldom in the processor's cache, so the census caches the commonest answer. Whatever can raise an obstacle
/// calls `Replica.unsettle`, which drops it.
extension Clearance {
    /// Upkeep leaves most of a shard's capacity for pending writes to clients.
    func admitsUpkeep(of database: Database, in slot: Slot) -> Bool {
        let replica: Replica = replica(slot)
        return replica.log.pendingCount < settings.pendingWritesMax / 4 && admitsEviction(of: database, in: slot)
    }

    /// For upkeep of records that may belong to either of the slot's databases.
    func admitsUpkeep(in slot: Slot) -> Bool {
        admitsUpkeep(of: .zero, in: slot) && Database(in: slot).map { admitsUpkeep(of: $0, in: slot) } != false
    }

    /// Eviction has to keep up with the writes, however many are pending.
    func admitsEviction(of database: Database, in slot: Slot) -> Bool {
        failure == nil && isClear(replica(slot), .forUpkeep, for: database, in: slot)
    }

    /// Whether a read at `one` may be answered from this node's copy.
    @inline(__always)
    package func mayShow(_ slot: Slot, of replica: Replica) -> Bool {
        replica.isTrusted && (!replicator.isReader || replicator.readReplicas.isFresh(replica))
            && !(replicator.isExcused && replicator.fullMember.skips(replica))
            && (replica.tally.spaces.locks == 0 || !isHalfApplied(slot, of: replica))
            && !(config.isStandby && mirrorHold.isInTable(of: replica))
    }

    /// At a lone node such a read waits for pending writes, so that every pipeline there reads its own writes.
    @inline(__always)
    func mayReadCopy(_ replica: Replica, in slot: Slot) -> Bool {
        mayShow(slot, of: replica) && !(replica.memberCount == 1 && replica.log.pendingCount > 0 && replicator.hasNoPeers)
    }

    /// Whether a read needs neither another member nor a pending write.
    @inline(__always)
    func mayReadLocally(_ replica: Replica, in slot: Slot, at consistency: Consistency) -> Bool {
        failure == nil
            && (consistency == .one
                ? mayReadCopy(replica, in: slot) : replica.memberCount == 1 && mayReadInPlace(replica, in: slot))
    }

    package func mayShow(_ slot: Slot) -> Bool { mayShow(slot, of: replica(slot)) }

    /// Whether nothing stops a read and all members follow, so that it needs only their confirmation.
    @inline(__always)
    func isLedSteadily(_ replica: Replica) -> Bool { census.steady.contains(replica.shard) || cacheSteady(replica) }

    /// Whether a read can run in place: no write is pending, and enough members follow to confirm it.
    @inline(__always)
    func mayReadInPlace(_ replica: Replica, in slot: Slot) -> Bool {
        replica.log.commit == replica.log.position && !mayMeetLock(in: slot, replica)
            && (isLedSteadily(replica) || isFollowed(replica, by: replica.memberCount / 2))
    }

    /// The locks and waiters in single slots of a shard do not make it unsteady.
    @inline(__always)
    func mayMeetLock(in slot: Slot, _ replica: Replica) -> Bool {
        lockTable.mayBlock(slot, replica) || queue.hasAny(in: slot) || config.isStandby && mirrorHold.holds(replica)
    }

    func isFollowed(_ replica: Replica, by count: Int) -> Bool {
        isClear(replica, .forReadInPlace)
            && replica.leadership?.flows.count { $0.isDeclared && $0.isMember } ?? 0 >= count
    }

    private func cacheSteady(_ replica: Replica) -> Bool {
        guard isFollowed(replica, by: replica.memberCount - 1) else { return false }
        census.steady.insert(replica.shard)
        return true
    }

    /// Whether every member has room for more data, and this node may write for clients.
    @inline(__always)
    func takesData(_ replica: Replica) -> Bool {
        !config.isStandby && (replicator.acceptsAllData || failure == nil && replicator.capacity.hasSpace(in: replica))
    }
}
