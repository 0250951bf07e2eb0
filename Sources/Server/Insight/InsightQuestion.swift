import TorcBase
import TorcRequests
import TorcWire

/// What nodes ask each other for the dashboard. It travels as the command `INSIGHT name [payload]`.
enum InsightQuestion: String {
    // The names are on the wire: do not change them.
    /// Carries the sender's `NodeSample`, and needs no answer.
    case sample
    case timeline
    case slowCommands = "slow"
    case hotKeys = "hot"
    case largestKeys = "largest"

    private static let commandName: [UInt8] = Array("insight".utf8)

    init?(_ question: CommandQuestion) {
        let command: RESPCommand = question.command
        guard command.count >= 2, command.slice(0).elementsEqual(Self.commandName) else { return nil }
        self.init(rawValue: String(decoding: command.slice(1), as: UTF8.self))
    }

    func question(carrying rows: [ReplyRow] = []) -> CommandQuestion {
        var writer: ByteWriter = ByteWriter()
        writer.write(rows)
        return CommandQuestion(RESPCommand([Self.commandName, Array(rawValue.utf8), writer.bytes]))
    }

    /// Empty if the payload does not decode.
    static func payload(of question: CommandQuestion) -> [ReplyRow] {
        guard question.command.count >= 3 else { return [] }
        var reader: ByteReader = ByteReader(question.command[2])
        let rows: [ReplyRow]? = try? reader.readArray(elementBytesMin: 8)
        return rows ?? []
    }
}
