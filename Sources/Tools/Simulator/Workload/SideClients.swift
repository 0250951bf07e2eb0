import TorcBase
import TorcCoordination
import TorcModel
import TorcRequests

/// How clients beside those of `Workload` ask: each time at any node that runs, after a pause.
final class SideClients {
    private unowned let world: World
    var random: Random
    private(set) var token: UInt64
    /// `hear` gets nil where the node has ended.
    private var pending: [UInt64: (node: Int, hear: (Outcome?) -> Void)] = [:]
    var isStopped = false

    /// - Parameter number: from 1; it keeps tokens and draws apart from those of others.
    init(_ world: World, number: UInt64) {
        self.world = world
        random = Random(seed: world.plan.seed, purpose: 10 + number)
        token = number << 40
    }

    var pendingCount: Int { pending.count }

    /// - Parameter hear: gets the lines of the replies; nil: nobody knows what was done.
    func ask(
        _ commands: [[String]], in database: Database, _ slot: Slot, isWrite: Bool, at level: Consistency = .quorum,
        pause: Duration,
        _ hear: @escaping ([Substring]?) -> Void
    ) {
        var procedure = Procedure(commands.map { RESPCommand($0.map { Array($0.utf8) }) }, in: database, .two, isWrite: isWrite)
        if commands.count == 1 { procedure.manner = .alone }
        send(pause: pause, isForEver: commands[0][0] == "blpop") { [unowned self] node, token in
            world.note("\(node) is asked \(commands[0].prefix(2).joined(separator: " ")) (\(token))", node: node.number)
            // Half of those that a server would take from its read buffer come that way.
            if token % 2 == 0, level == .quorum, commands[0][0] != "blpop",
                node.take(.procedure(procedure), [], in: slot, level, token: token)
            {
                return
            }
            node.process?.coordinator.submit(.procedure(procedure), key: [], slot: slot, consistency: level, token: token)
        } hear: {
            let lines: [Substring] = $0?.replyLines ?? []
            hear(lines.isEmpty ? nil : lines)
        }
    }

    /// - Parameter slot: if given, the request goes to a node that takes itself for its leader, if there is one.
    /// - Parameter number: if given, the request goes to that node, if it runs.
    func send(
        pause: Duration, isForEver: Bool = false, toLeaderOf slot: Slot? = nil, toNode number: Int? = nil,
        _ submit: @escaping (SimulatedNode, UInt64) -> Void, hear: @escaping (Outcome?) -> Void
    ) {
        token += 1
        world.schedule(after: random.duration(in: .zero...pause)) { [unowned self, token] in
            guard isForEver || !isStopped else { return }
            let preferred: [SimulatedNode] = world.servingNodes.filter { node in
                node.number == number || slot.flatMap { node.process?.replicator.replica($0).leadership } != nil
            }
            guard let node = (preferred.isEmpty ? world.servingNodes : preferred).randomElement(using: &random) else {
                return send(pause: .milliseconds(200), isForEver: isForEver, submit, hear: hear)
            }
            pending[token] = (node.number, hear)
            node.receive { _ in submit(node, token) }
        }
    }

    /// Submits a request within a turn of that node.
    func send(inTurnOf node: SimulatedNode?, _ submit: (SimulatedNode, UInt64) -> Void, hear: @escaping (Outcome?) -> Void) {
        guard let node, node.isUp else { return hear(nil) }
        token += 1
        pending[token] = (node.number, hear)
        submit(node, token)
    }

    /// Sends requests to one node in one turn, each without waiting for the one before.
    func send(pipeline: [(Operation, name: [UInt8])], in slot: Slot, pause: Duration, hear: @escaping ([Outcome?]) -> Void) {
        var (outcomes, missing): ([Outcome?], Int) = (Array(repeating: nil, count: pipeline.count), pipeline.count)
        func note(_ index: Int) -> (Outcome?) -> Void {
            { outcome in
                (outcomes[index], missing) = (outcome, missing - 1)
                if missing == 0 { hear(outcomes) }
            }
        }
        var isSent: Bool = false
        send(pause: pause) { [unowned self] node, first in
            isSent = true
            for (index, (operation, name)) in pipeline.enumerated() {
                if index > 0 { token += 1 }
                let own: UInt64 = index == 0 ? first : token
                pending[own] = (node.number, note(index))
                // Half of those that a server would take from its read buffer come that way.
                if random.chance(permille: 500), node.take(operation, name, in: slot, .quorum, token: own) { continue }
                node.process?.coordinator.submit(operation, key: name, slot: slot, consistency: .quorum, token: own)
            }
        } hear: { _ in
            if !isSent { hear(outcomes) }
        }
    }

    /// Whether a rot excuses the wrong reply to a plain read of these keys, which is then counted as a skipped check. Pages change their
    /// keys by renames and swaps, so any page of the slot may be theirs. A report of damage is never excused: the node should have
    /// repaired its copy.
    func rotExcuses(_ reply: [Substring], to keys: [String], of database: Database, _ slot: Slot, since begin: Instant) -> Bool {
        guard !reply.contains(where: { $0.hasSuffix(OperationFault.damaged.message) }) else { return false }
        let names = keys.map { database.name(of: Array($0.utf8)) }
        let rots = world.checks.rot.overlapping(in: slot, since: begin)
        guard rots.contains(where: { names.contains($0.key) || Space(of: $0.key, in: slot) == .pages }) else { return false }
        world.skip(\.corruptReads)
        return true
    }

    func answered(_ token: UInt64, with outcome: Outcome) { pending.removeValue(forKey: token)?.hear(outcome) }

    func processEnded(_ node: SimulatedNode) {
        for token in pending.filter({ $1.node == node.number }).keys.sorted() { pending.removeValue(forKey: token)?.hear(nil) }
    }
}

extension Outcome {
    /// The non-empty lines of a procedure's replies.
    var replyLines: [Substring] {
        var (reply, lines): (ProcedureReply?, [Substring]) = (procedureReply, [])
        while let bytes = reply?.next(publish: { _ in }) {
            lines += bytes.split { $0 == 0x0D || $0 == 0x0A }.map { Substring(decoding: $0, as: UTF8.self) }
        }
        return lines
    }

    /// True if a procedure was logged, but its first command was refused for lack of room and has changed nothing.
    var lacksRoom: Bool {
        var reply: ProcedureReply? = procedureReply
        return reply?.next { _ in }?.starts(with: "-OOM".utf8) == true
    }
}
