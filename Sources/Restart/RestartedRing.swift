import TorcClient
import TorcConsole
import TorcModel

/// What a restart asks the ring. All calls block.
package protocol RestartedRing {
    /// The addresses that lead to the ring, beginning with those that the user named.
    var servers: [NodeAddress] { get }

    /// From any node that answers.
    func status() throws(CLIError) -> TorcStatus
    /// Nil if no node of this ring answers there.
    func status(at address: NodeAddress) -> TorcStatus?
    /// The node's settings as TOML; nil if it does not answer or the user may not read them.
    func configuration(of node: String) -> String?
    /// - Parameter obstacle: what else has to be waited for, or nil. It throws if waiting cannot help.
    func waitUntilSettled(timeout: Duration, _ obstacle: (TorcStatus) throws(CLIError) -> String?) throws(CLIError) -> TorcStatus
}
