import TorcConsole
import TorcProtocol
import TorcRDB
import TorcSnapshot

/// The source of an import, or the ring.
package protocol RedisServer: AnyObject {
    /// What messages call it.
    var name: String { get }
    /// How many bytes of values to ask for at once.
    var groupBytesMax: Int64 { get }
    /// Sends a pipeline, and returns one reply for each request.
    func exchange(_ requests: [RedisRequest], in database: Int) throws(CLIError) -> [RedisReply]
}

extension RedisServer {
    /// - Throws: also if the reply is an error.
    package func ask(_ request: RedisRequest, in database: Int = 0) throws(CLIError) -> RedisReply {
        try checked(exchange([request], in: database).first ?? .null)
    }

    package func checked(_ reply: RedisReply) throws(CLIError) -> RedisReply {
        guard let text = reply.errorText else { return reply }
        throw .refused("\(name) says: \(text)")
    }

    /// A key that is there all the time is given at least once.
    package func scan(_ database: Int, matching pattern: [UInt8]? = nil, _ take: ([[UInt8]]) throws(CLIError) -> Void)
        throws(CLIError)
    {
        let options: [[UInt8]] = [word("COUNT"), word(1_000)] + (pattern.map { [word("MATCH"), $0] } ?? [])
        var cursor: [UInt8] = word(0)
        repeat {
            let page: [RedisReply] = try ask(RedisRequest(words: [word("SCAN"), cursor] + options), in: database).items
            guard page.count == 2, let next = page[0].bytes else { throw .refused("\(name) gives no page for SCAN") }
            try take(page[1].items.compactMap(\.bytes))
            cursor = next
        } while cursor != word(0)
    }

    /// The texts of its libraries. A server from before Redis 7 has none.
    package func libraries() throws(CLIError) -> [[UInt8]] {
        let reply: RedisReply = try exchange([RedisRequest("FUNCTION DUMP")], in: 0).first ?? .null
        if reply.errorText?.hasPrefix("ERR unknown command") == true { return [] }
        let payload: [UInt8] = try checked(reply).bytes ?? []
        do throws(RDBError) {
            return try DumpPayload.decode(libraries: payload, bytesMax: DumpedKey.memoryMax)
        } catch {
            throw .refused("the functions of \(name) cannot be read: \(error.words)")
        }
    }

    /// Cuts keys into groups whose values can be held in memory together. If the server tells no sizes, a group has 32 keys.
    package func groups(of keys: [[UInt8]], in database: Int) throws(CLIError) -> [[[UInt8]]] {
        let (bytesMax, countMax): (Int64, Int) = (groupBytesMax, 250)
        var (groups, bytes): ([[[UInt8]]], Int64) = ([], 0)
        for (key, reply) in zip(keys, try exchange(keys.map { RedisRequest("MEMORY USAGE", $0) }, in: database)) {
            let size: Int64 = reply == .null ? 0 : min(reply.number ?? bytesMax / 32, bytesMax)
            if groups.last?.count ?? countMax == countMax || bytes + size > bytesMax {
                groups.append([])
                bytes = 0
            }
            groups[groups.count - 1].append(key)
            bytes += size
        }
        return groups
    }
}
