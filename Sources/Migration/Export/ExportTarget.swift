import TorcBase
import TorcConsole
import TorcProtocol
import TorcRDB
import TorcSnapshot

/// The running Redis or Valkey that an export writes to. It pipelines the writes, and checks every reply.
final class ExportTarget {
    private struct Write {
        let request: RedisRequest
        /// Set if a failure is repaired by sending this key whole.
        let repairable: KeyName?
        let refused: RedisReply?
    }

    private static let pipelineBytes: Int = 4 << 20

    let server: SourceServer
    let isRedis6: Bool
    private let commands: KeyCommands
    private let info: [String: String]
    private var pipeline: [Write] = []
    private var (database, pipelinedBytes): (Int, Int) = (0, 0)
    private var failedDeltas: Set<KeyName> = []
    private var libraryNames: Set<[UInt8]> = []

    init(_ server: SourceServer) throws(CLIError) {
        (self.server, info) = (server, try server.ask(RedisRequest("INFO")).infoFields)
        let version: [Int] = (info["redis_version"] ?? "").split(separator: ".").compactMap { Int($0) }
        guard version.isEmpty || !version.lexicographicallyPrecedes([6, 2]) else {
            throw .refused(
                "\(server.name) is Redis \(info["redis_version"] ?? ""): an export needs 6.2 or later; nothing was changed")
        }
        isRedis6 = version.first == 6
        commands = KeyCommands(for: isRedis6 ? .redis6 : .redis)
    }

    var name: String { server.name }

    // MARK: Checking

    /// Throws if the server could not take these keys and libraries. It changes nothing.
    func check(_ image: RingImage, libraries: [[UInt8]], flush: RedisRequest?) throws(CLIError) {
        func refuse(_ reason: String) -> CLIError { .refused("\(name) \(reason); nothing was changed") }
        if let last = image.databases.last, (try? server.exchange([], in: last)) == nil {
            throw refuse("has no database \(last): start it with --databases \(last + 1)")
        }
        if let limit = info["maxmemory"].flatMap({ UInt64($0) }), limit > 0, limit < image.liveBytes {
            throw refuse("has a maxmemory of \(Amount.bytes(limit)), and the keys take \(Amount.bytes(UInt64(image.liveBytes)))")
        }
        var needed: [String: RedisRequest] = [:]
        try image.forEachKey { key throws(CLIError) in
            let value: RDBValue = try image.value(of: key)
            for command in commands.names(for: value, expires: key.expiry != nil) where needed[command] == nil {
                needed[command] = Self.probe(command, key.name.bytes)
            }
        }
        if image.hasFieldExpiries, try refusal(of: [Self.probe("HPEXPIREAT", [])])?.hasPrefix("ERR unknown") == true {
            throw refuse("cannot hold hash fields that expire, which needs Redis 7.4 or Valkey 9")
        }
        if isRedis6, !libraries.isEmpty { throw refuse("cannot hold the ring's functions, which needs Redis 7") }
        if let text = try refusal(of: needed.values + [flush].compactMap { $0 }) { throw refuse("says: \(text)") }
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

    /// A server checks the commands of a transaction when it queues them: that it has them, may write, and allows them to this user.
    /// - Returns: the first refusal, except for a lack of memory, which a flush ends.
    private func refusal(of probes: [RedisRequest]) throws(CLIError) -> String? {
        guard try server.exchange([RedisRequest("MULTI"), RedisRequest("DISCARD")], in: 0).allSatisfy({ $0.errorText == nil })
        else {
            // A user who may only begin a transaction is now in one.
            try server.reconnect()
            return nil
        }
        return try server.exchange([RedisRequest("MULTI")] + probes + [RedisRequest("DISCARD")], in: 0).compactMap(\.errorText)
            .first { !$0.hasPrefix("OOM") }
    }

    /// Throws if the server has evicted keys since the export began.
    func checkEvictions() throws(CLIError) {
        guard try server.ask(RedisRequest("INFO stats")).infoFields["evicted_keys"] != info["evicted_keys"] else { return }
        throw .refused("\(name) has evicted keys, so its copy is incomplete: raise its maxmemory, and export again")
    }

    // MARK: Writing

    /// - Parameter keepsOthers: only libraries of an earlier call are removed.
    func setLibraries(_ texts: [[UInt8]], keepsOthers: Bool) throws(CLIError) {
        guard !isRedis6 || !texts.isEmpty else { return }
        guard keepsOthers else {
            return _ = try server.ask(RedisRequest("FUNCTION RESTORE", DumpPayload.encode(libraries: texts), word("FLUSH")))
        }
        let names: [[UInt8]] = try texts.map { text throws(CLIError) in
            try server.ask(RedisRequest("FUNCTION LOAD REPLACE", text)).bytes ?? []
        }
        for name in exchange(&libraryNames, with: Set(names)).subtracting(names) {
            _ = try server.ask(RedisRequest("FUNCTION DELETE", name))
        }
    }

    func send(_ key: RingImage.Key, of image: RingImage) throws(CLIError) {
        try commands.forEach(key.name.bytes, image.value(of: key), expiry: key.expiry) { request throws(CLIError) in
            try send(request, in: key.name.database)
        }
    }

    /// The key has no TTL while its delta is applied. If it has expired here already, PERSIST says so.
    func send(_ delta: [RedisRequest], of change: RingImage.Change) throws(CLIError) {
        let key: KeyName = change.name
        if change.hadExpiry {
            try add(Write(request: RedisRequest("PERSIST", key.bytes), repairable: key, refused: .integer(0)), key.database)
        }
        let expiry: [RedisRequest] = change.key?.expiry.map { [RedisRequest("PEXPIREAT", key.bytes, word($0))] } ?? []
        for request in delta + expiry { try add(Write(request: request, repairable: key, refused: nil), key.database) }
    }

    func send(_ request: RedisRequest, in database: Int) throws(CLIError) {
        try add(Write(request: request, repairable: nil, refused: nil), database)
    }

    private func add(_ write: Write, _ database: Int) throws(CLIError) {
        if database != self.database || pipelinedBytes >= Self.pipelineBytes { try drain() }
        pipeline.append(write)
        (self.database, pipelinedBytes) = (database, pipelinedBytes + write.request.bytes.count)
    }

    /// Returns when the server has all that was sent.
    func finish(with image: RingImage) throws(CLIError) {
        try drain()
        for name in exchange(&failedDeltas, with: []) { if let key = try image.key(name) { try send(key, of: image) } }
        try drain()
    }

    private func drain() throws(CLIError) {
        let writes: [Write] = exchange(&pipeline, with: [])
        guard exchange(&pipelinedBytes, with: 0) > 0 else { return }
        do throws(CLIError) {
            for (write, reply) in zip(writes, try server.exchange(writes.map(\.request), in: database)) {
                guard let key = write.repairable else {
                    _ = try server.checked(reply)
                    continue
                }
                if reply.errorText != nil || reply == write.refused { failedDeltas.insert(key) }
            }
        } catch {
            throw CLIError(
                message: "\(error.message); its copy is incomplete: export again with -flush or -merge", code: error.code)
        }
    }
}
