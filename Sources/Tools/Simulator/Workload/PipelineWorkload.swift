import TorcBase
import TorcCoordination
import TorcModel
import TorcRedis

/// One connection after another that sends a pipeline over the keys of `CrossSlotWorkload`, to one node and under the server's own
/// `OrderGate` and `OpenReads`. The history orders each command after those before it in its pipeline.
final class PipelineWorkload: SideWorkload {
    private struct Command {
        let step: CrossSlotWorkload.Step
        var outcome: Outcome??
    }

    private unowned let crossSlot: CrossSlotWorkload
    private var gate: OrderGate = OrderGate()
    private var reads: OpenReads = OpenReads()
    private var commands: [Command] = []
    private var sentCount: Int = 0
    private var openCount: Int = 0
    private var node: SimulatedNode?
    private var isTaking: Bool = false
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
            (node, gate, reads, sentCount) = (chosen, OrderGate(), OpenReads(), 0)
            reads.comparesSlots = true
            #if DEFECTS
                (gate.defect, reads.defect) = (world.settings.replication.defect, world.settings.replication.defect)
            #endif
            commands = crossSlot.beginStepsOfPipeline(using: &clients.random).map { Command(step: $0) }
            takeCommands()
        }
    }

    private func takeCommands() {
        guard !isTaking else { return }
        isTaking = true
        defer { isTaking = false }
        while sentCount < commands.count {
            let next: CrossSlotWorkload.Step = commands[sentCount].step
            // The rest of a pipeline may not have arrived yet.
            let mayBundle: Bool = sentCount + 1 < commands.count && clients.random.chance(permille: 500)
            switch gate.admit(
                to: next.slot, isScript: !next.procedure.scripts.isEmpty, hasOpenRequests: openCount > 0, mayBundle: mayBundle)
            {
            case .wait: return
            case .send where reads.holds(.procedure(next.procedure), key: [], in: next.slot, behind: openSequences): return
            case .send: sendNext()
            case .bundle(let unitsMax): return sendBundle(unitsMax: unitsMax)
            }
        }
        if openCount == 0 { finish() }
    }

    private var openSequences: Range<UInt64> {
        UInt64(commands[..<sentCount].firstIndex { $0.outcome == nil } ?? sentCount)..<UInt64(sentCount)
    }

    private func sendNext() {
        let (index, step): (Int, CrossSlotWorkload.Step) = (sentCount, commands[sentCount].step)
        reads.note(.procedure(step.procedure), key: [], in: step.slot, behind: openSequences)
        (sentCount, openCount) = (sentCount + 1, openCount + 1)
        if !step.procedure.isWrite, let next = commands.dropFirst(sentCount).first?.step, next.procedure.isWrite,
            next.slot == step.slot
        {
            breakLink(toLeaderOf: step.slot)
        }
        clients.send(atOnceTo: node) { coordinator, token in
            coordinator.submit(.procedure(step.procedure), key: [], slot: step.slot, consistency: .quorum, token: token)
        } hear: { [unowned self] in
            (commands[index].outcome, openCount) = (.some($0), openCount - 1)
            goOn()
        }
    }

    /// The plan's own breaks hardly ever lose the answer to a read that has a write behind it, so one is aimed at that moment.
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
        gate.onBundleSent()
        clients.send(atOnceTo: node) { [mayShare = gate.isBundlingWell] coordinator, token in
            coordinator.submit(bundle, mayShare: mayShare, token: token)
        } hear: { [unowned self] outcome in
            gate.onBundleEnded(unitCount: units.count, isDeclined: outcome == .refused(.otherSlot))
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

    /// A server takes up the next commands in the same turn or a later one.
    private func goOn() { world.schedule(after: .zero) { [unowned self] in if !commands.isEmpty { takeCommands() } } }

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
