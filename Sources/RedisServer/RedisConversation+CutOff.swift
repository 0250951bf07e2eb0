import TorcRedis

/// What a Redis client is told while its node is cut off. The coordinator refuses commands on keys; the rest is here.
extension RedisConversation {
    /// - Returns: the error that replaces `step`, or nil if it may run.
    @inline(never)
    func refusalWhileCutOff(of step: RedisSession.Step, _ reason: String) -> RedisFault? {
        switch step {
        case .answered:
            guard session.lastCommandName == "ping", !session.hasRejected, session.queuedCommands < 0, !session.readsCopies
            else { return nil }
            // Load balancers check with PING. The code is ERR, since no client resends a pipeline after that.
            return clients.ring?.outage.map { RedisFault("ERR \($0)") }
        case .node(.publish):
            if !session.readsCopies { redis.cutOffClients.noteUnserved(self) }
            return RedisFault("ERR \(reason); nothing was published")
        // Clients subscribe again after a lost connection, but not after an error.
        case .node(.subscribe): redis.cutOffClients.noteUnserved(self)
        case .node(let kind) where !kind.isOfDatabase && kind != .flushAll: break
        case .closing, .reset, .denied, .logIn: break
        default: if !session.readsCopies { redis.cutOffClients.noteUnserved(self) }
        }
        return nil
    }
}
