import Glibc
import TorcClient
import TorcFlags
import TorcModel
import TorcProtocol

/// RESTART -rolling: runs the operator's command for one node after another.
///
/// Invariant: the command runs only while the ring is settled, and only after the previous node has been seen with a new start time.
struct RestartCommand: Equatable {
    private static let usage: String = "usage: RESTART -rolling -exec 'ssh root@$NODE_HOST systemctl restart torc'; HELP RESTART"

    private var isRolling: Bool = false
    private var command: String?
    private var only: [String] = []
    private var acceptsDowntime: Bool = false
    private var timeout: Duration = .seconds(300)

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> RestartCommand? {
        let flags: FlagSet<RestartCommand> = FlagSet(
            program: "torc RESTART", summary: "restarts the nodes one by one", operands: nil,
            flags: [
                .toggle("rolling", \.isRolling, "one node at a time"),
                .value("exec", "COMMAND", \.command, .text, "restarts the node that NODE_ID, NODE_HOST and NODE_PORT name"),
                .value("only", "ID[,ID…]", \.only, .list(of: .text), "the nodes to restart"),
                .toggle("accept-downtime", \.acceptsDowntime, "also if the ring cannot spare a node"),
                .value("timeout", "TIME", \.timeout, .duration, "how long to wait for the ring after each node"),
            ])
        guard let (restart, operands) = try flags.read(words, of: "RESTART", into: RestartCommand()) else { return nil }
        guard operands.isEmpty, restart.isRolling, restart.command != nil else { throw UsageError(usage) }
        return restart
    }

    func run(_ ring: RingInspector, printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        func tell(_ id: String, _ event: String) {
            let json: JSONValue = .object([("node", .string(id)), ("event", .string(event))])
            if printsJSON { printer.line(json.bytes) } else { printer.line("\(id): \(event)") }
        }
        var status: TorcStatus = try settledStatus(ring)
        var left: [String] = try nodesToRestart(status)
        while let node = status.nodes.first(where: { left.contains($0.id) }) {
            // Installing a package restarts all nodes of its machine.
            let neighbours: [TorcStatus.Node] = status.nodes.filter {
                left.contains($0.id) && Self.host(of: $0) == Self.host(of: node)
            }
            tell(node.id, "restarting")
            do throws(CLIError) {
                try runCommand(for: node)
                status = try ring.waitUntilSettled(timeout: timeout) { Self.obstacle(afterRestarting: node, $0) }
            } catch {
                let rest: String = left.joined(separator: ",")
                throw CLIError(
                    message: "stopped at \(node.id): \(error.message). Go on with -only \(rest)", code: error.code)
            }
            for restarted in neighbours where Self.obstacle(afterRestarting: restarted, status) == nil {
                left.removeAll { $0 == restarted.id }
                tell(restarted.id, "restarted")
            }
        }
        if !printsJSON, let summary = status.summary { printer.line(summary) }
        return .ok
    }

    private func settledStatus(_ ring: RingInspector) throws(CLIError) -> TorcStatus {
        if let absent = try ring.status().nodes.first(where: { $0.holds == nil && !$0.isReader }) {
            throw CLIError(
                message: "\(absent.id) does not answer: start or forget it first; nothing was restarted", code: .keyNotFound)
        }
        return try ring.waitUntilSettled(timeout: timeout) { _ in nil }
    }

    private func nodesToRestart(_ status: TorcStatus) throws(CLIError) -> [String] {
        let running: [String] = status.nodes.filter { $0.holds != nil }.map(\.id)
        if let unknown = only.first(where: { !running.contains($0) }) {
            throw CLIError(message: "the ring has no running node \(unknown); nothing was restarted", code: .usage)
        }
        let replicas: Int = status.ring.first { $0.name == "replicas" }.flatMap { Int($0.value) } ?? 0
        guard acceptsDowntime || min(replicas, status.nodes.count { !$0.isReader }) >= 3 else {
            throw CLIError(
                message: "keys with fewer than three copies are unavailable while a node restarts: add -accept-downtime",
                code: .usage)
        }
        return only.isEmpty ? running : running.filter(only.contains)
    }

    private static func host(of node: TorcStatus.Node) -> String { NodeAddress(node.addr)?.host ?? "" }

    private static func obstacle(afterRestarting old: TorcStatus.Node, _ status: TorcStatus) -> String? {
        guard let node = status.nodes.first(where: { $0.id == old.id }), node.holds != nil else { return "\(old.id) is not back" }
        guard let start = node.figure("started_at_ms") else {
            return "\(old.id) runs an earlier release, which does not tell when it started"
        }
        return start == old.figure("started_at_ms") ? "the command has not restarted \(old.id)" : nil
    }

    /// The node's name and address go in variables, so the shell never parses them. The command's output goes to stderr.
    private func runCommand(for node: TorcStatus.Node) throws(CLIError) {
        let words: [String] = [
            "env", "NODE_ID=\(node.id)", "NODE_HOST=\(Self.host(of: node))", "NODE_PORT=\(NodeAddress(node.addr)?.port ?? 0)",
            "/bin/sh", "-c", "exec >&2; \(command ?? "")",
        ]
        let arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) } + [nil]
        defer { for argument in arguments { free(argument) } }
        var (process, result): (pid_t, Int32) = (0, -1)
        if posix_spawnp(&process, "env", nil, nil, arguments, environ) == 0 {
            while waitpid(process, &result, 0) < 0, errno == EINTR {}
        }
        guard result != 0 else { return }
        let how: String = result < 0 ? "could not be run" : result & 0x7F == 0 ? "exited with \(result >> 8)" : "was killed"
        throw CLIError(message: "the command \(how)", code: .keyNotFound)
    }
}
