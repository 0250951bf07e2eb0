import Glibc
import TorcClient
import TorcModel

/// The operator's command, running for one node.
struct RestartProcess {
    enum State: Equatable {
        case running
        case succeeded
        /// Says how, such as `exited with 7`.
        case failed(String)
    }

    private(set) var state: State = .running
    private var pid: pid_t = 0

    /// Starts the command. The node's name and address go in variables, so the shell never parses them. Output goes to stderr.
    /// - Parameter readsInput: false for commands that run side by side, which would take each other's input.
    init(_ command: String, for node: TorcStatus.Node, readsInput: Bool) {
        let words: [String] = [
            "env", "NODE_ID=\(node.id)", "NODE_HOST=\(node.host)", "NODE_PORT=\(node.address?.port ?? 0)",
            "/bin/sh", "-c", "exec >&2\(readsInput ? "" : " </dev/null"); \(command)",
        ]
        let arguments: [UnsafeMutablePointer<CChar>?] = words.map { strdup($0) } + [nil]
        defer { for argument in arguments { free(argument) } }
        if posix_spawnp(&pid, "env", nil, nil, arguments, environ) != 0 { state = .failed("could not be run") }
    }

    mutating func waitForExit() { while state == .running { collect(options: 0) } }

    mutating func checkForExit() { if state == .running { collect(options: WNOHANG) } }

    private mutating func collect(options: Int32) {
        var result: Int32 = 0
        switch waitpid(pid, &result, options) {
        case 0: break
        case ..<0: if errno != EINTR { state = .failed("could not be waited for") }
        default: state = result == 0 ? .succeeded : .failed(result & 0x7F == 0 ? "exited with \(result >> 8)" : "was killed")
        }
    }
}
