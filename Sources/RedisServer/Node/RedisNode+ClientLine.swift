import TorcBase
import TorcConnections
import TorcModel
import TorcRedis
import TorcRequests

/// A connection's line in CLIENT LIST and CLIENT INFO. It has all fields of Redis 7.2 in their order, since libraries rely on
/// them, and then Torc's own. Fields that do not apply have Redis's empty value.
extension RedisNode {
    /// - Parameter command: the running command, if this is the caller's own connection.
    func description(of conversation: RedisConversation, doing command: RESPCommand?) -> String {
        (identity(of: conversation, conversation.session) + buffers(of: conversation, command)
            + manners(of: conversation, conversation.session))
            .map { "\($0)=\($1)" }.joined(separator: " ")
    }

    /// The line for ACL LOG, for any protocol. Libraries parse its numeric fields, so those must always be present.
    package func description(of connection: ClientConnection) -> String {
        if let conversation = connection.conversation as? RedisConversation {
            // A client can choose names of any length, so they are truncated.
            let fields =
                identity(of: conversation, conversation.session) + buffers(of: conversation, nil)
                + manners(of: conversation, conversation.session)
            return fields.map { "\($0)=\(String(decoding: $1.utf8.prefix(User.nameBytesMax), as: UTF8.self))" }.joined(
                separator: " ")
        }
        return """
            id=0 addr=\(connection.remoteAddress?.description ?? "") laddr=\(connection.localAddress?.description ?? "") \
            fd=\(connection.place) name= age=0 idle=0 flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 \
            multi-mem=0 obl=0 oll=0 omem=0 tot-mem=0 cmd=\(connection.conversation.speaks) \
            user=\(VisibleText.line(connection.user[...].text))
            """
    }

    private func identity(of conversation: RedisConversation, _ session: borrowing RedisSession) -> [(String, String)] {
        let connection = clients.connection(at: conversation.place)
        let turn = conversation.clients.loop.turnTime
        func count(_ kind: Topic.Kind) -> String { "\(conversation.subscriber?.count(of: kind) ?? 0)" }
        return [
            ("id", "\(session.id)"), ("addr", connection?.remoteAddress?.description ?? ""),
            ("laddr", connection?.localAddress?.description ?? ""), ("fd", "\(conversation.place)"),
            ("name", String(decoding: session.name, as: UTF8.self)),
            ("age", "\(conversation.ageSeconds)"),
            ("idle", "\((turn - min(turn, connection?.lastRead ?? turn)) / 1_000)"), ("flags", flags(of: conversation)),
            ("db", "\(session.database.number)"), ("sub", count(.channel)), ("psub", count(.pattern)), ("ssub", count(.shard)),
            ("multi", "\(session.queuedCommands)"),
        ]
    }

    private func flags(of conversation: RedisConversation) -> String {
        var flags = conversation.session.listening.contains(.monitor) ? "O" : ""
        if conversation.session.listening.contains(.subscriber) { flags += "P" }
        if conversation.isWaiting { flags += "b" }
        if conversation.session.queuedCommands >= 0 { flags += "x" }
        if let mode = conversation.session.tracking {
            flags += "t" + (conversation.tracker?.isRedirectBroken == true ? "R" : "") + (mode.scope == .broadcast ? "B" : "")
        }
        if conversation.session.isReadOnly { flags += "r" }
        if conversation.session.isNoEvict { flags += "e" }
        if conversation.session.isNoTouch { flags += "T" }
        return flags.isEmpty ? "N" : flags
    }

    private func buffers(of conversation: RedisConversation, _ command: RESPCommand?) -> [(String, String)] {
        let input = conversation.pendingBytes + (command?.sizeAsSent ?? 0)
        let output = conversation.answerBytes
        let room = conversation.answers.output.bytes.capacity
        let queued = conversation.session.queuedBytes
        let unread = clients.connection(at: conversation.place)?.unreadBytes ?? 0
        return [
            ("qbuf", "\(input)"), ("qbuf-free", "\(conversation.freeInputBytes)"), ("argv-mem", "\(command?.size ?? 0)"),
            ("multi-mem", "\(queued)"), ("rbs", "\(room)"), ("rbp", "\(room)"), ("obl", "\(output)"), ("oll", "0"),
            ("omem", "\(unread)"),
            ("tot-mem", "\(input + conversation.freeInputBytes + queued + max(room, output) + unread)"),
            ("events", unread > 0 ? "rw" : "r"),
        ]
    }

    private func manners(of conversation: RedisConversation, _ session: borrowing RedisSession) -> [(String, String)] {
        [
            ("cmd", session.lastCommandName), ("user", VisibleText.line(conversation.user[...].text)),
            ("redir", "\(TrackingMode.redirectNumber(of: session.tracking))"),
            ("resp", "\(session.version.rawValue)"), ("lib-name", String(decoding: session.library, as: UTF8.self)),
            ("lib-ver", String(decoding: session.libraryVersion, as: UTF8.self)),
            ("consistency", session.consistency.name),
        ]
    }
}

extension RESPCommand {
    /// Its size as an array of bulk strings.
    fileprivate var sizeAsSent: Int {
        (0..<count).reduce(3 + "\(count)".utf8.count) { $0 + 5 + slice($1).count + "\(slice($1).count)".utf8.count }
    }
}
