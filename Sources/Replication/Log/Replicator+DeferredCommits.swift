import TorcModel

/// Applying a write needs the old record, which threads fetch before the write counts as durable here. If the other members commit it
/// sooner, this one defers applying it, so that its loop does not read the disk.
extension Replicator {
    /// A member that is further behind than this is slower than the majority. Reading on the loop keeps its log from growing.
    private static let deferredWritesMax: Int = 2_048

    /// How far to apply the committed entries now. The leader checks again when its log is durable.
    @inline(__always)
    func applicable(of replica: Replica, committed: Version) -> Version {
        isBeyondMemory && mayDefer(committed, of: replica) ? replica.log.durable : committed
    }

    @inline(never)
    private func mayDefer(_ committed: Version, of replica: Replica) -> Bool {
        guard committed > replica.log.durable, replica.log.pendingCount < Self.deferredWritesMax, !isReader, replica.isComplete,
            store.isPreparing(where: replica.holds)
        else { return false }
        if replica.leadership == nil { deferredCommits[replica.shard] = committed }
        return true
    }

    /// At a follower, when more of the shard's log is durable.
    @inline(never)
    func applyDeferredCommit(of replica: Replica) {
        guard let committed = deferredCommits.removeValue(forKey: replica.shard), committed.epoch == replica.epoch,
            committed <= replica.log.position
        else { return }
        advanceCommit(of: replica, to: applicable(of: replica, committed: committed))
    }
}
