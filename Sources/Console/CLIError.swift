/// Why a command has failed.
package struct CLIError: Error, Equatable {
    /// One line: what is wrong, and what to do.
    package let message: String
    package let code: ExitCode
    /// The same may succeed a little later, or with another server.
    package var isPassing: Bool
    /// The user lacks a permission.
    package var isDenied: Bool
    /// A backup needs another key, or none.
    package var isAboutKey: Bool

    package init(message: String, code: ExitCode, isPassing: Bool = false, isDenied: Bool = false, isAboutKey: Bool = false) {
        (self.message, self.code) = (message, code)
        (self.isPassing, self.isDenied, self.isAboutKey) = (isPassing, isDenied, isAboutKey)
    }

    package static func unreachable(_ message: String) -> CLIError {
        CLIError(message: message, code: .unavailable, isPassing: true)
    }
    package static func denied(_ message: String) -> CLIError { CLIError(message: message, code: .usage, isDenied: true) }
    package static func refused(_ message: String) -> CLIError { CLIError(message: message, code: .usage) }
}
