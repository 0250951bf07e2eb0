import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Serves one client protocol from a module above this one. `Clients` owns it.
package protocol ProtocolServer: AnyObject {
    var requestCount: UInt64 { get }
    var errorCount: UInt64 { get }
    func makeConversation(place: Int, firstSequence: UInt64) -> any Conversation
    /// The reply to a client that exceeds the connection limit.
    func refusal(_ reason: String) -> [UInt8]
    func measure(_ text: inout MetricsText)
    func close()
}

/// The Redis side, which also runs Redis commands for JSON and HTTP clients.
package protocol CommandServer: ProtocolServer {
    /// - Parameter asReplica: true if the client connected to the read-only port.
    func onAdmitted(_ connection: ClientConnection, asReplica: Bool)
    func submit(_ command: LoneCommand, consistency: Consistency, name: RequestName?, rights: Rights?, token: UInt64)
    /// The connection's line in ACL LOG.
    func description(of connection: ClientConnection) -> String
    /// - Parameter command: an index into `CommandTable.pages`.
    func noteDuration(ofCommand command: Int, nanoseconds: UInt64)
    /// Called before a turn's replies are written, if `Clients.hasRedisWork` is set.
    func willWriteReplies()
    /// Called after them, on the same condition.
    func didWriteReplies()
}
