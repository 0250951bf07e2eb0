import Glibc
import TorcClient
import TorcFlags

/// The user and TLS: by flags, else by variables, and for a password at last by asking.
///
/// The variables are not named as the flags alone: a node that is started from the same shell would read them as its own settings.
extension ClientOptions {
    package init(_ flags: AccessFlags) throws(TorcError) {
        self.init(user: flags.user ?? Self.variable("USER"), tls: try Self.tls(flags))
        if let (path, source) = Self.passwordFile(flags) {
            password = try PasswordSource.file(path, namedBy: source)
        } else if let text = Self.variable("PASSWORD") {
            password = text
        } else if let user {
            password = try PasswordSource.terminal(for: user)
        }
    }

    /// The file that the password comes from, and what has named it.
    package static func passwordFile(_ flags: AccessFlags) -> (path: String, source: String)? {
        if let path = flags.passwordFile { return (path, "-password-file") }
        guard variable("PASSWORD") == nil else { return nil }
        if let path = variable("CLIENT_PASSWORD_FILE") { return (path, "TORC_CLIENT_PASSWORD_FILE") }
        // That of the node in whose container this runs.
        return flags.user ?? variable("USER") == nil ? variable("PASSWORD_FILE").map { ($0, "TORC_PASSWORD_FILE") } : nil
    }

    private static func tls(_ flags: AccessFlags) throws(TorcError) -> TorcTLS? {
        let tls = TorcTLS(
            caFile: flags.caFile ?? variable("CLIENT_TLS_CA"),
            certificateFile: flags.certificateFile ?? variable("CLIENT_TLS_CERT"),
            keyFile: flags.keyFile ?? (flags.certificateFile == nil ? variable("CLIENT_TLS_KEY") : nil),
            serverName: flags.serverName ?? variable("CLIENT_TLS_NAME"))
        if flags.usesTLS || [tls.caFile, tls.certificateFile, tls.keyFile, tls.serverName].contains(where: { $0 != nil }) {
            return tls
        }
        do throws(InvalidValue) {
            return try ValueKind<Bool>.truth.parse(variable("CLIENT_TLS") ?? "false") ? tls : nil
        } catch {
            throw TorcError(.invalidRequest, "TORC_CLIENT_TLS: \(error.reason)")
        }
    }

    /// An empty one says nothing.
    private static func variable(_ name: String) -> String? {
        getenv("TORC_" + name).flatMap { $0[0] == 0 ? nil : String(cString: $0) }
    }
}
