import TorcProtocol
import TorcRedis
import TorcRequests
import TorcWire

/// A command that this node has run for its own clients, and whose reply waits for the rows of the other nodes.
struct RingQuery {
    let question: CommandQuestion
    /// True if the other nodes must run it even where nobody waits for their rows.
    let hasEffect: Bool
    /// True if the client has killed its own connection.
    var isClosing: Bool = false
    /// Writes the reply, given the rows of the other nodes.
    let reply: ([ReplyRow], inout RESPWriter) throws(RedisFault) -> Void
}
