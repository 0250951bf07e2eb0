import TorcModel
import TorcProtocol

/// One connection to a node's Sentinel port, without I/O. It has no way to any key, and none to publish.
package struct SentinelSession {
    package enum Step: Equatable {
        /// The reply has been written.
        case answered
        /// The connection is to be closed behind what has been written.
        case closing
        /// The caller moves the lead of this name's slot to another node, and writes the reply.
        case failOver(SentinelName)
    }

    package let id: Int64
    package private(set) var version: RESPVersion = .two
    package private(set) var isLoggedIn: Bool
    var subscriptions: [Topic] = []
    private var name: [UInt8] = []
    /// Nil if the port has no password.
    private let isPassword: (([UInt8]) -> Bool)?

    package init(id: Int64, isPassword: (([UInt8]) -> Bool)?) {
        self.id = id
        self.isPassword = isPassword
        isLoggedIn = isPassword == nil
    }

    /// - Parameter view: is asked only by commands that need it.
    package mutating func take(_ command: RESPCommand, view: () -> SentinelView, _ writer: inout RESPWriter) -> Step {
        writer.version = version
        do throws(RedisFault) {
            guard let kind = SentinelCommand(rawValue: command.nameText) else { throw SentinelCommand.unknown(command) }
            guard kind.argumentCounts.contains(command.count - 1) else { throw .arity(kind.rawValue) }
            guard isLoggedIn || kind.isForGuests else { throw RedisFault("NOAUTH Authentication required.") }
            guard !isOnlySubscriber || kind.isForSubscribers else {
                let suffix: String =
                    kind == .sentinel || kind == .client ? "|" + command.slice(1).prefix(128).text.lowercased() : ""
                throw RedisFault(
                    "ERR Can't execute '\(kind.rawValue)\(suffix)': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are "
                        + "allowed in this context")
            }
            return try take(kind, command, view, &writer)
        } catch {
            writer.refuse(error)
            return .answered
        }
    }

    private var isOnlySubscriber: Bool { version == .two && !subscriptions.isEmpty }

    private mutating func take(
        _ kind: SentinelCommand, _ command: RESPCommand, _ view: () -> SentinelView, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Step {
        switch kind {
        case .sentinel: return try view().answer(command, &writer)
        case .info:
            let text: String = view().information(for: command)
            if text.isEmpty { writer.bulk(text) } else { writer.text(text) }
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
        case .client: try client(command, &writer)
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
        guard isPassword != nil || user != nil else {
            throw RedisFault(
                "ERR AUTH <password> called without any password configured for the default user. Are you sure your "
                    + "configuration is correct?")
        }
        guard user ?? User.defaultName == User.defaultName, isPassword?(password) != false else {
            throw Denial(.wrongPassword).fault
        }
        isLoggedIn = true
    }

    private mutating func hello(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        let call: LoginCall = try LoginCall(hello: command, from: version)
        if let user = call.user { try logIn(as: user, with: call.password) }
        guard isLoggedIn else { throw .helloWithoutLogin }
        (version, name) = (call.version ?? version, call.clientName ?? name)
        writer.version = version
        writer.map(6)
        for text in ["server", "redis", "version", RedisVersion.text, "proto"] { writer.bulk(text) }
        writer.integer(version.rawValue)
        writer.bulk("id")
        writer.integer(id)
        for text in ["mode", "sentinel", "modules"] { writer.bulk(text) }
        writer.array(0)
    }

    private mutating func client(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        switch (command.slice(1).text.lowercased(), command.count) {
        case ("id", 2): writer.integer(id)
        case ("getname", 2): writer.bulk(name.isEmpty ? nil : name)
        case ("setname", 3):
            name = try RedisSession.checkedName(command[2])
            writer.ok()
        case ("setinfo", 4): writer.ok()
        case (let known, _) where ["id", "getname", "setname", "setinfo"].contains(known): throw .arity("client|\(known)")
        default:
            throw RedisFault(
                "ERR unknown subcommand '", command.slice(1), "'. The Sentinel port has CLIENT ID, GETNAME, SETNAME and SETINFO.")
        }
    }
}
