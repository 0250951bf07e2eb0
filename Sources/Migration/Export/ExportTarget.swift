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
    /// A server with a `timeout` closes an idle connection.
    private static let pingAfter: Duration = .milliseconds(500)

    let server: SourceServer
    let isRedis6: Bool
    private let commands: KeyCommands
    /// The server's count when the copy began.
    private var evictedKeys: String?
    private var usedAt: ContinuousClock.Instant = .now
    private var pipeline: [Write] = []
    private var (database, pipelinedBytes): (Int, Int) = (0, 0)
    private var failedDeltas: Set<KeyName> = []
    private var libraryNames: Set<[UInt8]> = []

    init(_ server: SourceServer) throws(CLIError) {
        self.server = server
        let info: [String: String] = try server.ask(RedisRequest("INFO")).infoFields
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

    /// Checks that the server can take a copy, and only then gives it the libraries and flushes it.
    /// - Parameter libraries: nil leaves the server's as they are.
    func prepare(
        for image: RingImage, at time: UInt64, libraries: [[UInt8]]?, keepsOthers: Bool,
        flush: (request: RedisRequest, database: Int)?
    ) throws(CLIError) {
        guard !isRedis6 || libraries?.isEmpty != false else {
            throw .refused("\(name) cannot hold the ring's functions, which needs Redis 7; nothing was changed")
        }
        let check: ExportCheck = try ExportCheck(of: image, at: time, by: commands, for: server)
        // The connection has been idle for as long as it took to read the ring.
        try server.reconnect()
        try check.run(flush: flush?.request)
        // Libraries can be checked only by loading them, so they come before the flush, unless the server is too full.
        var late: [[UInt8]]?
        do throws(CLIError) { if let libraries { try setLibraries(libraries, keepsOthers: keepsOthers) } } catch {
            guard flush != nil, error.message.split(separator: " ").contains("OOM") else { throw error }
            late = libraries
        }
        if let flush { _ = try server.ask(flush.request, in: flush.database) }
        if let late { try setLibraries(late, keepsOthers: keepsOthers) }
        evictedKeys = try countEvictedKeys()
    }

    private func countEvictedKeys() throws(CLIError) -> String? {
        try server.ask(RedisRequest("INFO stats")).infoFields["evicted_keys"]
    }

    /// Throws if the server has evicted keys since the copy began.
    func checkEvictions() throws(CLIError) {
        guard try countEvictedKeys() != evictedKeys else { return }
        throw .refused("\(name) has evicted keys, so its copy is incomplete: raise its maxmemory, and export again")
    }

    // MARK: Writing

    /// - Parameter keepsOthers: only libraries of an earlier call are removed.
    func setLibraries(_ texts: [[UInt8]], keepsOthers: Bool) throws(CLIError) {
        guard !isRedis6 || !texts.isEmpty else { return }
        guard keepsOthers else {
            // A server that refuses this to the user, or lacks it, has got no library from here.
            guard !texts.isEmpty else { return _ = try server.exchange([RedisRequest("FUNCTION FLUSH")], in: 0) }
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
        if change.oldExpiry != nil {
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

    func keepAlive() throws(CLIError) {
        guard .now - usedAt >= Self.pingAfter else { return }
        _ = try server.exchange([RedisRequest("PING")], in: database)
        usedAt = .now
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
                message: "\(error.message); its copy is incomplete: export again with -flush", code: error.code)
        }
    }
}
