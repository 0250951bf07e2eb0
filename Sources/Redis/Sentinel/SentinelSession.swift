import TorcModel
import TorcProtocol
import TorcRequests

/// One connection to a node's Sentinel port, without I/O. It has no way to any key, and none to publish.
package struct SentinelSession {
    package enum Step: Equatable {
        /// The reply has been written.
        case answered
        /// The connection is to be closed behind what has been written.
        case closing
        /// The caller moves the lead of this name's slot to another node, and writes the reply.
        case failOver(SentinelName)
        /// The caller answers: the command concerns the whole port.
        case info, client, acl
    }

    package let id: Int64
    package private(set) var version: RESPVersion = .two
    package private(set) var isLoggedIn: Bool
    package internal(set) var subscriptions: [Topic] = []
    package private(set) var client: SentinelClientState = SentinelClientState()
    /// As CLIENT LIST shows it.
    package private(set) var lastCommand: String = "NULL"
    private let hasClient: (Int64) -> Bool
    /// Nil if the port has no password.
    private let isPassword: (([UInt8]) -> Bool)?

    package init(id: Int64, isPassword: (([UInt8]) -> Bool)?, hasClient: @escaping (Int64) -> Bool) {
        self.id = id
        self.hasClient = hasClient
        self.isPassword = isPassword
        isLoggedIn = isPassword == nil
    }

    /// - Parameter view: is asked only by commands that need it.
    package mutating func take(_ command: RESPCommand, view: () -> SentinelView, _ writer: inout RESPWriter) -> Step {
        writer.version = version
        client.muting.pass()
        do throws(RedisFault) {
            guard let kind = SentinelCommand(rawValue: command.nameText) else { throw SentinelCommand.unknown(command) }
            guard kind.argumentCounts.contains(command.count - 1) else { throw .arity(kind.rawValue) }
            if kind != .client { client.tracking?.isCachingSet = false }
            lastCommand = try Self.checkedName(of: command, kind)
            guard isLoggedIn || kind.isForGuests else { throw RedisFault("NOAUTH Authentication required.") }
            guard !isOnlySubscriber || kind.isForSubscribers else {
                throw RedisFault(
                    "ERR Can't execute '\(lastCommand)': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are "
                        + "allowed in this context")
            }
            return try take(kind, command, view, &writer)
        } catch {
            writer.refuse(error)
            return .answered
        }
    }

    /// The name with its subcommand, which must exist and have the right number of arguments.
    private static func checkedName(of command: RESPCommand, _ kind: SentinelCommand) throws(RedisFault) -> String {
        guard kind.hasSubcommands, command.count > 1 else { return kind.rawValue }
        let subcommand: String = command.slice(1).text.lowercased()
        if kind == .sentinel {
            guard SentinelSubcommand(name: subcommand) != nil else { throw .unknownSubcommand(command.slice(1), of: "SENTINEL") }
        } else {
            _ = try CommandTable.find(command)?.checkedPlace(of: command)
        }
        return "\(kind.rawValue)|\(subcommand)"
    }

    private var isOnlySubscriber: Bool { version == .two && !subscriptions.isEmpty }

    private mutating func take(
        _ kind: SentinelCommand, _ command: RESPCommand, _ view: () -> SentinelView, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Step {
        switch kind {
        case .sentinel: return try view().answer(command, &writer)
        case .info: return .info
        case .role:
            writer.array(2)
            writer.bulk("sentinel")
            writer.bulks(view().names.map(\.name))
        case .ping where isOnlySubscriber: writer.bulks([Array("pong".utf8), command.count == 2 ? command[1] : []])
        case .ping: if command.count == 2 { writer.bulk(command.slice(1)) } else { writer.simple("PONG") }
        case .hello:
            // Lettuce asks only the first sentinel that accepts its handshake.
            guard view().outage == nil else { return .closing }
            try hello(command, &writer)
        case .auth:
            guard command.count <= 3 else { throw .syntax }
            try logIn(as: command.count == 3 ? command[1] : nil, with: command[command.count - 1])
            writer.ok()
        case .client where Help.isAsked(command), .acl where Help.isAsked(command):
            writer.simples(Help.text(of: kind.rawValue.uppercased()))
        case .client: return try client.answer(command, hasClient: hasClient, &writer) ? .answered : .client
        case .acl: return .acl
        case .command: try CommandCommand.write(command, among: SentinelCommand.pages, to: &writer)
        case .shutdown: throw RedisFault("ERR this Sentinel is part of a node that holds data: stop the node with SIGTERM")
        case .subscribe, .psubscribe: try subscribe(command, to: kind == .subscribe ? .channel : .pattern, &writer)
        case .unsubscribe, .punsubscribe: unsubscribe(command, from: kind == .unsubscribe ? .channel : .pattern, &writer)
        case .publish: throw RedisFault("ERR only the node publishes on its Sentinel port; publish on the data port")
        case .quit:
            writer.ok()
            return .closing
        }
        return .answered
    }

    private mutating func logIn(as user: [UInt8]?, with password: [UInt8]) throws(RedisFault) {
        guard isPassword != nil || user != nil else { throw .needlessPassword }
        guard user ?? User.defaultName == User.defaultName, isPassword?(password) != false else {
            throw Denial(.wrongPassword).fault
        }
        isLoggedIn = true
    }

    private mutating func hello(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        let call: LoginCall = try LoginCall(hello: command, from: version)
        if let user = call.user { try logIn(as: user, with: call.password) }
        guard isLoggedIn else { throw .helloWithoutLogin }
        (version, client.name) = (call.version ?? version, call.clientName ?? client.name)
        writer.version = version
        writer.map(6)
        for text in ["server", "redis", "version", RedisVersion.text, "proto"] { writer.bulk(text) }
        writer.integer(version.rawValue)
        writer.bulk("id")
        writer.integer(id)
        for text in ["mode", "sentinel", "modules"] { writer.bulk(text) }
        writer.array(0)
    }
}
