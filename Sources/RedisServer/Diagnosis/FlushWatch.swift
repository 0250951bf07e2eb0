import TorcModel
import TorcRedis

/// Reports each FLUSHDB, FLUSHALL and SWAPDB that a client sends. That happens before the command takes effect, so the reported time
/// is one to which an archive can go back.
enum FlushWatch {
    private static let flushDatabase: Int = place(of: "flushdb")
    private static let flushAll: Int = place(of: "flushall")
    private static let swap: Int = place(of: "swapdb")
    private static let userBytesMax: Int = 256

    private static func place(of name: String) -> Int { CommandTable.find(ArraySlice(name.utf8))?.place ?? -2 }

    static func observe(_ command: RESPCommand, of conversation: RedisConversation) {
        let text: String
        switch conversation.session.lastCommand {
        case flushDatabase where NodeCommand.isFlush(command):
            text = "FLUSHDB of database \(conversation.session.database.number)"
        case flushAll where NodeCommand.isFlush(command): text = "FLUSHALL"
        case swap:
            guard command.count == 3, let one = try? command.database(1), let other = try? command.database(2) else { return }
            text = "SWAPDB \(one.number) \(other.number)"
        default: return
        }
        conversation.clients.ring?.noteFlush(
            text, user: conversation.user.prefix(userBytesMax).text, address: "\(conversation.address)")
    }
}
