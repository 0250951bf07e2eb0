import Glibc
import TorcClient
import TorcFlags

/// The user and TLS: by flags, else by variables of their names, and for a password at last by asking.
extension ClientOptions {
    init(_ flags: AccessFlags) throws(TorcError) {
        self.init(user: flags.user ?? Self.variable("USER"), tls: try Self.tls(flags))
        if let file = flags.passwordFile {
            password = try PasswordSource.file(file, namedBy: "-password-file")
        } else if let text = Self.variable("PASSWORD") {
            password = text
        } else if let file = Self.variable("PASSWORD_FILE") {
            password = try PasswordSource.file(file, namedBy: "TORC_PASSWORD_FILE")
        } else if let user {
            password = try PasswordSource.terminal(for: user)
        }
    }

    /// The variables of files do not imply TLS: a node reads the same ones, and `torc` may run in its container.
    private static func tls(_ flags: AccessFlags) throws(TorcError) -> TorcTLS? {
        var isWanted =
            flags.usesTLS || [flags.caFile, flags.certificateFile, flags.keyFile, flags.serverName].contains { $0 != nil }
        if !isWanted, let text = variable("TLS") {
            do throws(InvalidValue) {
                isWanted = try ValueKind<Bool>.truth.parse(text)
            } catch {
                throw TorcError(.invalidRequest, "TORC_TLS: \(error.reason)")
            }
        }
        guard isWanted else { return nil }
        return TorcTLS(
            caFile: flags.caFile ?? variable("TLS_CA"), certificateFile: flags.certificateFile ?? variable("TLS_CERT"),
            keyFile: flags.keyFile ?? (flags.certificateFile == nil ? variable("TLS_KEY") : nil),
            serverName: flags.serverName ?? variable("TLS_NAME"))
    }

    /// An empty one says nothing.
    private static func variable(_ name: String) -> String? {
        getenv("TORC_" + name).flatMap { $0[0] == 0 ? nil : String(cString: $0) }
    }
}
