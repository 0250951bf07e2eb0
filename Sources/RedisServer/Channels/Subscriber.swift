import TorcBase
import TorcConnections
import TorcCoordination
import TorcModel

/// A Redis client that is told what it has not asked for: messages, or the commands of others. Its conversation lets go of it
/// when the connection closes.
final class Subscriber {
    let connection: ClientConnection
    let conversation: RedisConversation
    var topics = TopicTable<Audience>()

    // What `Deliveries` has for it in this turn: the mail, then what that audience has gathered.
    var mail = Output()
    var audience: Audience?
    var isDue = false
    /// There was no room for some of it: it is told nothing more, and closed.
    var hasMissed = false

    init(_ connection: ClientConnection, _ conversation: RedisConversation) {
        self.connection = connection
        self.conversation = conversation
    }

    var version: RESPVersion { conversation.session.version }

    func count(of kind: Topic.Kind) -> Int { topics.items(of: kind).count }

    /// As a confirmation says it: channels and patterns count together.
    func total(beside kind: Topic.Kind) -> Int { kind == .shard ? count(of: .shard) : count(of: .channel) + count(of: .pattern) }
}
