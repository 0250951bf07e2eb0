import TorcBase
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Publishing and subscribing.
extension RedisConversation {
    /// The most PUBLISH commands that run before the connection checks its time slice.
    private static let publicationsMax = 64
    private static let placeOfPublish = CommandTable.find(ArraySlice("publish".utf8))?.place ?? -1

    private var channels: Channels { redis.channels }

    // MARK: Publishing

    /// A message may refer to the client's earlier writes, so those must have completed.
    var mayPublish: Bool { answers.isEmpty && channels.hasRoom }

    /// Blocks the connection until it may publish, then calls `goOn`.
    func awaitPublishing(_ goOn: @escaping () -> Void) {
        schedule(
            ClosureJob { conversation in
                guard let router = conversation.channels.router else { return conversation.end(goOn) }
                router.whenRoom { conversation.end(goOn) }
            })
    }

    /// The fast path for consecutive PUBLISH commands. It has the same effect as `take`.
    /// - Returns: whether any was taken up.
    func takePublications(from reader: RESPReader) -> Bool {
        guard reader.hasPublication, session.takesPlain, redis.takesPlain, mayPublish,
            session.rights?.mayPublishAnywhere != false
        else { return false }
        let (channels, place) = (channels, Self.placeOfPublish)
        var count = 0
        say { writer in
            reader.takePublications { channel, payload in
                writer.integer(channels.publish(payload, on: channel))
                redis.counters.take(place, isRejected: false)
                count += 1
                return count < Self.publicationsMax && channels.hasRoom
            }
        }
        session.note(place)
        hasSentWork = true
        return true
    }

    /// Holds the replies from here on if the client has published to other nodes since the router had that `sentCount`.
    func awaitDelivery(since sentCount: UInt64?) {
        guard let router = channels.router, router.sentCount != sentCount else { return }
        let replies: PublisherReplies = publisherReplies ?? PublisherReplies()
        publisherReplies = replies
        replies.counts.published += 1
        router.whenDelivered { [connection] in
            replies.counts.delivered += 1
            connection?.onAnswer()
        }
    }

    // MARK: Listening

    /// True if no reply has to be written before a message.
    var isQuiet: Bool { answers.isEmpty && !hasOutput }

    /// Queues a message behind the replies to all earlier commands. CLIENT REPLY does not suppress it.
    func push(_ output: Output) {
        answers.appendAnswer { $0 += output }
    }

    /// Queues the messages published so far ahead of the next reply.
    func catchUp() {
        if let subscriber { channels.deliveries.catchUp(subscriber) }
    }

    /// Returns nil if the connection has closed.
    func beginListening() -> Subscriber? {
        channels.deliveries.clients = clients
        if subscriber == nil { subscriber = clients.connection(at: place).map { Subscriber($0, self) } }
        return subscriber
    }

    func endListening() {
        guard let subscriber else { return }
        for (topic, _) in subscriber.topics.all { channels.unsubscribe(subscriber, from: topic) }
        if session.listening.contains(.monitor) { redis.removeMonitor(subscriber) }
        session.listening = []
        self.subscriber = nil
    }

    func subscribe(_ kind: Topic.Kind, _ command: RESPCommand) throws(RedisFault) {
        var topics: [Topic] = []
        for index in 1..<command.count { topics.append(try command.topic(kind, at: index)) }
        guard topics.reduce(channels.bytes, { $0 + $1.size }) <= Channels.bytesMax else {
            throw RedisFault("ERR the subscriptions at this node would be over their limit of \(Channels.bytesMax) bytes")
        }
        confirm(topics, of: kind, as: command.nameText, channels.subscribe)
    }

    func unsubscribe(_ kind: Topic.Kind, _ command: RESPCommand) {
        let named = (1..<command.count).map { Topic(kind, command[$0]) }
        let topics = named.isEmpty ? subscriber?.topics.items(of: kind).map(\.topic) ?? [] : named
        confirm(topics.isEmpty ? [nil] : topics, of: kind, as: command.nameText, channels.unsubscribe)
    }

    private func confirm(_ topics: [Topic?], of kind: Topic.Kind, as word: String, _ change: (Subscriber, Topic) -> Void) {
        guard let subscriber = beginListening() else { return }
        var writer = RESPWriter(session.version)
        for topic in topics {
            if let topic { change(subscriber, topic) }
            writer.push(3)
            writer.bulk(word)
            writer.bulk(topic?.name)
            writer.integer(subscriber.total(beside: kind))
        }
        if subscriber.topics.isEmpty { session.listening.remove(.subscriber) } else { session.listening.insert(.subscriber) }
        awaitOtherNodes()
        push(writer.output)
    }

    /// Holds back further output until the reachable nodes know of this client's subscriptions. Meanwhile only commands that
    /// change subscriptions are started.
    func awaitOtherNodes(then confirm: @escaping () -> Void = {}) {
        guard let router = channels.router, router.hasPeers else { return confirm() }
        let sequence: UInt64 = answers.append(.question { _ in })
        unconfirmedSubscriptions += 1
        router.whenAcknowledged { [self] in
            confirm()
            unconfirmedSubscriptions -= 1
            answers.answer(sequence) { _, _ in }
            clients.connection(at: place)?.onAnswer()
        }
    }

    var isSubscriptionNext: Bool {
        reader.showWords(behind: 0) { arguments, _ in
            switch CommandTable.find(arguments[0])?.kind {
            case .node(.subscribe)?, .node(.unsubscribe)?: true
            default: false
            }
        }
    }
}
