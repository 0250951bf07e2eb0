import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedisServer
import TorcRequests

/// `GET /cluster/slow-commands`: the latest entries of all nodes' slow logs.
struct SlowCommands: InsightReport {
    static let question: InsightQuestion = .slowCommands
    static let countMax: Int = 50

    /// The latest first.
    private var entries: [(node: NodeID, command: SlowCommand)] = []

    /// One node's answer. The first row is empty, and shows that the node knows the question. The fields are on the wire: do not
    /// change their order.
    static func rows(of commands: [SlowCommand]) -> [ReplyRow] {
        [ReplyRow()]
            + commands.map { command -> ReplyRow in
                var writer: ByteWriter = ByteWriter()
                for text in [Array(command.client.utf8)] + command.arguments { writer.write(text) }
                let figures: [Int?] = [
                    Int(clamping: command.time.milliseconds), Int(command.microseconds), Int(command.database),
                ]
                return ReplyRow(figures: figures, bytes: writer.bytes)
            }
    }

    init(_ answers: [NodeID: [ReplyRow]]) {
        for (node, rows) in answers { entries += rows.dropFirst().prefix(Self.countMax).compactMap(Self.read).map { (node, $0) } }
        entries.sort { $0.command.time > $1.command.time }
    }

    private static func read(_ row: ReplyRow) -> SlowCommand? {
        var (reader, texts): (ByteReader, [[UInt8]]) = (ByteReader(row.bytes), [])
        while !reader.isAtEnd {
            guard let text = try? reader.readBytes(max: row.bytes.count) else { return nil }
            texts.append(text)
        }
        guard texts.count >= 2 else { return nil }
        return SlowCommand(
            time: Timestamp(milliseconds: UInt64(row.count(0))), microseconds: Int64(row.count(1)),
            database: UInt8(clamping: row.count(2)), arguments: Array(texts.dropFirst()),
            client: String(decoding: texts[0], as: UTF8.self))
    }

    var isSettled: Bool { true }

    func write(to text: inout JSONObject, for visibility: KeyVisibility) {
        let visible: [(node: NodeID, command: SlowCommand)] = entries.filter { _, command in
            visibility.allows(RESPCommand(command.arguments), database: command.database, isComplete: command.hasAllKeys)
        }
        text.addObjects("commands", Array(visible.prefix(Self.countMax))) { entry, object in
            object.add("time_ms", Int(clamping: entry.command.time.milliseconds))
            object.add("duration_us", Int(entry.command.microseconds))
            object.add("node", entry.node.text)
            object.add("client", entry.command.client)
            object.add("database", Int(entry.command.database))
            object.add("arguments", entry.command.arguments.map(Self.escaped))
        }
    }

    /// Escapes `%` and all that is not printable ASCII as in a URL.
    private static func escaped(_ argument: [UInt8]) -> String {
        argument.reduce(into: "") { (text: inout String, byte: UInt8) in
            if (0x20...0x7E).contains(byte), byte != UInt8(ascii: "%") {
                text.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                text += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
    }
}
