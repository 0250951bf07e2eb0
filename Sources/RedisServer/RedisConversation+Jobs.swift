import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Jobs: commands that take several steps. A job runs alone on its connection.
extension RedisConversation: SlotAsker {
    func schedule(_ job: any RedisJob) {
        if answers.isEmpty { begin(job) } else { nextJob = job }
    }

    func begin(_ job: any RedisJob) {
        self.job = job
        job.begin(self)
    }

    /// Sends a request of the job. `handle` may be called before this returns, or after the job has ended.
    func ask(
        _ operation: Operation, key: [UInt8] = [], slot: Slot, at level: Consistency, then handle: @escaping (Outcome) -> Void
    ) {
        guard job != nil else { return }
        submit(operation, key, slot, level, answers.append(.question(handle)))
    }

    func ask(_ query: SlotQuery, of slot: Slot, then handle: @escaping (Outcome) -> Void) {
        ask(.query(query), slot: slot, at: readLevel(in: slot), then: handle)
    }

    /// The level that the client has chosen, unless a copy might lack what the client has seen.
    func readLevel(in slot: Slot) -> Consistency {
        let level: Consistency = session.isReadOnly ? .one : session.consistency
        return level == .one && seen?.floor(of: slot) ?? .zero > .zero ? .quorum : level
    }

    func walksOver(_ slot: Slot) -> Bool { redis.walksOver(slot) }

    /// Sends a request of the job to this node instead of a slot.
    func askNode(_ request: (any NodeDesk, _ token: UInt64) -> Void, then handle: @escaping (Outcome) -> Void) {
        let token: UInt64 = ClientToken(place: place, sequence: answers.append(.question(handle))).rawValue
        clients.ask(token) { request($0, token) }
    }

    /// Ends the job with an error.
    func fail(_ error: RedisFault) { finish { $0.refuse(error) } }

    /// Ends the job with a reply.
    func finish(_ write: (inout RESPWriter) -> Void) {
        end {
            var writer = RESPWriter(session.version)
            write(&writer)
            guard let fault = RedisFault(retryableReply: writer.output.bytes) else { return say(writer.output) }
            retries.refuse(retryable: fault, command: nil)
        }
    }

    /// Ends the job with the reply in `outcome`, or with an error if it has none.
    func finish(with outcome: Outcome) {
        var reply: ProcedureReply? = outcome.procedureReply
        guard let bytes = reply?.next(publish: { _ in }) else { return fail(RedisFault(outcome)) }
        finish { $0.output.append(slice: bytes) }
    }

    /// Ends the job without a reply, and calls `goOn`.
    func end(_ goOn: () -> Void) {
        guard job != nil else { return }
        job = nil
        goOn()
        clients.connection(at: place)?.onAnswer()
    }

    /// Resumes a command that CLIENT PAUSE has held, if the pause is over.
    func takeHeld() -> ConversationStep {
        guard let held = job as? HeldCommand, held.isOver else { return .blocked }
        job = nil
        return held.resume(self)
    }

    /// The client has left while a command was blocked. As in Redis, the commands behind that one never run.
    func dropBlockedClient() {
        (job, nextJob) = (nil, nil)
        connection?.end()
    }

    func goOnAfterPause() {
        guard let held = job as? HeldCommand else { return }
        held.release()
        clients.connection(at: place)?.onAnswer()
    }

    /// True while the client is blocked by WAIT, CLIENT PAUSE or a blocking command.
    var isWaiting: Bool { (job is WaitJob || job is HeldCommand || job?.sentCommand?.isWaiting == true) && isBlocked }
}
