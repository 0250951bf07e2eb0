import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// A command that changes the ring's users.
final class UsersJob: RedisJob {
    private let edit: UserKeeper.Edit
    private let reply: (Int, inout RESPWriter) -> Void

    init(_ edit: @escaping UserKeeper.Edit, reply: @escaping (Int, inout RESPWriter) -> Void) {
        (self.edit, self.reply) = (edit, reply)
    }

    /// ACL SETUSER.
    convenience init(setting name: [UInt8], _ rules: [[UInt8]], reply: @escaping (inout RESPWriter) -> Void) {
        self.init(
            { book throws(RedisFault) in
                try book.set(name, rules, ScryptHasher())
                return 0
            }, reply: { reply(&$1) })
    }

    func begin(_ conversation: RedisConversation) {
        guard let keeper = conversation.clients.access.keeper else { return conversation.fail(Denial(.tooEarly).fault) }
        keeper.change(edit) { [reply] result in
            switch result {
            case .success(let number):
                var writer = RESPWriter(conversation.session.version)
                reply(number, &writer)
                conversation.end { conversation.say(writer.output) }
            case .failure(let fault): conversation.end { conversation.refuse(fault) }
            }
        }
    }
}
