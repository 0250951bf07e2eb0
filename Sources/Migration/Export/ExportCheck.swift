import TorcBase
import TorcConsole
import TorcProtocol
import TorcRDB
import TorcRingAccess
import TorcSnapshot

/// Finds out whether a running server can take a ring's keys and libraries. It changes nothing.
///
/// A server checks the commands of a transaction when it queues them: that it has them, may write, and allows them to this user. So the
/// probes are queued, and then discarded.
struct ExportCheck {
    private static let probesMax: Int = 1_000
    /// No server keeps a larger hash or set compact, and then an element takes at least so many bytes more.
    private static let hashTable: (countMin: Int, elementBytes: Int) = (1_025, 8)

    private let server: SourceServer
    private let image: RingImage
    private let time: UInt64
    /// A probe for each command that the keys need.
    private var probes: [String: RedisRequest] = [:]
    private var lastDatabase: Int = 0
    private var bytes: Int

    /// Reads all values, and does not use the server.
    /// - Parameter time: keys that have expired by then do not count.
    init(of image: RingImage, at time: UInt64, by commands: KeyCommands, for server: SourceServer) throws(CLIError) {
        (self.server, self.image, self.time, bytes) = (server, image, time, image.liveBytes)
        try image.forEachKey { key throws(CLIError) in
            guard key.isAlive(at: time) else { return }
            let value: RDBValue = try image.value(of: key)
            for command in commands.names(for: value, expires: key.expiry != nil) where probes[command] == nil {
                probes[command] = Self.probe(command, key.name.bytes)
            }
            lastDatabase = key.name.database
            switch value {
            case .string, .list, .stream: break
            case .set(let strings), .hash(let strings), .expiringHash(let strings, _), .sortedSet(let strings, _):
                if strings.count >= Self.hashTable.countMin { bytes += strings.count * Self.hashTable.elementBytes }
            }
        }
    }

    /// - Parameter flush: the command that will empty the server.
    func run(flush: RedisRequest?) throws(CLIError) {
        let select: [RedisRequest] = [RedisRequest("SELECT", word(lastDatabase)), RedisRequest("SELECT 0")]
        if lastDatabase > 0, let text = try server.exchange(select, in: 0).first?.errorText {
            throw refusal(
                text.hasPrefix("ERR")
                    ? "has no database \(lastDatabase): start it with --databases \(lastDatabase + 1)" : "says: \(text)")
        }
        let memory: [String: String] = try server.ask(RedisRequest("INFO memory")).infoFields
        let needed: UInt64 = UInt64(bytes) + UInt64(memory["used_memory_startup"].flatMap { UInt32($0) } ?? 0)
        if let limit = memory["maxmemory"].flatMap({ UInt64($0) }), limit > 0, limit < needed {
            throw refusal("has a maxmemory of \(Amount.bytes(limit)), and needs at least \(Amount.bytes(needed))")
        }
        let empty: [RedisRequest] = [RedisRequest("MULTI"), RedisRequest("DISCARD")]
        guard try server.exchange(empty, in: 0).allSatisfy({ $0.errorText == nil }) else {
            guard flush == nil else { throw refusal("cannot be checked before -flush, since it refuses MULTI or DISCARD") }
            // A user who may only begin a transaction is now in one.
            return try server.reconnect()
        }
        if let probe = probes["HPEXPIREAT"], try error(of: [probe])?.hasPrefix("ERR unknown") == true {
            throw refusal("cannot hold hash fields that expire, which needs Redis 7.4 or Valkey 9")
        }
        try require(probes.values + [flush].compactMap(\.self))
        try checkKeyPatterns()
    }

    /// Only a user who may not write a random key needs a probe for each.
    private func checkKeyPatterns() throws(CLIError) {
        guard let command = probes.keys.min(), try error(of: [Self.probe(command, word(UInt128.random(in: 0 ... .max)))]) != nil
        else { return }
        var batch: [RedisRequest] = []
        try image.forEachKey { key throws(CLIError) in
            if key.isAlive(at: time) { batch.append(Self.probe(command, key.name.bytes)) }
            if batch.count == Self.probesMax { try require(exchange(&batch, with: [])) }
        }
        try require(batch)
    }

    /// Only the number of its arguments, and its key, matter.
    private static func probe(_ command: String, _ key: [UInt8]) -> RedisRequest {
        let count: Int =
            switch command {
            case "DEL": 0
            case "PEXPIREAT", "SET", "XSETID": 1
            default: 4
            }
        return RedisRequest(words: [word(command), key] + Array(repeating: word(1), count: count))
    }

    private func require(_ probes: [RedisRequest]) throws(CLIError) {
        if let text = try error(of: probes) { throw refusal("says: \(text)") }
    }

    /// The first, except for a lack of memory, which a flush ends.
    private func error(of probes: [RedisRequest]) throws(CLIError) -> String? {
        try server.exchange([RedisRequest("MULTI")] + probes + [RedisRequest("DISCARD")], in: 0).compactMap(\.errorText)
            .first { !$0.hasPrefix("OOM") }
    }

    private func refusal(_ reason: String) -> CLIError { .refused("\(server.name) \(reason); nothing was changed") }
}
