/// A shard's progress is its commit position and its tally. It is stored with every batch that changes the shard's table.
extension Replicator {
    func markProgress(of replica: Replica) {
        if store.isPersistent { unsaved.addProgress(of: replica) }
    }

    /// Up to release 0.2.0, a lone node stored its progress a second or two after the write. If it crashed in between, the table is ahead
    /// of the progress, and the highest version in the table is the last write. Call this at startup, before the log is loaded.
    func recount(_ replica: Replica) {
        guard let configuration = replica.configuration, configuration.members == [me], replica.isHeld, !replica.isWide,
            let latest = store.latestVersion(in: replica.firstSlot), latest > replica.log.commit,
            latest.epoch <= configuration.epoch
        else { return }
        replica.log = ShardLog(at: latest)
        integrity.acceptTable(replica)
        markProgress(of: replica)
    }
}
