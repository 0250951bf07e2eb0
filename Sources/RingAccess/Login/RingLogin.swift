import Synchronization
import TorcClient

/// How `torc` logs in to a ring. Each new connection rereads the password file, so a long run outlasts a change of the password.
final class RingLogin: Sendable {
    private let passwordFile: String?
    private let latest: Mutex<(options: ClientOptions, access: Access)>

    init(_ options: ClientOptions, passwordFile: String?) throws(TorcError) {
        self.passwordFile = passwordFile
        latest = Mutex((options, try Access(options)))
    }

    /// While the file cannot be read, the last password counts.
    var access: Access {
        let password: String? = passwordFile.flatMap { try? PasswordSource.file($0, namedBy: "") }
        return latest.withLock { latest in
            guard let password, password != latest.options.password else { return latest.access }
            var options: ClientOptions = latest.options
            options.password = password
            if let access = try? Access(options) { latest = (options, access) }
            return latest.access
        }
    }

    /// The same TLS, without a user or password.
    var anonymous: Access? { try? Access(ClientOptions(tls: latest.withLock { $0.options.tls })) }
}
