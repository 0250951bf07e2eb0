import TorcBase
import TorcInterface

extension StatusReporter {
    /// The queues that are over their limits, and the cached counts that differ from a recount.
    package var exceededBounds: [Bound] {
        var found: [Bound] = []
        var (copies, proposals, closings, wronglySettled): (Int, Int, Int, Int) = (0, 0, 0, 0)
        for replica in replicator.configuredReplicas {
            found.check("pending writes", replica.log.pendingCount, max: settings.pendingWritesMax)
            found.check("request ids", replica.requests?.count ?? 0, max: Limits.requestIDsPerSlotMax)
            found.check("request marks", replica.requests?.markCount ?? 0, max: Limits.requestMarksPerSlotMax)
            if replica.pull != nil { copies += 1 }
            if replica.proposer.proposal != nil { proposals += 1 }
            if replica.leadership?.isClosing == true { closings += 1 }
            if !replicator.census.unsettled.contains(replica.shard), !isAtRest(replica) { wronglySettled += 1 }
        }
        found.check("copies under way", copier.active.count, max: settings.pullsMax)
        found.check("proposals under way", budget.proposalCount, max: settings.proposalsMax)
        found.check("slots that close", budget.closingCount - merger.closingDonorCount, max: reconfigurer.closingMax)
        found.check("fetches that wait", supplier.waitingCount, max: settings.waitingFetchesMax)
        found.check("backlog bytes", replicator.backlog.bytes, max: replicator.backlog.bytesMax)
        found.check("miscounted copies", abs(copies - copier.active.count), max: 0)
        found.check("miscounted proposals", abs(proposals - budget.proposalCount), max: 0)
        found.check("miscounted closings", abs(closings - budget.closingCount), max: 0)
        found.check("miscounted slots", isCensusRight ? 0 : 1, max: 0)
        found.check("slots wrongly taken for settled", wronglySettled, max: 0)
        return found
    }

    private var isCensusRight: Bool {
        replicator.census.counts == replicator.replicas.reduce(into: SlotCounts()) { $0 &+= $1.census }
    }
}
