import TorcBase

extension Replicator {
    /// Every queue that has a limit, the fullest of its kind.
    package var bounds: [Bound] {
        let replicas = Array(configuredReplicas)
        func fullest(_ count: (Replica) -> Int) -> Int { replicas.map(count).max() ?? 0 }
        return [
            Bound(what: "copies under way", count: copier.places.underWay.count, max: settings.pullsMax),
            Bound(what: "proposals under way", count: proposals.underWay, max: settings.proposalsMax),
            Bound(what: "slots that close", count: closings.underWay, max: closings.countMax),
            Bound(what: "pending writes", count: fullest { $0.log.pendingCount }, max: Limits.pendingWritesPerSlotMax),
            Bound(
                what: "held requests", count: fullest { $0.leadership?.held.count ?? 0 },
                max: Limits.pendingWritesPerSlotMax),
            Bound(what: "parked requests", count: parkedCount, max: Limits.requestsInFlightMax),
            Bound(what: "early requests", count: fullest { $0.early.count }, max: Limits.pendingWritesPerSlotMax),
            Bound(
                what: "request ids", count: fullest { $0.requests?.count ?? 0 },
                max: Limits.requestIDsPerSlotMax),
            Bound(
                what: "request marks", count: fullest { $0.requests?.markCount ?? 0 }, max: Limits.requestMarksPerSlotMax),
            Bound(
                what: "fetches that wait", count: supplier.waitingCount, max: settings.waitingFetchesMax),
            Bound(what: "backlog bytes", count: backlog.bytes, max: settings.backlogBytesMax),
            // The counts are kept beside what they count: they must agree.
            Bound(
                what: "miscounted copies", count: abs(replicas.count { $0.pull != nil } - copier.places.underWay.count), max: 0),
            Bound(
                what: "miscounted proposals",
                count: abs(replicas.count { $0.proposer.proposal != nil } - proposals.underWay), max: 0),
            Bound(
                what: "miscounted closings",
                count: abs(replicas.count { $0.leadership?.isClosing == true } - closings.underWay), max: 0),
            Bound(what: "miscounted slots", count: isCensusRight ? 0 : 1, max: 0),
            Bound(
                what: "slots with miscounted expiries",
                count: replicas.count { replica in
                    census.expiries[replica.slot].map { $0 != countExpiries(in: replica.slot) } ?? false
                }, max: 0),
            Bound(
                what: "slots wrongly listed or not listed for housekeeping",
                count: replicas.count { census.housekept.contains($0.slot) != $0.tally.needsHousekeeping }, max: 0),
            Bound(
                what: "slots wrongly taken for settled",
                count: replicas.count { !census.unsettled.contains($0.slot) && !isAtRest($0) }, max: 0),
            Bound(
                what: "slots wrongly taken for this node's alone",
                count: replicas.count { census.sole.contains($0.slot) && !isSole($0) }, max: 0),
            Bound(
                what: "slots wrongly taken for steadily led",
                count: replicas.count { census.steady.contains($0.slot) && !isSteady($0) }, max: 0),
        ]
    }
}

extension Replicator {
    private var isCensusRight: Bool {
        census.counts == replicas.reduce(into: SlotCensus.Counts()) { $0 &+= $1.census }
    }
}

extension Leadership {
    fileprivate var isClosing: Bool {
        if case .closing = phase { true } else { false }
    }
}

extension Coordinator {
    package var bound: Bound {
        Bound(what: "requests in flight", count: requestsInFlight, max: Limits.requestsInFlightMax)
    }
}
