import TorcClient
import TorcModel

extension CLIError {
    init(_ error: TorcError) { self.init(message: error.advised, code: Executor.code(of: error)) }

    static func silence(of server: NodeAddress) -> CLIError { .unreachable("\(server) does not answer") }
}
