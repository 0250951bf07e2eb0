import TorcBase
import TorcConnections
import TorcRedis

/// Closes the Redis connections that a cut-off node cannot serve. Most clients look for another node only when their connection ends.
///
/// When the node finds itself cut off, all connections end except those that read at `one` or run MONITOR. New connections are
/// accepted, since they may be an operator's or be about to say READONLY. They end after their first command that needs the ring.
/// A node that Sentinel avoids ends the same connections once, and serves those that come back.
///
/// Invariant: a command that was taken up is answered before its connection ends, since clients resend a pipeline that lacks a
/// reply. A blocked command answers as if it had timed out. Only one that CLIENT PAUSE holds gets no reply.
final class CutOffClients {
    /// On a node that is cut off, a connection that still waits after this long is closed without a reply. Other commands end at
    /// their deadline.
    private static let waitingPatience: Duration = .milliseconds(100)
    /// For this long, a connection stays open until all of its pipeline is taken up. The pipeline's first writes may
    /// have taken effect, and its client would resend them along with the unanswered rest.
    private static let pipelinePatience: Duration = .seconds(2)
    /// By then all Sentinels name another master, so the clients do not come straight back.
    private static let avoidanceDelay: Duration = .seconds(1)

    /// The ids of connections that are to end.
    private var unserved: Set<Int64> = []
    private var ending: [(connection: ClientConnection, since: Instant)] = []
    private var wasCutOff: Bool = false
    private var wasAvoided: Bool = false
    private var dismissalAt: Instant?
    private var dismissedAt: Instant = .zero

    func noteUnserved(_ conversation: RedisConversation) { unserved.insert(conversation.session.id) }

    func onTick(of redis: RedisNode, isAvoided: Bool, now: Instant) {
        let isCutOff: Bool = redis.cutOffReason != nil
        defer { (wasCutOff, wasAvoided) = (isCutOff, isAvoided) }
        ending.removeAll { !$0.connection.isOpen }
        for (connection, since) in ending where now.since(since) >= (isCutOff ? Self.waitingPatience : Self.pipelinePatience) {
            if (connection.conversation as? RedisConversation)?.isWaiting == true { connection.close() }
        }
        if isAvoided != wasAvoided { dismissalAt = isAvoided ? now + Self.avoidanceDelay : nil }
        guard isCutOff || isAvoided else { return unserved.removeAll() }
        let endsAll: Bool = isCutOff && !wasCutOff || dismissalAt.map { now >= $0 } == true
        guard endsAll || !unserved.isEmpty else { return }
        if endsAll { (dismissedAt, dismissalAt) = (now, nil) }
        var postponed: Set<Int64> = []
        for connection in Array(redis.clients.connections) where connection.isListening {
            guard let conversation = connection.conversation as? RedisConversation,
                unserved.contains(conversation.session.id) || endsAll && needsRing(conversation)
            else { continue }
            if conversation.isWaiting { conversation.hurry() }
            if conversation.isInPipeline, now.since(dismissedAt) < Self.pipelinePatience {
                postponed.insert(conversation.session.id)
                continue
            }
            connection.end()
            ending.append((connection, now))
        }
        unserved = postponed
    }

    private func needsRing(_ conversation: RedisConversation) -> Bool {
        let listening: Listening = conversation.session.listening
        if listening.contains(.subscriber) || conversation.isWaiting { return true }
        return !conversation.session.readsCopies && !listening.contains(.monitor)
    }
}

extension RedisConversation {
    /// True while commands are left that an ending connection would not start.
    fileprivate var isInPipeline: Bool { !(job is HeldCommand) && (job != nil || nextJob != nil || hasUntakenInput) }
}
