import TorcCoordination
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// PUBLISH, SPUBLISH, PUBSUB, and the events of keys.
///
/// Cluster clients (`redirects`) query and subscribe at every node. For them PUBSUB and keyspace events cover only this node, or
/// they would see everything several times.
extension RedisNode {
    /// What PUBLISH or SPUBLISH would answer now.
    func subscriberCount(of channel: [UInt8], isSharded: Bool) -> Int {
        let channel = Topic(isSharded ? .shard : .channel, channel)
        var count = channels.router?.subscribers(hearing: channel) ?? 0
        channels.audiences.forEach(hearing: channel) { count += $0.members.count }
        return count
    }

    func publish(_ kind: Topic.Kind, _ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        let channel = try command.topic(kind, at: 1)
        writer.integer(command.slice(2).withUnsafeBytes { channels.publish($0, on: channel) })
    }

    package func publish(_ event: KeyEvent, as classes: KeyEventClasses) {
        guard classes.includes(event.kind) else { return }
        func tell(_ payload: [UInt8], on family: String, _ name: [UInt8]) {
            let channel = Topic(.channel, Array("__\(family)@\(event.database.number)__:".utf8) + name)
            _ = payload.withUnsafeBytes { redirects ? channels.deliver($0, on: channel) : channels.publish($0, on: channel) }
        }
        let name = Array(event.kind.rawValue.utf8)
        if classes.contains(.keyspace) { tell(name, on: "keyspace", event.key) }
        if classes.contains(.keyevent) { tell(event.key, on: "keyevent", name) }
    }

    /// A leader has failed, perhaps with events that it had not published yet.
    package func closeSubscribersOfKeyEvents() {
        channels.closeSubscribers { topic in
            let literal: ArraySlice<UInt8> = topic.name.prefix { topic.kind != .pattern || !"*?[\\".utf8.contains($0) }
            return literal.starts(with: "__key".utf8) || literal.count < topic.name.count && "__key".utf8.starts(with: literal)
        }
    }

    func takePubSub(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        let name = command.slice(1).text.lowercased()
        let kind: Topic.Kind = name.hasPrefix("shard") ? .shard : .channel
        switch (name, command.count) {
        case ("numpat", 2): writer.integer(topics(of: .pattern).count)
        case ("channels", ...3), ("shardchannels", ...3):
            let pattern = command.count == 3 ? Topic(.pattern, command[2]) : nil
            writer.bulks(topics(of: kind).filter { pattern?.matches($0) ?? true }.map(\.name))
        case ("numsub", _), ("shardnumsub", _):
            let others = interestsOfOthers
            writer.array(2 * (command.count - 2))
            for index in 2..<command.count {
                let topic = Topic(kind, command[index])
                writer.bulk(topic.name)
                writer.integer(others.reduce(channels.audiences[topic]?.members.count ?? 0) { $0 + ($1[topic] ?? 0) })
            }
        default: throw .unknownForm(command.slice(1), of: "PUBSUB")
        }
    }

    private var interestsOfOthers: [TopicTable<Int>] { redirects ? [] : channels.router?.interests ?? [] }

    private func topics(of kind: Topic.Kind) -> Set<Topic> {
        var topics = Set(channels.audiences.items(of: kind).map(\.topic))
        for table in interestsOfOthers { topics.formUnion(table.items(of: kind).map(\.topic)) }
        return topics
    }

    /// This node's fields for INFO.
    func channelFields() -> [(String, String)] {
        func count(_ kind: Topic.Kind) -> String { "\(channels.audiences.items(of: kind).count)" }
        return [
            ("pubsub_channels", count(.channel)), ("pubsub_patterns", count(.pattern)), ("pubsubshard_channels", count(.shard)),
            ("pubsub_messages_dropped", "\(channels.router?.dropped ?? 0)"),
            ("pubsub_clients_closed", "\(channels.deliveries.closed)"),
        ]
    }
}

extension RESPCommand {
    /// - Throws: if the name is too long.
    func topic(_ kind: Topic.Kind, at index: Int) throws(RedisFault) -> Topic {
        guard slice(index).count <= Topic.nameBytesMax else {
            throw RedisFault("ERR channel or pattern is over the limit of \(Topic.nameBytesMax) bytes")
        }
        return Topic(kind, self[index])
    }
}
