import TorcProtocol
import TorcRequests

/// ACL LOG: what a node has denied lately, the latest first. What is denied again within a minute is counted.
package struct DenialLog {
    package enum Context: String { case toplevel, multi, lua }

    private struct Item {
        let denial: Denial
        let context: Context
        let user: [UInt8]
        let client: String
        /// In milliseconds.
        let time: UInt64
        var count = 1
        var id: Int64
        /// Unix milliseconds of the first and the latest denial.
        var created: UInt64
        let updated: UInt64
    }

    private static let repeatMilliseconds: UInt64 = 60_000
    /// Among so many of the latest a repetition is looked for.
    private static let repeatDepth = 10

    package var length = 128
    private var items: [Item] = []
    private var nextID: Int64 = 0
    /// For INFO. As in Redis, nothing resets them.
    package private(set) var counts: [Denial.Reason: UInt64] = [:]

    package init() {}

    /// - Parameters:
    ///   - client: its line of CLIENT LIST.
    ///   - time: monotonic milliseconds.
    ///   - wallTime: Unix milliseconds.
    package mutating func add(
        _ denial: Denial, in context: Context, user: [UInt8], client: String, at time: UInt64, wallTime: UInt64
    ) {
        counts[denial.reason, default: 0] += 1
        var item: Item = Item(
            denial: denial, context: context, user: Array(user.prefix(User.nameBytesMax)), client: client, time: time,
            id: nextID, created: wallTime, updated: wallTime)
        let same = items.prefix(Self.repeatDepth).firstIndex {
            $0.denial == denial && $0.context == context && $0.user == item.user && time <= $0.time + Self.repeatMilliseconds
        }
        if let same {
            let earlier: Item = items.remove(at: same)
            (item.count, item.id, item.created) = (earlier.count + 1, earlier.id, earlier.created)
        } else {
            nextID += 1
        }
        items.insert(item, at: 0)
        items.removeLast(max(0, items.count - length))
    }

    package static func isReset(_ command: RESPCommand) -> Bool { command.count > 2 && command.slice(2).means("reset") }

    /// How many entries ACL LOG asks for.
    package static func count(of command: RESPCommand) throws(RedisFault) -> Int {
        command.count > 2 ? max(0, Int(try command.integer(2))) : 10
    }

    package mutating func removeAll() { items = [] }

    /// The latest entries: each row has the age in milliseconds, and the entry in RESP.
    package func rows(latest count: Int, at time: UInt64, _ version: RESPVersion) -> [ReplyRow] {
        items.prefix(count).map { item in
            let milliseconds: UInt64 = time - min(time, item.time)
            var writer: RESPWriter = RESPWriter(version)
            writer.map(10)
            writer.bulk("count")
            writer.integer(item.count)
            for word in ["reason", item.denial.kind ?? "", "context", item.context.rawValue, "object"] { writer.bulk(word) }
            writer.bulk(item.denial.object)
            writer.bulk("username")
            writer.bulk(item.user)
            writer.bulk("age-seconds")
            let age: String = "\(Double(milliseconds) / 1_000)"
            if version == .three { writer.output.bytes += ",\(age)\r\n".utf8 } else { writer.bulk(age) }
            writer.bulk("client-info")
            writer.bulk(item.client)
            writer.bulk("entry-id")
            writer.integer(item.id)
            writer.bulk("timestamp-created")
            writer.integer(Int64(clamping: item.created))
            writer.bulk("timestamp-last-updated")
            writer.integer(Int64(clamping: item.updated))
            return ReplyRow([Int64(clamping: milliseconds)], bytes: writer.output.whole)
        }
    }
}
