import TorcBase
import TorcModel
import TorcProtocol
import TorcRequests

/// The commands of the connection itself.
extension RedisSession {
    mutating func take(
        _ kind: SessionCommand, _ command: RESPCommand, at now: Timestamp, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Step {
        switch kind {
        case .ping: try ping(command, &writer)
        case .echo: writer.bulk(command.slice(1))
        case .hello: return try hello(command, &writer)
        case .auth:
            guard command.count <= 3 else { throw .syntax }
            return .logIn(LoginCall(user: command.count == 3 ? command[1] : nil, password: command[command.count - 1]))
        case .quit:
            writer.ok()
            return .closing
        case .reset:
            reset(&writer)
            return .reset
        case .select:
            try select(layout.resolve(command.database(1)))
            writer.ok()
        case .time: writer.time(now)
        case .command: try CommandCommand.write(command, to: &writer)
        case .multi: takeMulti(&writer)
        case .discard: takeDiscard(&writer)
        case .exec: return try takeExec(&writer)
        case .watch:
            guard queue == nil else {
                writer.error("ERR WATCH inside MULTI is not allowed")
                return .answered
            }
            guard watched.count + command.count - 1 <= Limits.batchWritesMax else {
                throw RedisFault("ERR a transaction may name \(Limits.batchWritesMax) keys at most")
            }
            return .watch(try command.keys(from: 1))
        case .unwatch:
            watched = []
            writer.ok()
        case .readOnly, .readWrite:
            isReadOnly = kind == .readOnly
            writer.ok()
        case .asking: writer.ok()
        case .wait where isOfReplica: throw RedisFault("ERR WAIT cannot be used with replica instances.")
        case .wait: return try RedisSession.wait(command)
        }
        return .answered
    }

    private func ping(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        switch command.count {
        case 1...2 where isOnlySubscriber: writer.bulks([Array("pong".utf8), command.count == 2 ? command[1] : []])
        case 1: writer.simple("PONG")
        case 2: writer.bulk(command.slice(1))
        default: throw .arity("ping")
        }
    }

    mutating func select(_ database: Database) throws(RedisFault) {
        try checkSelection(of: database)
        self.database = database
    }

    private mutating func reset(_ writer: inout RESPWriter) {
        endTransaction()
        muting = .none
        database = layout.zero
        version = .two
        name = []
        (isNoEvict, isNoTouch) = (false, false)
        (consistency, pipelineOrder) = (.quorum, nil)
        isReadOnly = false
        tracking = nil
        writer = RESPWriter(.two, output: writer.output)
        writer.simple("RESET")
    }

    private mutating func hello(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> Step {
        let call: LoginCall = try LoginCall(hello: command, from: version)
        guard call.user == nil else { return .logIn(call) }
        guard rights?.isOfGuest != true else { throw .helloWithoutLogin }
        welcome(call, &writer)
        return .answered
    }

    package mutating func welcome(_ call: LoginCall, _ writer: inout RESPWriter) {
        guard let chosen = call.version else { return writer.ok() }
        version = chosen
        if let newName = call.clientName { name = newName }
        writer = RESPWriter(chosen, output: writer.output)
        greet(&writer)
    }

    private func greet(_ writer: inout RESPWriter) {
        writer.map(7)
        writer.bulk("server")
        // What speaks to it as to a Redis, of that version.
        writer.bulk("redis")
        writer.bulk("version")
        writer.bulk(RedisVersion.text)
        writer.bulk("proto")
        writer.integer(version.rawValue)
        writer.bulk("id")
        writer.integer(id)
        writer.bulk("mode")
        writer.bulk(isOfCluster ? "cluster" : "standalone")
        writer.bulk("role")
        writer.bulk(isOfReplica ? "replica" : "master")
        writer.bulk("modules")
        writer.array(0)
    }

    package static func checkedName(_ name: [UInt8]) throws(RedisFault) -> [UInt8] {
        guard name.allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw RedisFault("ERR Client names cannot contain spaces, newlines or special characters.")
        }
        return name
    }

    package static func wait(_ command: RESPCommand) throws(RedisFault) -> Step {
        .wait(replicas: try command.integer(1), patience: try patience(command.slice(2)))
    }

    /// Parses the timeout of WAIT or WAITAOF. Nil if there is none.
    static func patience(_ argument: ArraySlice<UInt8>) throws(RedisFault) -> Duration? {
        guard let timeout = argument.integer else {
            throw RedisFault("ERR timeout is not an integer or out of range")
        }
        try RedisFault.check(timeoutMilliseconds: timeout)
        return timeout == 0 ? nil : .milliseconds(timeout)
    }
}
