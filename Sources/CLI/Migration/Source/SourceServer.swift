import Glibc
import TorcClient
import TorcModel
import TorcRDB
import TorcUV

/// The running Redis or Valkey that is imported. It is only read.
final class SourceServer: RedisServer {
    /// A master sends its replicas a PING every 10 s.
    static let patience: Duration = .seconds(30)

    let url: SourceURL
    let loop: Loop
    var name: String { "\(line.address)" }
    private let access: Access
    private let sentinelAccess: Access
    private var line: ServerLine
    private var selected: Int = 0
    /// False before Redis 7.
    private(set) var hasExpireTime: Bool = true
    /// Why its data may be out of date.
    private(set) var warning: String?

    init(_ url: SourceURL, _ options: ImportOptions, on loop: Loop) throws(BackupError) {
        (self.url, self.loop) = (url, loop)
        do throws(TorcError) {
            let given: (server: [ClientOptions], sentinels: Access) = try options.access(to: url)
            (access, sentinelAccess) = (try Access(given.server[given.server.count - 1]), given.sentinels)
        } catch {
            throw .refused(error.message)
        }
        line = try Self.open(Self.address(in: url, sentinelAccess, on: loop), access, on: loop)
        try examine()
    }

    /// Finds the master anew.
    func reconnect() throws(BackupError) {
        line = try Self.open(Self.address(in: url, sentinelAccess, on: loop), access, on: loop)
        selected = 0
        try examine()
    }

    /// Another connection to the same server.
    func openLine() throws(BackupError) -> ServerLine { try Self.open(line.address, access, on: loop) }

    private static func open(_ address: NodeAddress, _ access: Access, on loop: Loop) throws(BackupError) -> ServerLine {
        try ServerLine(to: address, access, patience: patience, speaking: .resp, on: loop)
    }

    private static func address(in url: SourceURL, _ access: Access, on loop: Loop) throws(BackupError) -> NodeAddress {
        guard let master = url.master else { return url.addresses[0] }
        var failures: [String] = []
        for sentinel in url.addresses {
            do throws(BackupError) {
                let line: ServerLine = try ServerLine(to: sentinel, access, patience: .seconds(3), speaking: .resp, on: loop)
                let reply: RedisReply = try line.ask(RedisRequest("SENTINEL GET-MASTER-ADDR-BY-NAME", word(master)))
                if let host = reply.items.first?.text, let port = reply.items.last?.number.flatMap(UInt16.init(exactly:)) {
                    return NodeAddress(host: host, port: port)
                }
                failures.append("\(sentinel): \(reply.errorText ?? "it does not know that name")")
            } catch {
                failures.append(error.message)
            }
        }
        throw .unreachable("no Sentinel names the master \(master) (\(failures.joined(separator: "; ")))")
    }

    private func examine() throws(BackupError) {
        let fields: [String: String] = try ask(RedisRequest("INFO")).infoFields
        guard fields["redis_mode"] ?? fields["server_mode"] != "sentinel" else {
            throw .refused("\(name) is a Sentinel: write redis+sentinel://\(name)/MASTER")
        }
        guard fields["cluster_enabled"] != "1" else {
            throw .refused("\(name) is one shard of a Redis Cluster: import each shard's RDB file with -merge")
        }
        guard fields["torc_version"] == nil else { throw .refused("\(name) is a node of Torc: use BACKUP and RESTORE") }
        guard fields["loading"] != "1" else { throw .unreachable("\(name) is still loading its data") }
        if fields["master_link_status"] == "down" { warning = "\(name) has lost its master, so it may lack the latest writes" }
        hasExpireTime = try exchange([RedisRequest("PEXPIRETIME", [])], in: 0).first?.errorText == nil
    }

    func exchange(_ requests: [RedisRequest], in database: Int) throws(BackupError) -> [RedisReply] {
        if selected != database {
            _ = try checked(line.ask(RedisRequest("SELECT", word(database))))
            selected = database
        }
        line.post(requests)
        let replies: [RedisReply] = try requests.map { _ throws(BackupError) in try line.readReply() }
        if let busy = replies.first(where: \.isPassingError)?.errorText { throw .unreachable("\(name) says: \(busy)") }
        return replies
    }

    /// The databases that have keys, with how many.
    func keyCounts() throws(BackupError) -> [(database: Int, keys: Int)] {
        try ask(RedisRequest("INFO keyspace")).infoFields.compactMap { name, value in
            Int(name.dropFirst(2)).map { ($0, Int(value.dropFirst("keys=".count).prefix(while: \.isNumber)) ?? 0) }
        }.sorted { $0.database < $1.database }
    }

    /// How many bytes its replication stream has had.
    func offset() throws(BackupError) -> Int64 { try offset(in: ask(RedisRequest("INFO replication"), in: selected)) }

    private func offset(in info: RedisReply) throws(BackupError) -> Int64 {
        guard let offset = try checked(info).infoFields["master_repl_offset"].flatMap({ Int64($0) }) else {
            throw .refused("\(name) shows no master_repl_offset in INFO")
        }
        return offset
    }

    /// Reads keys in one transaction.
    /// - Returns: nil for each key that is not there, and the offset of the replication stream at that moment, if it was asked for.
    func read(_ keys: [[UInt8]], in database: Int, withOffset: Bool) throws(BackupError) -> (keys: [RDBKey?], offset: Int64) {
        let reads: [RedisRequest] = keys.flatMap {
            [RedisRequest("DUMP", $0), RedisRequest(hasExpireTime ? "PEXPIRETIME" : "PTTL", $0), RedisRequest("TIME")]
        }
        let last: RedisRequest = RedisRequest(withOffset ? "INFO replication" : "PING")
        let all: [RedisReply] = try exchange([RedisRequest("MULTI")] + reads + [last, RedisRequest("EXEC")], in: database)
        let replies: [RedisReply] = try all.map(checked).last?.items.map(checked) ?? []
        guard replies.count == reads.count + 1 else { throw .refused("\(name) did not run a transaction") }
        let found: [RDBKey?] = try keys.indices.map { index throws(BackupError) in
            let expiry: Int64? = expiry(replies[3 * index + 1], at: replies[3 * index + 2])
            return try DumpedKey(keys[index], dump: replies[3 * index], expiry: expiry)?.decoded(in: database)
        }
        return (found, withOffset ? try offset(in: replies[reads.count]) : 0)
    }

    private func expiry(_ reply: RedisReply, at time: RedisReply) -> Int64? {
        guard !hasExpireTime, let left = reply.number, left >= 0 else { return reply.number }
        return (time.items.first?.number ?? 0) &* 1_000 &+ (time.items.last?.number ?? 0) / 1_000 &+ left
    }
}
