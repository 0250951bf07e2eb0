import TorcClient
import TorcModel

/// Why a command has failed.
struct CLIError: Error, Equatable {
    /// One line: what is wrong, and what to do.
    let message: String
    let code: ExitCode
    /// The same may succeed a little later, or with another server.
    var isPassing = false
    /// The user lacks a permission, or the ring's release lacks the feature.
    var isDenied: Bool = false
    /// A backup needs another key, or none.
    var isAboutKey: Bool = false

    static func unreachable(_ message: String) -> CLIError {
        CLIError(message: message, code: .unavailable, isPassing: true)
    }
    static func silence(of server: NodeAddress) -> CLIError { .unreachable("\(server) does not answer") }
    static func denied(_ message: String) -> CLIError { CLIError(message: message, code: .usage, isDenied: true) }
    static func refused(_ message: String) -> CLIError { CLIError(message: message, code: .usage) }
}

extension CLIError {
    init(_ error: TorcError) { self.init(message: error.advised, code: Executor.code(of: error)) }
}
