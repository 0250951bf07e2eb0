import TorcAdmin
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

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
        case ("no-evict", 3), ("no-touch", 3):
            let isOn: Bool = command.slice(2).means("on")
            guard isOn || command.slice(2).means("off") else { throw .syntax }
            if name == "no-evict" { conversation.session.isNoEvict = isOn } else { conversation.session.isNoTouch = isOn }
            writer.ok()
        case ("reply", 3):
            try conversation.session.takeReply(command.slice(2))
            writer.ok()
        case ("tracking", 3...):
            try conversation.takeTracking(command)
            writer.ok()
        case ("caching", 3):
            try TrackingMode.setCaching(command.slice(2), in: &conversation.session.tracking)
            writer.ok()
        case ("getredir", 2): writer.integer(TrackingMode.redirectNumber(of: conversation.session.tracking))
        case ("trackinginfo", 2):
            let isBroken: Bool = conversation.tracker?.isRedirectBroken == true
            TrackingMode.writeInformation(of: conversation.session.tracking, isRedirectBroken: isBroken, to: &writer)
        case ("consistency", 2): writer.bulk(conversation.session.consistency.name)
        case ("consistency", 3):
            guard let level = Consistency(name: command.slice(2).text) else {
                throw RedisFault("ERR consistency must be one, quorum or all")
            }
            conversation.session.consistency = level
            writer.ok()
        case ("pipeline-order", 2): writer.bulk((conversation.session.pipelineOrder ?? pipelineOrder).rawValue)
        case ("pipeline-order", 3):
            guard let order = PipelineOrder(rawValue: command.slice(2).text.lowercased()) else {
                throw RedisFault("ERR the pipeline order must be strict or per-key")
            }
            conversation.session.pipelineOrder = order
            writer.ok()
        default: throw .unknownForm(command.slice(1), of: "CLIENT")
        }
        return .answered
    }

    /// - Returns: whether that client was waiting.
    func unblockClient(_ command: RESPCommand, isDryRun: Bool) throws(RedisFault) -> Bool {
        let isError = command.count == 4 && !command.slice(3).means("timeout")
        guard !isError || command.slice(3).means("error") else {
            throw RedisFault("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR")
        }
        let id = try command.integer(2)
        guard let sent = conversations.first(where: { $0.session.id == id })?.job?.sentCommand, sent.isWaiting else {
            return false
        }
        guard !isDryRun else { return true }
        if isError { sent.timeoutFault = RedisFault("UNBLOCKED client unblocked via CLIENT UNBLOCK") }
        clients.endWaiting(sent.token)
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
        Array(clients.connections).compactMap { $0.conversation as? RedisConversation }
    }

    /// A row for each connection, with its line.
    func listClients(_ command: RESPCommand, of asker: RedisConversation?) throws(RedisFault) -> [ReplyRow] {
        let filter: ClientListFilter = try ClientListFilter(command)
        let chosen: [RedisConversation] = conversations.filter { filter.matches(id: $0.session.id, type: $0.type) }
        return chosen.map { ReplyRow(bytes: Array((description(of: $0, doing: $0 === asker ? command : nil) + "\n").utf8)) }
    }

    /// Parses either form of CLIENT KILL: an address, or filters.
    func killFilter(_ command: RESPCommand) throws(RedisFault) -> KillFilter {
        guard command.count != 3 else { return KillFilter(address: command.slice(2).text) }
        let filter: KillFilter = try KillFilter(command) { clients.access.book[$0] != nil }
        return filter
    }

    /// - Returns: the number of connections that match, then 1 if the asker's is among them. That one is left for the caller to close.
    func killClients(_ command: RESPCommand, of asker: RedisConversation?, isDryRun: Bool) throws(RedisFault) -> ReplyRow {
        let filter: KillFilter = try killFilter(command)
        let victims = conversations.filter { victim in
            let connection = clients.connection(at: victim.place)
            return filter.matches(
                id: victim.session.id, address: connection?.remoteAddress?.description ?? "",
                localAddress: connection?.localAddress?.description ?? "", isSelf: victim === asker, type: victim.type,
                user: victim.user, age: victim.ageSeconds)
        }
        // JSON and HTTP connections have no id and are not listed, but KILL USER closes them too.
        let others = Array(clients.connections).filter {
            command.count == 4 && command.slice(2).means("user") && $0.conversation.speaks != .resp
                && $0.login?.user == command[3]
        }
        if !isDryRun {
            for other in others { other.close() }
            for victim in victims where victim !== asker { clients.connection(at: victim.place)?.close() }
        }
        return ReplyRow([Int64(victims.count + others.count), victims.contains { $0 === asker } ? 1 : 0])
    }
}

extension RedisConversation {
    /// As CLIENT LIST and KILL name it.
    var type: String { session.listening.contains(.subscriber) ? "pubsub" : "normal" }

    var ageSeconds: UInt64 { (max(now.milliseconds, begin.milliseconds) - begin.milliseconds) / 1_000 }
}
