import TorcBase
import TorcModel
import TorcReplication

/// The gate's answers for work that does not wait: upkeep, and requests that are still in their buffer.
///
/// A shard's state is seldom in the processor's cache, so the census caches the two commonest answers. Whatever can raise an obstacle
/// calls `Replica.unsettle`, which drops them.
extension Admission {
    /// Upkeep leaves most of a shard's capacity for pending writes to clients.
    func admitsUpkeep(in replica: Replica) -> Bool {
        replica.log.pendingCount < Limits.pendingWritesPerSlotMax / 4 && admitsEviction(in: replica)
    }

    /// Eviction has to keep up with the writes, however many are pending.
    func admitsEviction(in replica: Replica) -> Bool { failure == nil && isClear(replica, .forUpkeep) }

    /// Whether a read at `one` may be answered from this node's copy.
    @inline(__always)
    package func mayShow(_ replica: Replica) -> Bool {
        replica.isTrusted && (!replicator.isReader || replicator.readReplicas.isYoung(replica))
            && (replica.tally.spaces.locks == 0 || !longCommands.isHalfApplied(replica))
    }

    package func mayShow(_ slot: Slot) -> Bool { mayShow(replica(slot)) }

    // MARK: With other members

    /// Whether nothing stops a read and all members follow, so that it needs only their confirmation.
    @inline(__always)
    func isLedSteadily(_ replica: Replica) -> Bool { census.steady.contains(replica.shard) || cacheSteady(replica) }

    /// Whether a read can run in place: no write is pending, and enough members follow to confirm it.
    @inline(__always)
    func mayReadInPlace(_ replica: Replica) -> Bool {
        replica.log.commit == replica.log.position && (isLedSteadily(replica) || isFollowed(replica, by: replica.memberCount / 2))
    }

    func isFollowed(_ replica: Replica, by count: Int) -> Bool {
        replica.memberCount > 1 && isClear(replica, .forReadInPlace)
            && replica.leadership?.flows.count { $0.isDeclared && $0.isMember } ?? 0 >= count
    }

    private func cacheSteady(_ replica: Replica) -> Bool {
        guard isFollowed(replica, by: replica.memberCount - 1) else { return false }
        census.steady.insert(replica.shard)
        return true
    }

    // MARK: Without them

    /// Whether a read needs no other node.
    @inline(__always)
    func mayReadAtOnce(_ slot: Slot, _ consistency: Consistency) -> Bool {
        isSole(slot) || failure == nil && (consistency == .one ? mayShow(slot) : hasOneMember(slot) && isIdleAlone(replica(slot)))
    }

    /// Whether no other node has a part in the shard or needs its log, and nothing is under way in it.
    func isSole(_ replica: Replica) -> Bool {
        isIdleAlone(replica) && replica.leadership?.flows.isEmpty == true && replica.log.isEmpty && !replica.keepsLog(at: now)
            && !backupCuts.hasSnapshot(of: replica.slot)
    }

    @inline(__always)
    package func isSole(_ slot: Slot) -> Bool {
        failure == nil && (census.sole.contains(slot.shard) || hasOneMember(slot) && cacheSole(slot))
    }

    @inline(__always)
    private func hasOneMember(_ slot: Slot) -> Bool { replicator.replicasByShard[slot.shard.index]?.memberCount == 1 }

    private func cacheSole(_ slot: Slot) -> Bool {
        guard isSole(replica(slot)) else { return false }
        census.sole.insert(slot.shard)
        return true
    }

    private func isIdleAlone(_ replica: Replica) -> Bool {
        replica.memberCount == 1 && replica.log.commit == replica.log.position && isClear(replica, .forWriteInPlace)
    }

    /// Whether every member has room for more data, and this node may write.
    @inline(__always)
    func takesData(_ replica: Replica) -> Bool {
        replicator.takesAtOnce || failure == nil && replicator.capacity.haveAllRoom(replica)
    }
}
