import TorcModel
import TorcProtocol
import TorcRedis

/// SCAN … TYPE: asks the slots of the keys of a page which of them are of that type.
final class TypeFilterJob: RedisJob {
    /// Keys of one question.
    private static let partMax = 1_000

    private let wanted: [UInt8]
    private var parts: [(slot: Slot, keys: [[UInt8]])] = []
    private var missing = 0
    private let write: ([[UInt8]], inout RESPWriter) -> Void
    private weak var conversation: RedisConversation?

    /// - Parameter keys: at least one; those of a slot together.
    init(_ keys: [[UInt8]], in database: Database, type: String, write: @escaping ([[UInt8]], inout RESPWriter) -> Void) {
        wanted = Array("+\(type)\r\n".utf8)
        self.write = write
        for key in keys {
            let slot = database.slot(of: key)
            if parts.last?.slot != slot || parts.last?.keys.count == Self.partMax { parts.append((slot, [])) }
            parts[parts.count - 1].keys.append(key)
        }
    }

    func begin(_ conversation: RedisConversation) {
        self.conversation = conversation
        missing = parts.count
        for (index, part) in parts.enumerated() {
            let commands = part.keys.map { RESPCommand([Array("type".utf8), $0]) }
            conversation.ask(
                .procedure(Procedure(commands, in: conversation.session.database, .two, isWrite: false)), slot: part.slot,
                tag: index)
        }
    }

    func take(_ outcome: Outcome, of tag: Int) {
        guard let conversation, conversation.job === self else { return }
        guard var reply = outcome.procedureReply else {
            return conversation.finish { $0.refuse(RedisFault(ofProcedure: outcome)) }
        }
        parts[tag].keys = parts[tag].keys.filter { _ in reply.next { _ in } == wanted[...] }
        missing -= 1
        if missing == 0 { conversation.finish { write(parts.flatMap(\.keys), &$0) } }
    }
}
