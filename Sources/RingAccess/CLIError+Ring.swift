import TorcClient
import TorcConsole
import TorcModel

extension CLIError {
    package init(_ error: TorcError) { self.init(message: error.advised, code: ExitCode(error)) }

    package static func silence(of server: NodeAddress) -> CLIError { .unreachable("\(server) does not answer") }
}

extension ExitCode {
    package init(_ error: TorcError) {
        switch error.code {
        case .invalidRequest, .refused: self = .usage
        case .busy, .unavailable, .outcomeUnknown, .closed: self = .unavailable
        }
    }
}
