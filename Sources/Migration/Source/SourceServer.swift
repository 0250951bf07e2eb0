import Glibc
import TorcClient
import TorcConsole
import TorcModel
import TorcProtocol
import TorcRDB
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// The running Redis or Valkey that is imported. It is only read.
final class SourceServer: RedisServer {
    /// A master sends its replicas a PING every 10 s.
    static let patience: Duration = .seconds(30)

    let url: SourceURL
    let loop: Loop
    let sentinels: SourceSentinels?
    /// Replies count towards its `maxmemory`, so large ones would evict keys.
    let groupBytesMax: Int64 = 1 << 20
    var address: NodeAddress { line.address }
    var name: String { "\(address)" }
    private let access: Access
    private var line: ServerLine
    private var selected: Int = 0
    /// False before Redis 7.
    private(set) var hasExpireTime: Bool = true
    /// Why its data may be out of date.
    private(set) var warning: String?

    init(_ url: SourceURL, _ options: ImportOptions, on loop: Loop) throws(CLIError) {
        (self.url, self.loop) = (url, loop)
        let given: (server: [ClientOptions], sentinels: Access)
        do throws(TorcError) { given = try options.access(to: url) } catch { throw .refused(error.message) }
        sentinels = url.master.map { SourceSentinels(url.addresses, masterName: $0, given.sentinels, on: loop) }
        let master: NodeAddress? = try sentinels?.findMaster().master
        (line, access) = try Self.logIn(at: master ?? url.addresses[0], trying: given.server, on: loop)
        try examine()
    }

    /// Finds the master anew.
    func reconnect() throws(CLIError) {
        let master: NodeAddress? = try sentinels?.findMaster().master
        line = try Self.open(master ?? address, access, on: loop)
        selected = 0
        try examine()
    }

    /// Another connection to the same server.
    func openLine() throws(CLIError) -> ServerLine { try Self.open(address, access, on: loop) }

    private static func open(_ address: NodeAddress, _ access: Access, on loop: Loop) throws(CLIError) -> ServerLine {
        try ServerLine(to: address, access, patience: patience, speaking: .resp, on: loop)
    }

    /// The error never names the user, since what a URL has in its place may be a password.
    private static func logIn(at address: NodeAddress, trying logins: [ClientOptions], on loop: Loop) throws(CLIError)
        -> (ServerLine, Access)
    {
        func access(_ login: ClientOptions) throws(CLIError) -> Access {
            do throws(TorcError) { return try Access(login) } catch { throw .refused(error.message) }
        }
        let line: ServerLine = try open(address, access(ClientOptions(tls: logins.first?.tls)), on: loop)
        var logins: [ClientOptions] = logins
        // A default user without a password accepts any, which would hide a login by name.
        if logins.count > 1, try line.ask(RedisRequest("PING")).errorText?.hasPrefix("NOAUTH") != true { logins.reverse() }
        for candidate in try logins.map(access) {
            guard let request = candidate.login(in: .resp) else { return (line, candidate) }
            try line.send(request)
            guard let refusal = try line.readReply().errorText else { return (line, candidate) }
            // Redis quotes the arguments of a command that it does not know.
            guard refusal.hasPrefix("WRONGPASS") else { throw .unreachable("\(address) says: \(refusal.prefix { $0 != "," })") }
        }
        throw .unreachable("\(address): wrong user or password; write redis://user:password@host, or use -source-password-file")
    }

    private func examine() throws(CLIError) {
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
        // From Redis 7.2 on this keeps the import's reads from changing which keys are evicted.
        _ = try exchange([RedisRequest("CLIENT NO-TOUCH ON")], in: 0)
    }

    func exchange(_ requests: [RedisRequest], in database: Int) throws(CLIError) -> [RedisReply] {
        if selected != database {
            _ = try checked(line.ask(RedisRequest("SELECT", word(database))))
            selected = database
        }
        line.post(requests)
        let replies: [RedisReply] = try requests.map { _ throws(CLIError) in try line.readReply() }
        if let busy = replies.first(where: \.isPassingError)?.errorText { throw .unreachable("\(name) says: \(busy)") }
        return replies
    }

    /// The databases that have keys, with how many.
    func keyCounts() throws(CLIError) -> [(database: Int, keys: Int)] {
        try ask(RedisRequest("INFO keyspace")).infoFields.compactMap { name, value in
            Int(name.dropFirst(2)).map { ($0, Int(value.dropFirst("keys=".count).prefix(while: \.isNumber)) ?? 0) }
        }.sorted { $0.database < $1.database }
    }

    func status() throws(CLIError) -> SourceStatus {
        try Self.status(in: ask(RedisRequest("INFO"), in: selected), of: address)
    }

    /// Asks its master or one of the replicas, with the same login.
    func status(ofPeer peer: NodeAddress) throws(CLIError) -> SourceStatus {
        let line: ServerLine = try ServerLine(to: peer, access, patience: .seconds(3), speaking: .resp, on: loop)
        return try Self.status(in: line.ask(RedisRequest("INFO")), of: peer)
    }

    private static func status(in info: RedisReply, of server: NodeAddress) throws(CLIError) -> SourceStatus {
        guard let status = SourceStatus(info.infoFields) else {
            throw .refused("\(server) \(info.errorText.map { "says: \($0)" } ?? "shows no replication ID and offset in INFO")")
        }
        return status
    }

    /// It uses no MULTI, in which a Redis above its `maxmemory` refuses even reads.
    /// - Returns: nil for each key that is not there.
    func read(_ keys: [[UInt8]], in database: Int) throws(CLIError) -> [RDBKey?] {
        try decode(exchange(reads(of: keys), in: database), as: keys, in: database)
    }

    /// As `read`. Redis runs a short pipeline without other commands in between, so both offsets are mostly the same.
    func readWithStatus(_ keys: [[UInt8]], in database: Int) throws(CLIError)
        -> (keys: [RDBKey?], before: SourceStatus, after: SourceStatus)
    {
        let info: RedisRequest = RedisRequest("INFO replication")
        var replies: [RedisReply] = try exchange([info] + reads(of: keys) + [info], in: database)
        let before: SourceStatus = try Self.status(in: replies.removeFirst(), of: address)
        let after: SourceStatus = try Self.status(in: replies.removeLast(), of: address)
        return (try decode(replies, as: keys, in: database), before, after)
    }

    private func reads(of keys: [[UInt8]]) -> [RedisRequest] {
        keys.flatMap {
            [RedisRequest("DUMP", $0), RedisRequest(hasExpireTime ? "PEXPIRETIME" : "PTTL", $0), RedisRequest("TIME")]
        }
    }

    private func decode(_ replies: [RedisReply], as keys: [[UInt8]], in database: Int) throws(CLIError) -> [RDBKey?] {
        for reply in replies { _ = try checked(reply) }
        return try keys.indices.map { index throws(CLIError) in
            let expiry: Int64? = expiry(replies[3 * index + 1], at: replies[3 * index + 2])
            return try DumpedKey(keys[index], dump: replies[3 * index], expiry: expiry)?.decoded(in: database)
        }
    }

    private func expiry(_ reply: RedisReply, at time: RedisReply) -> Int64? {
        guard !hasExpireTime, let left = reply.number, left >= 0 else { return reply.number }
        return (time.items.first?.number ?? 0) &* 1_000 &+ (time.items.last?.number ?? 0) / 1_000 &+ left
    }
}
