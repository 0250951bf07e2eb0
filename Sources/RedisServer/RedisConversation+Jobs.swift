import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis

/// Jobs: commands that take several questions. One is under way at a time, and nothing else with it.
extension RedisConversation: SlotAsker {
    func schedule(_ job: any RedisJob) {
        if answers.isEmpty { begin(job) } else { nextJob = job }
    }

    func begin(_ job: any RedisJob) {
        self.job = job
        job.begin(self)
    }

    /// A question of the job; `take` hears the outcome, perhaps at once.
    func ask(_ operation: Operation, key: [UInt8], slot: Slot, tag: Int) {
        guard let job else { return }
        var level: Consistency = session.isReadOnly && !operation.isWrite ? .one : session.consistency
        // Nobody but the primary knows who has what.
        switch operation {
        case .query(.holders), .query(.randomKey), .procedure: level = .quorum
        default: break
        }
        // A copy may lack it.
        if level == .one, seen?.floor(of: slot) ?? .zero > .zero { level = .quorum }
        submit(operation, key, slot, level, answers.append(.question(job, tag)))
    }

    func ask(_ operation: Operation, slot: Slot, tag: Int) { ask(operation, key: [], slot: slot, tag: tag) }

    /// As `ask`, whatever level the client has chosen.
    func askLeader(_ operation: Operation, key: [UInt8], slot: Slot) {
        guard let job else { return }
        seen?.seeUnknown(in: slot)
        submit(operation, key, slot, .quorum, answers.append(.question(job, 0)))
    }

    /// As `ask`, but never at `one`.
    func askLeader(_ operation: Operation, slot: Slot, tag: Int) {
        guard let job else { return }
        submit(operation, [], slot, levelOfLeader, answers.append(.question(job, tag)))
    }

    func walksOver(_ slot: Slot) -> Bool { redis.walksOver(slot) }

    func askKeyCount(tag: Int) {
        guard let job else { return }
        let sequence = answers.append(.question(job, tag))
        let token = ClientToken(place: place, sequence: sequence).rawValue
        clients.ask(token) { $0.requestKeyCount(token: token) }
    }

    /// The answer is the number of a slot of a node that was drawn, each as often as it leads keys; beyond the last one:
    /// there are none.
    func askForSlotOfDrawnNode(tag: Int) {
        guard let job else { return }
        let sequence = answers.append(.question(job, tag))
        let token = ClientToken(place: place, sequence: sequence).rawValue
        clients.ask(token) { $0.requestSlotOfDrawnNode(token: token) }
    }

    /// The job is done.
    func finish(_ write: (inout RESPWriter) -> Void) {
        end {
            var writer = RESPWriter(session.version)
            write(&writer)
            guard let fault = RedisFault(retryableReply: writer.output.bytes) else { return say(writer.output) }
            retries.refuse(retryable: fault, command: nil)
        }
    }

    /// The job is done, with the reply in the outcome or the reason why it has none.
    func finish(with outcome: Outcome) {
        var reply: ProcedureReply? = outcome.procedureReply
        finish { writer in
            if let bytes = reply?.next(publish: { _ in }) {
                writer.output.append(slice: bytes)
            } else {
                writer.refuse(RedisFault(outcome))
            }
        }
    }

    /// The job is done, and something else comes of it than a reply.
    func end(_ goOn: () -> Void) {
        guard job != nil else { return }
        job = nil
        goOn()
        clients.connection(at: place)?.onAnswer()
    }

    /// Takes up what waited for the end of a pause, where that has come.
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

    /// Whether a command of it waits for something other than slots: more writes, or the end of a pause.
    var isWaiting: Bool { (job is WaitJob || job is HeldCommand || job?.series?.isWaiting == true) && isBlocked }

    /// The job has found out what WATCH wants to know.
    func watch(_ keys: [RedisSession.Watched]) { session.watch(keys) }
}
