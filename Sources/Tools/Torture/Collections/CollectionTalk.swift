import TorcHistory
import TorcProtocol

/// Carries out operations on collections: SELECT where the database changes, then the command.
///
/// A key that relocations carry about is in one of two databases. Its command runs in a script that first looks whether the key is
/// in the selected one; if not, the client tries the other. So the key's history is that of one ordinary key as long as it is always
/// in exactly one database: a key that is doubled has two histories, and one that is lost can never be read again.
struct CollectionTalk: RedisTalk {
    /// The key that marks which of the swapped databases holds the collections.
    static let marker: String = "here"
    private static let absent: String = "ELSEWHERE the key is in the other database"
    private static let attemptsMax: Int = 8

    private static let run: String = """
        if redis.call('EXISTS', KEYS[2]) == 0 then return redis.error_reply('\(absent)') end
        return redis.call(unpack(ARGV))
        """
    /// Only a key that exists can move, so its first operation in database 0 creates it. `KEYS[3]` stays there to record that.
    private static let create: String = """
        if redis.call('SETNX', KEYS[3], 1) == 1 then
            for field = 1, 24 do redis.call('HSET', KEYS[1], field, string.rep('.', 120)) end
        end
        """

    private var selected: Int = 0
    /// Nil before the first operation, and for a key that holds no collection.
    private var operation: CollectionCall?
    /// Counts the replies that sent the client to the other database; it goes on from one operation to the next.
    private var misses: Int = 0
    private var attempts: Int = 0

    mutating func onNewConnection() { selected = 0 }

    mutating func begin(_ call: KeyCall, key: String) -> [UInt8] {
        operation = CollectionKey(key).map { CollectionCall(key: $0, call: call) }
        attempts = 1
        // Both databases get their share of first attempts, or a doubled key would go unnoticed.
        misses += 1
        return operation.map(command) ?? []
    }

    mutating func onReply(_ reply: RedisReply) -> TalkStep {
        guard let operation else { return .wrong(reply.excerpt) }
        let database: Int = database(of: operation.key)
        if selected != database {
            guard reply == .status("OK") else { return TalkStep(unexpected: reply, mayHaveWritten: false) }
            selected = database
        } else if reply == .error(Self.absent) {
            guard attempts < Self.attemptsMax else { return .end(.refused("the key is in neither database")) }
            attempts += 1
            misses += 1
        } else {
            return operation.result(of: reply).map { .end(.result($0)) } ?? TalkStep(unexpected: reply, mayHaveWritten: true)
        }
        return .send(command(operation))
    }

    private func database(of key: CollectionKey) -> Int { key.location.databases[misses % key.location.databases.count] }

    private func command(_ operation: CollectionCall) -> [UInt8] {
        let name: String = operation.key.name
        let database: Int = database(of: operation.key)
        let head: [String] =
            switch operation.key.location {
            case _ where selected != database: ["SELECT", "\(database)"]
            case .db0, .db1: []
            case .swapped: ["EVAL", Self.run, "2", name, Self.marker]
            case .moved: ["EVAL", database == 0 ? Self.create + "\n" + Self.run : Self.run, "3", name, name, "made{\(name)}"]
            }
        var writer = RESPWriter(.two)
        writer.bulks(head.map { Array($0.utf8) } + (selected == database ? operation.arguments : []))
        return writer.output.bytes
    }
}
