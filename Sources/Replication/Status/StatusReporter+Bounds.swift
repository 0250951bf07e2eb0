import TorcBase

extension StatusReporter {
    /// Every bounded queue. For queues that each shard has, the fullest one.
    package var bounds: [Bound] {
        let replicas = Array(replicator.configuredReplicas)
        func fullest(_ count: (Replica) -> Int) -> Int { replicas.map(count).max() ?? 0 }
        return [
            Bound(what: "copies under way", count: copier.active.count, max: settings.pullsMax),
            Bound(what: "proposals under way", count: paxos.activeCount, max: settings.proposalsMax),
            Bound(
                what: "slots that close", count: reconfigurer.closingCount - merger.closingDonorCount,
                max: reconfigurer.closingMax),
            Bound(what: "pending writes beyond the limit", count: fullest { $0.log.pendingCount - $0.pendingWritesMax }, max: 0),
            Bound(
                what: "request ids", count: fullest { $0.requests?.count ?? 0 },
                max: Limits.requestIDsPerSlotMax),
            Bound(
                what: "request marks", count: fullest { $0.requests?.markCount ?? 0 }, max: Limits.requestMarksPerSlotMax),
            Bound(
                what: "fetches that wait", count: supplier.waitingCount, max: settings.waitingFetchesMax),
            Bound(what: "backlog bytes", count: replicator.backlog.bytes, max: replicator.backlog.bytesMax),
            // Cached counts must match a recount.
            Bound(
                what: "miscounted copies", count: abs(replicas.count { $0.pull != nil } - copier.active.count), max: 0),
            Bound(
                what: "miscounted proposals",
                count: abs(replicas.count { $0.proposer.proposal != nil } - paxos.activeCount), max: 0),
            Bound(
                what: "miscounted closings",
                count: abs(replicas.count { $0.leadership?.isClosing == true } - reconfigurer.closingCount), max: 0),
            Bound(what: "miscounted slots", count: isCensusRight ? 0 : 1, max: 0),
            Bound(
                what: "slots wrongly taken for settled",
                count: replicas.count { !replicator.census.unsettled.contains($0.shard) && !isAtRest($0) }, max: 0),
        ]
    }
    private var isCensusRight: Bool {
        replicator.census.counts == replicator.replicas.reduce(into: SlotCensus.Counts()) { $0 &+= $1.census }
    }
}
