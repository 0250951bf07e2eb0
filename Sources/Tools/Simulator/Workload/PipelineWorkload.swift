import TorcBase
import TorcCoordination
import TorcModel
import TorcRedis

/// One connection after another that sends a pipeline over the keys of `CrossSlotWorkload`, to one node and under the server's own
/// `OrderGate`. The history orders each command after those before it in its pipeline, except after a resent read, which may
/// see the writes behind it (docs/design/consistency.md#pipelines).
final class PipelineWorkload: SideWorkload {
    private struct Command {
        let step: CrossSlotWorkload.Step
        var outcome: Outcome??
        /// Nil unless it was sent by itself.
        var token: UInt64?
        /// True for a read that was resent after a later write had been submitted.
        var maySeeLaterWrites: Bool = false
    }

    private unowned let crossSlot: CrossSlotWorkload
    private var gate: OrderGate = OrderGate()
    private var commands: [Command] = []
    private var sentCount: Int = 0
    private var openCount: Int = 0
    private var node: SimulatedNode?
    private var isTaking: Bool = false

    init(_ world: World, beside crossSlot: CrossSlotWorkload) {
        self.crossSlot = crossSlot
        super.init(world, number: 46)
    }

    func start() {
        world.schedule(after: clients.random.duration(in: .zero ... .milliseconds(300))) { [unowned self] in
            guard !clients.isStopped else { return }
            guard let chosen = world.servingNodes.randomElement(using: &clients.random) else { return start() }
            (node, gate, sentCount) = (chosen, OrderGate(), 0)
            #if DEFECTS
                gate.defect = world.settings.replication.defect
            #endif
            commands = (0..<Int.random(in: 2...8, using: &clients.random)).map { _ in
                Command(step: crossSlot.beginStepOfPipeline(using: &clients.random))
            }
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
            case .send: sendNext()
            case .bundle(let unitsMax): return sendBundle(unitsMax: unitsMax)
            }
        }
        if openCount == 0 { finish() }
    }

    private func sendNext() {
        let (index, step): (Int, CrossSlotWorkload.Step) = (sentCount, commands[sentCount].step)
        (sentCount, openCount) = (sentCount + 1, openCount + 1)
        clients.send(atOnceTo: node) { [unowned self] coordinator, token in
            commands[index].token = token
            coordinator.submit(.procedure(step.procedure), key: [], slot: step.slot, consistency: .quorum, token: token)
        } hear: { [unowned self] in
            (commands[index].outcome, openCount) = (.some($0), openCount - 1)
            goOn()
        }
    }

    func onResend(_ token: UInt64) {
        guard let index = commands.firstIndex(where: { $0.token == token }), !commands[index].step.procedure.isWrite,
            commands[index...].contains(where: { $0.token != nil && $0.step.procedure.isWrite })
        else { return }
        commands[index].maySeeLaterWrites = true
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
            if command.maySeeLaterWrites { world.skip(\.resentReads) } else { previous = command.step.number }
        }
        start()
    }
}
