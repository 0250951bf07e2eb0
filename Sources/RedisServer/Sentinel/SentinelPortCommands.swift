import TorcProtocol
import TorcRedis
import TorcRequests
import TorcUV

/// Answers the commands that concern the whole Sentinel port: INFO, ACL and parts of CLIENT.
///
/// Invariant: they neither show nor affect the clients and users of the data port.
final class SentinelPortCommands {
    private unowned let port: SentinelPort
    private let redis: RedisNode
    /// Only the default user, for display. The hash of its password is left blank.
    private var users: UserBook = UserBook(tokenKey: [])
    private var commandCount: UInt64 = 0
    private var pauseEnd: ContinuousClock.Instant?

    init(of port: SentinelPort, _ redis: RedisNode, hasPassword: Bool) {
        self.port = port
        self.redis = redis
        if hasPassword { users.protect(with: PasswordHash(salt: [], hash: []), resets: false) }
    }

    var isPaused: Bool { pauseEnd != nil }
    private var connections: [SentinelConnection] { port.connections.sorted { $0.key < $1.key }.map(\.value) }

    func onTick() {
        guard let end = pauseEnd, end <= .now else { return }
        pauseEnd = nil
        for connection in connections { connection.serve() }
    }

    /// Called for every command, with the result of its session.
    func finish(_ step: SentinelSession.Step, _ command: RESPCommand, for asker: SentinelConnection, _ writer: inout RESPWriter)
        -> SentinelSession.Step
    {
        commandCount += 1
        do throws(RedisFault) {
            switch step {
            case .answered, .closing, .failOver: return step
            case .client: return try answerClient(command, for: asker, &writer)
            case .acl: try answerACL(command, &writer)
            case .info:
                let text: String = InfoSection.asked(by: command, among: sections).map(\.text).joined(separator: "\r\n")
                if text.isEmpty { writer.bulk(text) } else { writer.text(text) }
            }
        } catch {
            writer.refuse(error)
        }
        return .answered
    }

    private var sections: [InfoSection] {
        let (view, redis): (SentinelView, RedisNode) = (port.view(), redis)
        let clients: [(String, String)] = [
            ("connected_clients", "\(port.connections.count)"), ("maxclients", "\(port.clientsMax)"), ("blocked_clients", "0"),
        ]
        let statistics: [(String, String)] = [
            ("total_connections_received", "\(port.admittedCount)"), ("total_commands_processed", "\(commandCount)"),
        ]
        return [
            InfoSection(name: "Server") { redis.serverFields(port: view.port, mode: "sentinel") },
            InfoSection(name: "Clients") { clients }, InfoSection(name: "Stats") { statistics },
            InfoSection(name: "CPU", fields: redis.processorFields), InfoSection(name: "Sentinel") { view.informationFields },
        ]
    }

    private func answerACL(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        switch command.slice(1).text.lowercased() {
        case "whoami": writer.bulk(User.defaultName)
        case "users": users.writeNames(to: &writer)
        case "list": users.writeList(to: &writer)
        case "getuser": users.writeUser(command[2], to: &writer)
        case "cat": try UserBook.writeCategories(command, to: &writer)
        case "dryrun" where command[2] == User.defaultName && command.slice(3).means("sentinel"): writer.ok()
        case "dryrun": try users.writeDryRun(command, in: .zero, to: &writer)
        case "genpass": writer.bulk(try RedisNode.password(bits: command.count > 2 ? command.integer(2) : 256))
        case "log": if DenialLog.isReset(command) { writer.ok() } else { writer.array(0) }
        case "deluser": writer.integer(try users.remove((2..<command.count).map { command[$0] }))
        default:
            throw RedisFault("ERR the Sentinel port has only the default user: set its password with -sentinel-password-file")
        }
    }

    private func answerClient(_ command: RESPCommand, for asker: SentinelConnection, _ writer: inout RESPWriter)
        throws(RedisFault) -> SentinelSession.Step
    {
        let subcommand: String = command.slice(1).text.lowercased()
        if ["list", "kill", "pause"].contains(subcommand) {
            try port.checkMayAdminister(asker.stream.remoteAddress, "CLIENT \(subcommand.uppercased())")
        }
        switch subcommand {
        case "id": writer.integer(asker.session.id)
        case "info": writer.text(asker.line)
        case "list":
            let filter: ClientListFilter = try ClientListFilter(command)
            writer.text(connections.filter { filter.matches(id: $0.session.id, type: $0.type) }.map(\.line).joined())
        case "kill": return try kill(command, for: asker, &writer)
        case "pause":
            let pause: Pause = try Pause(command)
            if pause.scope == .all { pauseEnd = .now + pause.length }
            writer.ok()
        // As in Redis, a pause holds this command too.
        case "unpause": writer.ok()
        case "unblock":
            _ = try command.integer(2)
            writer.integer(0)
        default: throw .unknownSubcommand(command.slice(1), of: "CLIENT")
        }
        return .answered
    }

    private func kill(_ command: RESPCommand, for asker: SentinelConnection, _ writer: inout RESPWriter) throws(RedisFault)
        -> SentinelSession.Step
    {
        let isByAddress: Bool = command.count == 3
        let filter: KillFilter = isByAddress ? KillFilter(address: command.slice(2).text) : try KillFilter(command)
        let victims: [SentinelConnection] = connections.filter {
            filter.matches(
                id: $0.session.id, address: $0.address, localAddress: $0.localAddress, isSelf: $0 === asker, type: $0.type,
                age: $0.seconds(since: $0.since))
        }
        guard !isByAddress || !victims.isEmpty else { throw RedisFault("ERR No such client") }
        for victim in victims where victim !== asker { victim.stream.close() }
        if isByAddress { writer.ok() } else { writer.integer(victims.count) }
        return victims.contains { $0 === asker } ? .closing : .answered
    }
}

extension SentinelConnection {
    fileprivate var type: String { session.isSubscriber ? "pubsub" : "normal" }
    fileprivate var address: String { stream.remoteAddress?.description ?? "" }
    fileprivate var localAddress: String { stream.localAddress?.description ?? "" }

    fileprivate func seconds(since time: UInt64) -> UInt64 { (max(stream.loop.turnTime, time) - time) / 1_000 }

    /// Its line in CLIENT LIST, with all fields of Redis 7.2.
    fileprivate var line: String {
        let client: SentinelClientState = session.client
        let patterns: Int = session.subscriptions.count { $0.kind == .pattern }
        let states: [(isSet: Bool, letter: String)] = [
            (session.isSubscriber, "P"), (client.tracking != nil, "t"), (client.tracking?.scope == .broadcast, "B"),
            (client.isNoEvict, "e"),
        ]
        let flags: String = states.filter(\.isSet).map(\.letter).joined()
        return """
            id=\(session.id) addr=\(address) laddr=\(localAddress) fd=0 name=\(client.name[...].text) \
            age=\(seconds(since: since)) idle=\(seconds(since: lastRead)) flags=\(flags.isEmpty ? "N" : flags) db=0 \
            sub=\(session.subscriptions.count - patterns) psub=\(patterns) ssub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 \
            multi-mem=0 rbs=0 rbp=0 obl=0 oll=0 omem=\(stream.writeQueueBytes) tot-mem=\(stream.writeQueueBytes) events=r \
            cmd=\(session.lastCommand) user=default redir=\(TrackingMode.redirectNumber(of: client.tracking)) \
            resp=\(session.version.rawValue) lib-name=\(client.library[...].text) lib-ver=\(client.libraryVersion[...].text)

            """
    }
}
