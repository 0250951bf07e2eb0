import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcRequests

/// Appends writes straight from their buffers.
extension WritePath {
    /// Appends a SET or a command, if this node leads its slot and all members follow. The result is that of `Admission.admit`, with fewer
    /// copies.
    /// - Parameters:
    ///   - number: names the response, which the coordinator gets at the end of a turn.
    ///   - see: is offered the answer if this node's coordinator may have it at once, and returns whether it has taken it.
    /// - Returns: the log entry, or nil if nothing was done.
    package func enter(
        _ request: RequestView, as id: RequestID, number: UInt64, from origin: Origin,
        _ see: (AnswerView) -> Bool = { _ in false }
    ) -> LogEntry? {
        guard let replica = replicator.replicasBySlot[request.slot.index], clearance.takesData(replica),
            !clearance.mayMeetLock(in: request.slot, replica),
            case var isEarly = earlyAnswers.allows(request, in: replica), isEarly || clearance.isLedSteadily(replica),
            let leadership = replica.leadership, leadership.phase == .open, replicator.hasRoom(replica),
            !waitingRequests.mustAwaitAdmission(replica),
            let version = replica.nextVersion
        else { return nil }
        cold.beginAttempt()
        // A write at `all` may be answered long after its commit, so members must remember its id.
        let made: (entry: LogEntry, answer: BriefAnswer)? = makeEntry(
            for: request, as: id, isOfPrimary: request.consistency != .all && origin == .coordinator, version, replica)
        guard cold.endAttempt(), let (entry, answer) = made else { return nil }
        if isEarly, request.isCommand, writeSets.view.hasEnteredOthers { isEarly = false }
        let write: WaitingWrite = WaitingWrite(
            version: version, timestamp: wallTime, answer: answer, number: number, consistency: request.consistency,
            isOfCommandView: request.isCommand, origin: origin, since: now)
        if isEarly {
            earlyAnswers.count(write, isPipeline: request.isPipeline, leadership)
            earlyAnswers.propose(entry, in: replica, leadership)
        } else {
            replicator.propose(entry, in: replica, leadership)
        }
        var isSeen: Bool = false
        // A group of one without a disk has committed it already.
        if origin == .coordinator, isEarly || replica.log.commit >= version { _ = write.showAnswer { isSeen = see($0) } }
        guard !isSeen else { return entry }
        if isEarly { responder.answer(write) } else { answerOnceCommitted(write, replica, leadership) }
        return entry
    }

    /// For a write that has just been appended.
    @inline(__always)
    func answerOnceCommitted(_ write: WaitingWrite, _ replica: Replica, _ leadership: Leadership) {
        guard replica.log.commit < write.version else { return responder.answer(write) }
        if !provisional.take(write, replica, leadership) { wait(write, replica, leadership) }
    }

    private func makeEntry(
        for request: RequestView, as id: RequestID, isOfPrimary: Bool, _ version: Version, _ replica: Replica
    ) -> (entry: LogEntry, answer: BriefAnswer)? {
        switch request.kind {
        case .get, .other: return nil
        case .command(let command):
            return executor.makeEntry(running: command, in: request.slot, as: id, isOfPrimary: isOfPrimary, version, replica)
        case .set(let value):
            guard writeSets.mayReplaceUnseen(request.key, with: value, in: request.slot, of: replica) else { return nil }
            if keyEvents.notesEvents {
                let events: [NameEvent] = keyEvents.eventsOfSet(request.key, in: request.slot)
                guard failure == nil, cold.endAttempt() else { return nil }
                keyEvents.note(events, version, in: replica)
            }
            let entry: LogEntry = LogEntry(
                version: version, request: isOfPrimary ? id.ofPrimary : id, timestamp: wallTime, key: request.key,
                smallValue: value, in: request.slot, answer: BriefAnswer())
            return (entry, BriefAnswer())
        }
    }

    /// Answers an appended write once its consistency level is met.
    func wait(_ write: WaitingWrite, _ replica: Replica, _ leadership: Leadership) {
        leadership.waiting.insert(write)
        // The first attempt of a retry may be committed already.
        let isDue = write.version <= (write.consistency == .one ? replica.log.durable : replica.log.commit)
        if isDue { replicator.updateCommit(of: replica) }
    }
}
