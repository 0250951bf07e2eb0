/// How far a shard's table is and what it counts, on disk: with every batch that changes it, but for one case.
///
/// A node that is alone and puts a value past the log writes it some time later, within a second or two: the record would
/// be half of what such a write costs. Until then the entries say it themselves: nobody else changes the shard meanwhile, so
/// the highest version among them is the last write, and a start counts anew what the shard holds (`recount`). What takes
/// an entry away, or leaves none with its version, has its progress written at once.
///
/// So rot on a disk is not seen by the count of such a shard after a crash, as far as it came in before.
extension Replicator {
    func markProgress(of replica: Replica) {
        if store.isPersistent { unsaved.addProgress(of: replica) }
    }

    /// - Precondition: an entry of the table has the version that the shard has come to.
    @inline(__always)
    func markProgressLate(of replica: Replica) {
        guard peers.isEmpty else { return markProgress(of: replica) }
        if store.isPersistent { unsaved.addLateProgress(of: replica) }
    }

    /// At a start, before the log is taken up: what the process before had not written.
    func recount(_ replica: Replica) {
        guard let configuration = replica.configuration, configuration.members == [me], replica.isHeld,
            let latest = store.latestVersion(in: replica.slot), latest > replica.log.commit,
            latest.epoch <= configuration.epoch
        else { return }
        replica.log = ShardLog(at: latest)
        integrity.takeAsItIs(replica)
        markProgress(of: replica)
    }
}
