import TorcRequests

/// A command that a single Redis answers about all its clients, and that a node therefore answers for the whole ring.
package enum RingCommand: Equatable, Sendable {
    case clientList, clientKill, clientUnblock, clientPause, clientUnpause
    case slowLogGet, slowLogLength, slowLogReset
    case latencyLatest, latencyHistory, latencyReset
    case aclLog

    /// Nil for other commands, and for a wrong number of arguments.
    package init?(_ kind: NodeCommand, _ command: RESPCommand) {
        guard command.count >= 2, kind.hasOthersBeneath else { return nil }
        switch (kind, command.slice(1).text.lowercased(), command.count) {
        case (.client, "list", _): self = .clientList
        case (.client, "kill", 3...): self = .clientKill
        case (.client, "unblock", 3...4): self = .clientUnblock
        case (.client, "pause", 3...): self = .clientPause
        case (.client, "unpause", 2): self = .clientUnpause
        case (.slowLog, "get", ...3): self = .slowLogGet
        case (.slowLog, "len", 2): self = .slowLogLength
        case (.slowLog, "reset", 2): self = .slowLogReset
        case (.latency, "latest", 2): self = .latencyLatest
        case (.latency, "history", 3): self = .latencyHistory
        case (.latency, "reset", _): self = .latencyReset
        case (.acl, "log", ...3): self = .aclLog
        default: return nil
        }
    }

    /// True if it changes something at the nodes that run it.
    package func hasEffect(_ command: RESPCommand) -> Bool {
        switch self {
        case .clientKill, .clientUnblock, .clientPause, .clientUnpause, .slowLogReset, .latencyReset: true
        case .clientList, .slowLogGet, .slowLogLength, .latencyLatest, .latencyHistory: false
        case .aclLog: DenialLog.isReset(command)
        }
    }
}

extension RedisSession {
    /// The commands of the open transaction that the node answers itself; none if EXEC will refuse it.
    package var queuedNodeCommands: [RESPCommand] {
        guard let queue, !queue.isBroken else { return [] }
        return queue.transaction.nodeCommands
    }
}
