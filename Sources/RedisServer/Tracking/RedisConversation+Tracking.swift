import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// CLIENT TRACKING, and the messages that it brings.
extension RedisConversation {
    private var tracking: Tracking { redis.tracking }
    var connection: ClientConnection? { clients.connection(at: place).flatMap { $0.conversation === self ? $0 : nil } }

    func takeTracking(_ command: RESPCommand) throws(RedisFault) {
        var target: RedisConversation?
        let mode: TrackingMode? = try TrackingMode.parse(command, after: session.tracking) { id in
            target = redis.conversations.first { $0.session.id == id }
            return target != nil
        }
        guard let mode else { return endTracking() }
        session.tracking = mode
        let tracker: Tracker = tracker ?? tracking.addTracker(for: self)
        self.tracker = tracker
        (tracker.target, tracker.isRedirectBroken) = (target, false)
        tracking.setPrefixes(mode.prefixes, of: tracker)
        if !tracker.isConfirmed { awaitOtherNodes { tracker.isConfirmed = true } }
    }

    func endTracking() {
        session.tracking = nil
        guard let tracker = tracker.take() else { return }
        tracking.remove(tracker)
    }

    /// Tracks the keys of a command that is about to be sent.
    @inline(never)
    func track(_ step: RedisSession.Step, of command: RESPCommand, for tracker: Tracker) {
        guard session.tracking != nil else { return endTracking() }
        tracker.tracksReads = session.tracking?.tracksReads == true
        tracking.willSend(reading: session.keysToTrack(for: step, of: command), for: tracker)
    }

    /// Says how many of the requests in the read buffer may be sent now, and tracks the keys that those read.
    @inline(never)
    func admit(_ requests: UnsafeBufferPointer<RequestView>, for tracker: Tracker) -> Int {
        // `PipelineJob` sends a list that must commit alone as a procedure.
        let firstAlone: Int? = session.commitsAlone ? requests.firstIndex { $0.isWrite && !$0.isPipeline } : nil
        guard case let end = firstAlone ?? requests.count, end > 0 else { return 0 }
        let count: Int = order.admit(UnsafeBufferPointer(rebasing: requests[..<end]), behind: answers.sequences)
        var keys: [[UInt8]] = []
        for request in requests[..<count] where session.commandFlags.contains(.reportsReads) {
            switch request.kind {
            case .get: keys.append(session.database.key(of: Array(request.key)))
            case .command(let list):
                _ = list.forEachCommand { arguments in
                    CommandTable.find(arguments[0])?.appendKeysRead(by: arguments, to: &keys)
                    return true
                }
            case .set, .other: break
            }
        }
        tracking.willSend(reading: keys, for: tracker)
        return count
    }

    // MARK: Messages

    /// In RESP2 an invalidation can only be sent as a message to a subscriber.
    func push(_ invalidations: [Invalidation]) {
        let isPush: Bool = session.version == .three
        guard isPush || session.listening.contains(.subscriber) else { return }
        var writer: RESPWriter = RESPWriter(session.version)
        for invalidation in invalidations {
            writer.push(isPush ? 2 : 3)
            if !isPush { writer.bulk("message") }
            writer.bulk(isPush ? "invalidate" : "__redis__:invalidate")
            if case .keys(let changes) = invalidation { writer.bulks(changes.lazy.map(\.key)) } else { writer.null() }
        }
        pushAhead(writer.output)
    }

    func pushBrokenRedirect(to id: Int64) {
        guard session.version == .three else { return }
        var writer: RESPWriter = RESPWriter(.three)
        writer.push(2)
        writer.bulk("tracking-redir-broken")
        writer.integer(id)
        pushAhead(writer.output)
    }

    /// Queues a push ahead of pending replies, but behind the confirmation of a subscription or of tracking.
    private func pushAhead(_ output: Output) {
        guard let connection, connection.isListening else { return }
        if unconfirmedSubscriptions > 0 { push(output) } else { answers.insertAhead(output) }
        if connection.waitingBytes > clients.limits.subscriberBytesMax + output.count {
            clients.dropSubscriber(connection)
        } else {
            connection.onAnswer()
        }
    }
}
