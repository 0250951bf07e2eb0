import TorcModel
import TorcProtocol
import TorcRequests

/// Subscriptions to the events of the Sentinel port.
extension SentinelSession {
    /// Sentinel has some forty channels.
    private static let subscriptionsMax: Int = 256
    private static let nameBytesMax: Int = 256

    package var isSubscriber: Bool { !subscriptions.isEmpty }

    /// Writes the event once for each subscription that takes it.
    package func write(_ event: SentinelEvents.Event, to writer: inout RESPWriter) {
        let channel: Topic = Topic(.channel, Array(event.channel.utf8))
        writer.version = version
        Array(event.message.utf8).withUnsafeBytes { message in
            if subscriptions.contains(channel) { writer.message(message, on: channel, matching: nil) }
            for pattern in subscriptions where pattern.kind == .pattern && pattern.matches(channel) {
                writer.message(message, on: channel, matching: pattern.name)
            }
        }
    }

    mutating func subscribe(_ command: RESPCommand, to kind: Topic.Kind, _ writer: inout RESPWriter) throws(RedisFault) {
        let topics: [Topic] = (1..<command.count).map { Topic(kind, command[$0]) }
        guard Set(subscriptions + topics).count <= Self.subscriptionsMax,
            topics.allSatisfy({ $0.name.count <= Self.nameBytesMax })
        else {
            throw RedisFault(
                "ERR a Sentinel connection may have \(Self.subscriptionsMax) subscriptions of \(Self.nameBytesMax) bytes at most")
        }
        for topic in topics {
            if !subscriptions.contains(topic) { subscriptions.append(topic) }
            confirm(command, topic.name, &writer)
        }
    }

    mutating func unsubscribe(_ command: RESPCommand, from kind: Topic.Kind, _ writer: inout RESPWriter) {
        let topics: [Topic] =
            command.count > 1 ? (1..<command.count).map { Topic(kind, command[$0]) } : subscriptions.filter { $0.kind == kind }
        if topics.isEmpty { confirm(command, nil, &writer) }
        for topic in topics {
            subscriptions.removeAll { $0 == topic }
            confirm(command, topic.name, &writer)
        }
    }

    private func confirm(_ command: RESPCommand, _ name: [UInt8]?, _ writer: inout RESPWriter) {
        writer.push(3)
        writer.bulk(command.nameText)
        writer.bulk(name)
        writer.integer(subscriptions.count)
    }
}
