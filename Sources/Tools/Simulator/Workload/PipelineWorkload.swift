import TorcBase
import TorcCoordination
import TorcInterface
import TorcModel
import TorcRedis
import TorcRequests

/// One connection after another that sends a pipeline over the keys of `CrossSlotWorkload`, to one node and under the server's own
/// `ConnectionOrder`. The history orders each command after those before it in its pipeline.
final class PipelineWorkload: SideWorkload {
    private struct Command {
        let step: CrossSlotWorkload.Step
        var outcome: Outcome??
    }

    private unowned let crossSlot: CrossSlotWorkload
    private var order: ConnectionOrder = ConnectionOrder()
    private var commands: [Command] = []
    private var sentCount: Int = 0
    private var openCount: Int = 0
    private var node: SimulatedNode?
    private var isTaking: Bool = false
    /// The upper bits of its tokens. Other clients have lower lanes.
    private static let lane: UInt64 = 1_000 << Workload.tokenBits
    /// The time of the plan's last broken connection.
    private var breaksEnd: Instant = .zero

    init(_ world: World, beside crossSlot: CrossSlotWorkload) {
        self.crossSlot = crossSlot
        super.init(world, number: 49)
    }

    func start() {
        let lastBreak: Step? = world.plan.steps.last { if case .breakConnection = $0.fault { true } else { false } }
        breaksEnd = world.now + min(lastBreak?.at ?? .zero, world.plan.span)
        sendPipeline()
    }

    private func sendPipeline() {
        world.schedule(after: clients.random.duration(in: .zero ... .milliseconds(300))) { [unowned self] in
            guard !clients.isStopped else { return }
            guard let chosen = world.servingNodes.randomElement(using: &clients.random) else { return sendPipeline() }
            (node, order, sentCount) = (chosen, ConnectionOrder(), 0)
            #if DEFECTS
                order.defect = world.settings.replication.defect
            #endif
            commands = crossSlot.beginStepsOfPipeline(using: &clients.random).map { Command(step: $0) }
            goOn()
        }
    }

    private func takeCommands(isOneShard: Bool) {
        guard !isTaking, !commands.isEmpty else { return }
        isTaking = true
        defer { isTaking = false }
        while sentCount < commands.count {
            order.follow(isStrict: true, isOneLog: isOneShard)
            let next: CrossSlotWorkload.Step = commands[sentCount].step
            let slot: Slot? = next.procedure.spansSlots ? nil : next.slot
            let request: ConnectionOrder.Request = order.request(
                isWrite: next.procedure.isWrite, in: slot, isScript: !next.procedure.scripts.isEmpty)
            // The rest of a pipeline may not have arrived yet.
            let bundled: Int = commands[sentCount...].prefix { $0.step.mayJoinBundle }.count
            if bundled > 1, clients.random.chance(permille: 500), let unitsMax = order.offerBundle(behind: openSequences) {
                return sendBundle(unitsMax: min(unitsMax, bundled))
            }
            guard order.admits(request, behind: openSequences) else { return }
            order.note(request, behind: openSequences)
            sendNext()
        }
        if openCount == 0 { finish() }
    }

    private var openSequences: Range<UInt64> {
        UInt64(commands[..<sentCount].firstIndex { $0.outcome == nil } ?? sentCount)..<UInt64(sentCount)
    }

    private func sendNext() {
        let (index, step): (Int, CrossSlotWorkload.Step) = (sentCount, commands[sentCount].step)
        (sentCount, openCount) = (sentCount + 1, openCount + 1)
        if sentCount < commands.count, clients.random.chance(permille: 300) { breakLink(toLeaderOf: step.slot) }
        clients.send(inTurnOf: node) { node, token in
            let (operation, key): (Operation, [UInt8]) = step.bareKey.map { (.get, $0) } ?? (.procedure(step.procedure), [])
            guard token % 2 == 0 || !node.take(operation, key, in: step.slot, .quorum, token: token | Self.lane) else { return }
            node.process?.coordinator.submit(operation, key: key, slot: step.slot, consistency: .quorum, token: token | Self.lane)
        } hear: { [unowned self] in
            (commands[index].outcome, openCount) = (.some($0), openCount - 1)
            goOn()
        }
    }

    /// The plan's own breaks hardly ever lose the answer to a request that has another behind it, so one is aimed at that moment.
    private func breakLink(toLeaderOf slot: Slot) {
        guard let node, let leader = world.servingNodes.first(where: { $0.process?.replicator.replica(slot).leadership != nil }),
            leader !== node, case let delay = clients.random.duration(in: .zero...world.settings.latency.upperBound * 2),
            world.now + delay < breaksEnd
        else { return }
        world.schedule(after: delay) { [unowned world] in world.perform(.breakConnection(node.number, leader.number)) }
    }

    /// Nothing else is taken up until it is answered.
    private func sendBundle(unitsMax: Int) {
        let units: Range<Int> = sentCount..<min(sentCount + unitsMax, commands.count)
        var all: Procedure = commands[sentCount].step.procedure
        (all.commands, all.scripts) = (
            units.flatMap { commands[$0].step.procedure.commands }, units.flatMap { commands[$0].step.procedure.scripts }
        )
        all.isWrite = units.contains { commands[$0].step.procedure.isWrite }
        guard let bundle = CommandBundle(all) else { return world.fail(.serializable, "a pipeline makes no bundle") }
        order.onBundleSent()
        clients.send(inTurnOf: node) { [mayShare = order.isBundlingWell] node, token in
            node.process?.coordinator.submit(bundle, mayShare: mayShare, token: token | Self.lane)
        } hear: { [unowned self, first = commands[0].step.number] outcome in
            // Only a defect lets a pipeline end before its bundle.
            guard commands.first?.step.number == first else { return }
            order.onBundleEnded(unitCount: units.count, isDeclined: outcome == .refused(.otherSlot))
            if outcome != .refused(.otherSlot) { note(outcome, of: units) }
            goOn()
        }
    }

    private func note(_ outcome: Outcome?, of units: Range<Int>) {
        var replies: ProcedureReply? = outcome?.procedureReply
        for index in units {
            var own: ProcedureReply = ProcedureReply()
            for _ in commands[index].step.procedure.commands { replies?.next { _ in }?.withUnsafeBytes { own.append(reply: $0) } }
            commands[index].outcome = .some(replies == nil ? outcome : .answer(.reply(own.bytes)))
        }
        sentCount = units.upperBound
    }

    /// A server takes up the next commands within a turn, by the shape that its coordinator has announced. A node that ends before that
    /// turn never takes them up, so the client looks again later.
    private func goOn() {
        world.schedule(after: .zero) { [unowned self, node] in
            guard node === self.node, !commands.isEmpty else { return }
            guard let node, node.isUp else { return takeCommands(isOneShard: false) }
            var hasRun: Bool = false
            node.receive { [unowned self] process in
                hasRun = true
                guard node === self.node else { return }
                if openCount == 0 { process.coordinator.onConnectionOpened(token: Self.lane) }
                takeCommands(isOneShard: process.coordinator.isOneShard)
            }
            world.schedule(after: .milliseconds(500)) { [unowned self] in if !hasRun { goOn() } }
        }
    }

    /// A command whose outcome is unknown may take effect at any later time, so it orders nothing.
    private func finish() {
        var previous: Int?
        for command in exchange(&commands, with: [])
        where crossSlot.end(command.step, with: command.outcome ?? nil, after: previous) {
            previous = command.step.number
        }
        sendPipeline()
    }
}
