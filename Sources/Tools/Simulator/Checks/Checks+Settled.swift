import TorcAdmin
import TorcModel
import TorcReplication

/// What must be so some time after the last fault.
extension Checks {
    /// What is not yet as it should be, in words; nil: all is.
    func unsettled(in world: World) -> String? {
        if let problem = misplaced(in: world) ?? expiring(in: world) { return problem }
        let problems: [String?] = [
            world.collections?.unsettled, world.relocations?.unsettled, world.flushes?.unsettled, world.longCommands?.unsettled,
            world.databaseLocks?.unsettled, world.moves?.unsettled, world.channels?.unsettled, world.cache?.unsettled,
            world.crossSlot?.unsettled,
        ]
        return problems.compactMap(\.self).first ?? unsettledGateways(in: world)
    }

    /// Whether a complete copy's log ends elsewhere than the committed one, or is not committed up to there.
    func isAnyEntryUnderWay(in world: World) -> Bool {
        world.slots.contains { slot in
            guard let end = model(of: slot)?.committedEnd else { return false }
            return world.nodes.contains { node in
                guard let replica = node.process?.replicator.replica(slot), replica.isComplete else { return false }
                return replica.log.commit != end || replica.log.position != end
            }
        }
    }

    /// Where the workload has ttls of days, they are some seconds longer than this.
    static let longTTL = Duration.seconds(2 * 86_400)

    /// What has a ttl goes in time, but for what is to stay for days.
    private func expiring(in world: World) -> String? {
        let day = Duration.seconds(86_400).wholeMilliseconds
        let now = SimulatedClock.trueTime(world.now).milliseconds
        let days = world.settings.missetsClock ? (now + day)...(now + 3 * day) : 0...0
        for node in world.nodes where node.isUp {
            for slot in world.slots {
                let table = node.disk.live.tables[slot] ?? [:]
                if table.values.contains(where: { $0.expiry.map { !days.contains($0.milliseconds) } ?? false }) {
                    return "\(node) has entries in slot \(slot) that expire"
                }
            }
        }
        return nil
    }

    /// What somebody must still do; nil: nothing.
    func misplaced(in world: World) -> String? {
        let nodes = world.nodes.filter { $0.isUp && !$0.isGateway }
        for node in nodes {
            if let process = node.process, process.phase != .ready {
                return "\(node) is \(process.phase), waits for \(process.unreadiness ?? "nothing")"
            }
        }
        guard let first = nodes.first?.process else { return nil }
        for node in nodes where node.process?.ring.digest != first.ring.digest {
            return "\(node) knows another ring than \(nodes[0])"
        }
        for node in nodes where node.process?.sharedSettings != first.sharedSettings {
            return "\(node) knows other settings of the ring than \(nodes[0])"
        }
        if let what = misremembered(in: world, nodes) { return what }
        let targets = first.replicator.targets
        for slot in world.slots {
            for node in nodes {
                if let reason = unsettled(slot, at: node, wanted: targets[slot]) { return reason }
            }
        }
        return nil
    }

    /// What the ring's history says otherwise than the nodes.
    private func misremembered(in world: World, _ nodes: [SimulatedNode]) -> String? {
        guard world.settings.hasSettings, let first = nodes.first?.process else { return nil }
        let slot = Slot(key: RingHistory.name)
        let copies = nodes.compactMap { $0.disk.live.tables[slot]?[RingHistory.name] }
        guard let latest = copies.max(by: { $0.version < $1.version }), let history = try? RingHistory(latest.value) else {
            return "the ring has no history"
        }
        let state = history.state
        guard state.settings == first.sharedSettings else { return "the ring's history has other settings than \(nodes[0])" }
        for record in first.ring.records where record.status != .joining {
            guard let known = state.record(of: record.node) else {
                // It came and went within a second.
                if record.status == .gone { continue }
                return "the ring's history has no word of \(record.node)"
            }
            if known.status != record.status { return "the ring's history has another word of \(record.node)" }
        }
        watchHistory()
        return disagreementOnUsers(nodes)
    }

    private func unsettled(_ slot: Slot, at node: SimulatedNode, wanted: [Member]) -> String? {
        guard let replica = node.process?.replicator.replica(slot), let model = model(of: slot) else { return nil }
        guard let configuration = replica.configuration else { return "\(node) knows nothing of slot \(slot)" }
        guard configuration == model.latest else {
            return "\(node) knows \(configuration.words) of slot \(slot)"
        }
        if node.isReader { return unsettledReader(replica, model, node) }
        guard configuration.primary == wanted.first, Set(configuration.members) == Set(wanted) else {
            return "slot \(slot) is at \(configuration.words), wanted \(wanted)"
        }
        if let targets = node.process?.replicator.targets, targets.shapesShards,
            Array(replica.slots) != world.slots.filter({ targets.group(of: $0) == targets.group(of: slot) })
        {
            return "slot \(slot) is in the wrong shard: \(configuration.words)"
        }
        guard wanted.contains(node.member) else {
            return replica.holding == .nothing ? nil : "\(node) still has data of slot \(slot)"
        }
        guard replica.isComplete else { return "\(node) is not complete in slot \(slot)" }
        guard !replica.isReconfiguring, !replica.mustReopen else { return "\(node) is about to change slot \(slot)" }
        if node.process?.replicator.reconfigurer.isEpochSpent(in: replica) == true {
            return "\(node) has not renewed the epoch of slot \(slot)"
        }
        checkTable(of: model.slot, replica, node)
        if rot.unrepaired(in: slot, at: node) != nil { return "\(node) has a copy of slot \(slot) that has rotted" }
        checkRequests(of: replica, node)
        guard replica.log.commit == model.committedEnd, replica.log.position == model.committedEnd else {
            return "\(node) has slot \(slot) committed up to \(replica.log.commit) of \(model.committedEnd)"
        }
        return nil
    }

    /// A reader has everything, and no part in the slot.
    private func unsettledReader(_ replica: Replica, _ model: SlotModel, _ node: SimulatedNode) -> String? {
        guard replica.isComplete, replica.log.commit == model.committedEnd else {
            return "\(node), a reader, has slot \(model.slot) up to \(replica.log.commit) of \(model.committedEnd)"
        }
        checkTable(of: model.slot, replica, node)
        return rot.unrepaired(in: model.slot, at: node).map { "\(node) has a copy of slot \($0.slot) that has rotted" }
    }

    /// What the nodes say that they wait for.
    func reasons(in world: World) -> [String] {
        world.nodes.flatMap { node in
            // The ring has few slots; of the others nobody knows anything.
            (node.process?.status().waiting ?? []).filter { !$0.what.hasPrefix("configuration") }.map {
                "\(node): \($0.what) waits for \($0.waitingFor)"
            }
        }
    }
}
