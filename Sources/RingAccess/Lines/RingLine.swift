import Glibc
import TorcClient
import TorcConsole
import TorcModel
import TorcUV

/// A connection to some server of a ring: where one fails, to the next, for a while.
package final class RingLine {
    /// So long nothing may succeed.
    private static let troubleMax = Duration.seconds(60)
    private static let pauseMilliseconds: Int32 = 200

    private var servers: [NodeAddress]
    private let login: RingLogin
    private let patience: Duration
    private let language: Language
    private let loop: Loop?
    private var line: ServerLine?
    /// Since when nothing has succeeded.
    private var trouble: ContinuousClock.Instant?
    /// Counts the connections: what was asked on an earlier one is not answered any more.
    package private(set) var number = 0

    /// - Parameter servers: at least one.
    init(
        _ servers: [NodeAddress], _ login: RingLogin, patience: Duration, speaking language: Language = .http,
        on loop: Loop? = nil
    ) {
        (self.language, self.loop) = (language, loop)
        self.login = login
        self.servers = servers
        self.patience = patience
    }

    package func current() throws(CLIError) -> ServerLine {
        if let line { return line }
        let new = try ServerLine(to: servers[0], login.access, patience: patience, speaking: language, on: loop)
        line = new
        number += 1
        return new
    }

    /// Repeats `exchange` on other servers while it fails for a temporary reason.
    package func retrying<Reply>(_ exchange: (ServerLine) throws(CLIError) -> Reply) throws(CLIError) -> Reply {
        while true {
            do throws(CLIError) {
                let reply: Reply = try exchange(current())
                noteSuccess()
                return reply
            } catch {
                try recover(from: error)
            }
        }
    }

    package func settings() throws(CLIError) -> TorcSettings {
        try retrying { server throws(CLIError) in
            try server.ask("GET", "/cluster/settings")
            guard let settings = try server.readAnswer().flatMap(TorcSettings.init(json:)) else {
                throw .unreachable("a server sent what is not the ring's settings")
            }
            return settings
        }
    }

    /// What was asked has been answered.
    package func noteSuccess() { trouble = nil }

    /// Waits a moment and turns to the next server.
    /// - Throws: the error, where it will not pass, or has not for long.
    package func recover(from error: CLIError) throws(CLIError) {
        let now = ContinuousClock.now
        let since = trouble ?? now
        trouble = since
        guard error.isPassing, now - since < Self.troubleMax else { throw error }
        line = nil
        servers.append(servers.removeFirst())
        if let loop { loop.run(atMost: .milliseconds(Self.pauseMilliseconds)) } else { poll(nil, 0, Self.pauseMilliseconds) }
    }
}
