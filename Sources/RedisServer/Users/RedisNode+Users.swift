import TorcBase
import TorcConnections
import TorcCrypto
import TorcProtocol
import TorcRedis
import TorcRequests

/// ACL.
extension RedisNode {
    private static let passwordBitsMax: Int64 = 4_096

    func takeACL(_ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter) throws(RedisFault)
        -> Taken
    {
        let access: Access = conversation.clients.access
        switch (command.slice(1).text.lowercased(), command.count) {
        case ("setuser", 3...): return .job(UsersJob(setting: command[2], (3..<command.count).map { command[$0] }) { $0.ok() })
        case ("deluser", 3...):
            let names = (2..<command.count).map { command[$0] }
            return .job(UsersJob({ book throws(RedisFault) in try book.remove(names) }, reply: { $1.integer($0) }))
        case ("getuser", 3): access.book.writeUser(command[2], to: &writer)
        case ("list", 2): access.book.writeList(to: &writer)
        case ("users", 2): access.book.writeNames(to: &writer)
        case ("dryrun", 4...): try access.book.writeDryRun(command, in: conversation.session.database, to: &writer)
        case ("whoami", 2): writer.bulk(conversation.user)
        case ("cat", 2...3): try UserBook.writeCategories(command, to: &writer)
        case ("genpass", 2...3): writer.bulk(try Self.password(bits: command.count == 3 ? command.integer(2) : 256))
        case ("save", 2): writer.ok()
        case ("load", 2): throw RedisFault("ERR Torc keeps its users in the ring and reads no ACL file: use ACL SETUSER")
        default: throw .unknownForm(command.slice(1), of: "ACL")
        }
        return .answered
    }

    static func password(bits: Int64) throws(RedisFault) -> [UInt8] {
        guard (1...passwordBitsMax).contains(bits) else {
            throw RedisFault(
                "ERR ACL GENPASS argument must be the number of bits for the output password, "
                    + "a positive number up to \(passwordBitsMax)")
        }
        return Array(Hex.encode(Crypto.randomBytes(Int(bits + 7) / 8)).prefix(Int(bits + 3) / 4))
    }
}
