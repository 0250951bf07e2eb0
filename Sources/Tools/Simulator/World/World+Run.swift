import TorcCluster

/// A run from its beginning to its verdict.
extension World {
    private static let startupMax = Duration.seconds(60)

    /// - Returns: what the run broke; nil: nothing.
    @discardableResult
    package func run() -> Failure? {
        begin()
        age()
        startGateways()
        guard failure == nil else { return failure }
        if settings.gatewaysFail { planFaultsOfGateways() }
        watchWhatIsStuck()
        relocations?.start()
        workload.start()
        collections?.start()
        flushes?.start()
        early?.start()
        channels?.start()
        longCommands?.start()
        databaseLocks?.start()
        moves?.start()
        cache?.start()
        tracking?.start()
        crossSlot?.start()
        pipelines?.start()
        backups?.start()
        follower?.start()
        // What would come later than the mending is left out.
        for step in plan.steps where step.at <= plan.span {
            schedule(after: step.at) { [unowned self] in perform(step.fault) }
        }
        run(for: plan.span)
        heal()
        // Under load first: what is left over shall not need silence to be mended.
        run(for: .seconds(5))
        workload.stop()
        channels?.stop()
        for clients in sideClients { clients.isStopped = true }
        settle()
        if failure == nil { workload.checkHistories() }
        if failure == nil { collections?.checkJobs() }
        if failure == nil { relocations?.checkWhatIsLeft() }
        if failure == nil { longCommands?.checkWhatIsLeft() }
        if failure == nil { early?.checkBounds() }
        if failure == nil { tracking?.checkCaches() }
        if failure == nil { crossSlot?.checkHistory() }
        return failure
    }

    /// The first node makes the ring, the other members join it.
    func begin() {
        guard !settings.isFoundedFromList else { return foundFromList() }
        guard let first = nodes.first else { return }
        first.start(founding: slots)
        run(for: .milliseconds(100))
        for node in nodes.prefix(plan.members) where node !== first { node.start() }
        if let reader = settings.reader { nodes[reader].start() }
        let isSettled = run(upTo: World.startupMax) { checks.unsettled(in: self) == nil }
        if !isSettled, failure == nil {
            fail(.startup, checks.unsettled(in: self) ?? "")
        }
    }

    /// Everything that is broken is mended: what is down starts, what is cut is joined.
    private func heal() {
        guard failure == nil else { return }
        note("everything is mended", node: 0)
        healNetwork()
        for node in nodes {
            node.resume()
            node.effectsLeft = nil
            if node.hasJoined || node.isGateway { node.start() }
        }
        // Where all have moved at once, those who have found each other need not be the whole ring.
        for node in nodes {
            node.giveSeeds()
        }
    }

    private func settle() {
        // A disk that is still full can become the only one later, and its node then hands over.
        if settings.watchesHealth, nodes.contains(where: { $0.disk.shortage != nil }) {
            _ = run(upTo: plan.settlingMax) { nodes.allSatisfy { $0.disk.shortage == nil } }
            run(for: .seconds(1))
        }
        // A leadership returns only after its node's probation.
        let probationMax: Duration = settings.watchesHealth ? Probation.longest : .zero
        let isSettled = run(upTo: plan.settlingMax + probationMax) {
            // Who was still about to leave or to stop when everything was mended comes back now.
            for node in nodes where (node.hasJoined || node.isGateway) && !node.isUp { node.start() }
            for node in nodes { node.refreshSeeds() }
            return workload.isIdle && degradedNode == nil && !checks.isMaimed && checks.unsettled(in: self) == nil
        }
        guard !isSettled else { return checkItStays() }
        guard failure == nil else { return }
        let reasons = checks.reasons(in: self)
        let waiting: String = checks.isMaimed ? "a slot has not been repaired" : "a client still waits"
        let what = checks.unsettled(in: self) ?? degradedNode.map { "\($0) is still degraded" } ?? waiting
        if reasons.isEmpty {
            fail(.stuck, what)
        } else {
            fail(.settling, "\(what); \(reasons.prefix(6).joined(separator: "; "))")
        }
    }

    /// A degraded leader hands over its shards once most nodes have recovered, so the ring is not at rest yet.
    private var degradedNode: SimulatedNode? { nodes.first { $0.process?.degradation != nil } }

    /// What has come to rest does not stir by itself.
    private func checkItStays() {
        let configurations = counters.configurations
        run(for: .seconds(3))
        checkItIsStillSettled()
        if failure == nil, counters.configurations != configurations { fail(.settling, "slots go on changing hands") }
    }

    /// The change feed marks the logs of an idle ring too, so a mark may be on its way just now. It has to arrive.
    func checkItIsStillSettled() {
        if settings.hasFollower { _ = run(upTo: .seconds(3)) { !checks.isAnyEntryUnderWay(in: self) } }
        guard failure == nil, let what = checks.unsettled(in: self) else { return }
        fail(.settling, "it did not last: \(what)")
    }
}
