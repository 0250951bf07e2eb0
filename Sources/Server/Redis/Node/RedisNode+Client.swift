import TorcProtocol
import TorcRedis

/// CLIENT.
extension RedisNode {
    func takeClient(
        _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Taken {
        let name = command.slice(1).text.lowercased()
        switch (name, command.count) {
        case ("id", 2): writer.integer(conversation.session.id)
        case ("getname", 2): writer.bulk(conversation.session.name.isEmpty ? nil : conversation.session.name)
        case ("setname", 3):
            conversation.session.name = try RedisSession.checkedName(command[2])
            writer.ok()
        case ("setinfo", 4): try setInformation(command, of: conversation, &writer)
        case ("info", 2): writer.text(description(of: conversation, doing: command) + "\n")
        case ("list", _): try list(command, of: conversation, &writer)
        case ("kill", 3...): return try kill(command, of: conversation, &writer)
        case ("no-evict", 3), ("no-touch", 3):
            guard command.slice(2).means("on") || command.slice(2).means("off") else { throw .syntax }
            writer.ok()
        case ("reply", 3):
            try conversation.session.takeReply(command.slice(2))
            writer.ok()
        case ("pause", 3...):
            begin(try Pause(command))
            writer.ok()
        case ("unblock", 3...4): writer.integer(try unblock(command) ? 1 : 0)
        case ("unpause", 2):
            endPause()
            writer.ok()
        case ("consistency", 2): writer.bulk(conversation.session.consistency.name)
        case ("consistency", 3):
            guard let level = Consistency(name: command.slice(2).text) else {
                throw RedisFault("ERR consistency must be one, quorum or all")
            }
            conversation.session.consistency = level
            writer.ok()
        default: throw .unknownForm(command.slice(1), of: "CLIENT")
        }
        return .answered
    }

    /// - Returns: whether that client was waiting.
    private func unblock(_ command: RESPCommand) throws(RedisFault) -> Bool {
        let isError = command.count == 4 && !command.slice(3).means("timeout")
        guard !isError || command.slice(3).means("error") else {
            throw RedisFault("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR")
        }
        let id = try command.integer(2)
        guard let series = conversations.first(where: { $0.session.id == id })?.job?.series, series.isWaiting else {
            return false
        }
        if isError { series.timeoutFault = RedisFault("UNBLOCKED client unblocked via CLIENT UNBLOCK") }
        clients?.endWaiting(series.token)
        return true
    }

    private func setInformation(
        _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) {
        let attribute = command.slice(2)
        guard command.slice(3).allSatisfy({ (0x21...0x7E).contains($0) }) else {
            throw RedisFault("ERR \(attribute.text) cannot contain spaces, newlines or special characters.")
        }
        if attribute.means("lib-name") {
            conversation.session.library = command[3]
        } else if attribute.means("lib-ver") {
            conversation.session.libraryVersion = command[3]
        } else {
            throw RedisFault("ERR Unrecognized option '\(attribute.text)'")
        }
        writer.ok()
    }

    var conversations: [RedisConversation] {
        (clients.map { Array($0.connections) } ?? []).compactMap { $0.conversation as? RedisConversation }
    }

    private func list(
        _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) {
        var chosen = conversations
        if command.count == 4, command.slice(2).means("type") {
            let type = command.slice(3).text.lowercased()
            guard ["normal", "master", "replica", "slave", "pubsub"].contains(type) else {
                throw RedisFault("ERR Unknown client type '\(command.slice(3).text)'")
            }
            chosen = chosen.filter { $0.type == type }
        } else if command.count > 3, command.slice(2).means("id") {
            var ids: [Int64] = []
            for index in 3..<command.count {
                guard let id = command.slice(index).integer else { throw RedisFault("ERR Invalid client ID") }
                ids.append(id)
            }
            chosen = chosen.filter { ids.contains($0.session.id) }
        } else if command.count > 2 {
            throw .syntax
        }
        writer.text(chosen.map { description(of: $0, doing: $0 === conversation ? command : nil) + "\n" }.joined())
    }

    /// Both forms: an address, and filters.
    private func kill(
        _ command: RESPCommand, of conversation: RedisConversation, _ writer: inout RESPWriter
    ) throws(RedisFault) -> Taken {
        let isOldForm = command.count == 3
        let filter =
            isOldForm ? KillFilter(address: command.slice(2).text) : try KillFilter(command) { clients?.access.book[$0] != nil }
        let victims = conversations.filter { victim in
            let connection = clients?.connection(at: victim.place)
            return filter.matches(
                id: victim.session.id, address: connection?.remoteAddress?.description ?? "",
                localAddress: connection?.localAddress?.description ?? "", isSelf: victim === conversation, type: victim.type,
                user: victim.user)
        }
        // Those of JSON and HTTP have no id and are in no list, but they are a user's too.
        let others = conversation.clients.connections.filter {
            command.count == 4 && command.slice(2).means("user") && $0.conversation.speaks != .resp
                && $0.login?.user == command[3]
        }
        for other in others { other.close() }
        if isOldForm, victims.isEmpty { throw RedisFault("ERR No such client") }
        for victim in victims where victim !== conversation { clients?.connection(at: victim.place)?.close() }
        if isOldForm { writer.ok() } else { writer.integer(victims.count + others.count) }
        return victims.contains { $0 === conversation } ? .closing : .answered
    }
}

extension RedisConversation {
    /// As CLIENT LIST and KILL name it.
    var type: String { session.listening.contains(.subscriber) ? "pubsub" : "normal" }
}
