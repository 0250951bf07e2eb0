import TorcBase
import TorcConnections
import TorcCoordination
import TorcModel
import TorcRequests

/// A Redis client that receives pushes: pub/sub messages or MONITOR lines. Its conversation releases it when the connection
/// closes.
final class Subscriber {
    let connection: ClientConnection
    let conversation: RedisConversation
    var topics = TopicTable<Audience>()

    // Its pending output in this turn is `mail`, followed by the buffer of `audience`.
    var mail = Output()
    var audience: Audience?
    var isDue = false
    /// True if a message was dropped for lack of memory. The client then gets no more, and is closed.
    var hasMissed = false

    init(_ connection: ClientConnection, _ conversation: RedisConversation) {
        self.connection = connection
        self.conversation = conversation
    }

    var version: RESPVersion { conversation.session.version }

    func count(of kind: Topic.Kind) -> Int { topics.items(of: kind).count }

    /// The count in a subscription's confirmation, which adds up channels and patterns.
    func total(beside kind: Topic.Kind) -> Int { kind == .shard ? count(of: .shard) : count(of: .channel) + count(of: .pattern) }
}
