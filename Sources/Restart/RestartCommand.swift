import TorcClient
import TorcConsole
import TorcFlags

/// RESTART: runs the operator's command for each node, either in turn or for all at once.
package struct RestartCommand: Equatable {
    private static let usage: String =
        "usage: RESTART -rolling|-all -exec 'ssh root@$NODE_HOST systemctl restart torc'; HELP RESTART"

    private var isRolling: Bool = false
    private var isAtOnce: Bool = false
    private var command: String?
    private var only: [String] = []
    private var acceptsDowntime: Bool = false
    private var isDryRun: Bool = false
    private var timeout: Duration = .seconds(300)

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> RestartCommand? {
        let flags: FlagSet<RestartCommand> = FlagSet(
            program: "torc RESTART", summary: "restarts the nodes", operands: nil,
            flags: [
                .toggle("rolling", \.isRolling, "one node at a time"),
                .toggle("all", \.isAtOnce, "all nodes at once, which pauses the ring"),
                .value("exec", "COMMAND", \.command, .text, "restarts the node that NODE_ID, NODE_HOST and NODE_PORT name"),
                .value("only", "ID[,ID…]", \.only, .list(of: .text), "the nodes to restart"),
                .toggle("accept-downtime", \.acceptsDowntime, "with -rolling: also if the ring cannot spare a node"),
                .toggle("dry-run", \.isDryRun, "checks the ring and lists the nodes, but runs nothing"),
                .value("timeout", "TIME", \.timeout, .duration, "how long each wait for the ring may take"),
            ])
        guard let (restart, operands) = try flags.read(words, of: "RESTART", into: RestartCommand()) else { return nil }
        guard operands.isEmpty, restart.isRolling != restart.isAtOnce, restart.command != nil || restart.isDryRun else {
            throw UsageError(usage)
        }
        return restart
    }

    package func run(_ ring: any RestartedRing, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        let output: RestartOutput = RestartOutput(printsJSON: printsJSON, printer: printer)
        let surveyor: RingSurveyor = RingSurveyor(ring: ring)
        let checks: RestartChecks = RestartChecks(ring: ring, surveyor: surveyor, only: only, timeout: timeout)
        let plan: RestartPlan = isRolling ? try checks.planRolling(acceptsDowntime: acceptsDowntime) : try checks.planAtOnce()
        plan.warnings.forEach(output.warn)
        guard let command, !isDryRun else {
            for node in plan.nodes { output.event("would restart", of: node.id) }
            return .ok
        }
        if isRolling {
            try RollingRestart(command: command, timeout: timeout, ring: ring, surveyor: surveyor, output: output).run(plan)
        } else {
            var restart: SimultaneousRestart = SimultaneousRestart(plan, surveyor: surveyor, output: output)
            try restart.run(command, timeout: timeout)
        }
        return .ok
    }
}
