import TorcBase
import TorcEngine
import TorcModel

/// Writes that go into the log from where they lie.
extension Replicator {
    /// Enters a SET or a command in the log of a slot that this node leads with all its members: what `onLocal` would
    /// come to, with fewer steps and copies.
    /// - Parameters:
    ///   - id: a new one, of the coordinator.
    ///   - number: under which that will hear of the outcome, not before the turn ends.
    ///   - see: gets the answer instead, if this node's coordinator may have it at once.
    /// - Returns: its entry; nil: nothing was done.
    func enter(
        _ request: RequestView, as id: RequestID, number: UInt64, from origin: Origin, _ see: (AnswerView) -> Void = { _ in }
    ) -> LogEntry? {
        guard let replica = replicasBySlot[request.slot.index], takesData(replica),
            case let isEarly = mayAnswerEarly(request, in: replica), isEarly || isLedSteadily(replica),
            let leadership = replica.leadership, leadership.phase == .open, hasRoom(replica), !mustAwaitAdmission(replica),
            let version = replica.log.position.next(in: replica.epoch)
        else { return nil }
        beginAttempt()
        // Who waits for all members may be answered long after the commit.
        let made: (entry: LogEntry, answer: BriefAnswer)? = makeEntry(
            for: request, as: id, isOfPrimary: request.consistency != .all && origin == .coordinator, version, replica)
        guard endAttempt(), let (entry, answer) = made else { return nil }
        let write: WaitingWrite = WaitingWrite(
            version: version, timestamp: wallTime, answer: answer, number: number, consistency: request.consistency,
            isOfCommandView: request.isCommand, origin: origin, since: now)
        if isEarly {
            enterEarly(entry, in: replica, leadership)
            if origin != .coordinator || !write.showAnswer(see) { self.answer(write) }
        } else {
            enter(entry, in: replica, leadership)
            wait(write, replica, leadership)
        }
        return entry
    }

    private func makeEntry(
        for request: RequestView, as id: RequestID, isOfPrimary: Bool, _ version: Version, _ replica: Replica
    ) -> (entry: LogEntry, answer: BriefAnswer)? {
        switch request.kind {
        case .get, .add, .other: return nil
        case .command(let command): return makeEntry(running: command, as: id, isOfPrimary: isOfPrimary, version, replica)
        case .set(let value):
            guard value.count <= LogEntry.smallValueBytesMax, mayReplaceUnseen(request.key, in: replica),
                admitsSet(of: request.key, in: replica.slot)
            else { return nil }
            if notesEvents {
                let events: [NameEvent] = eventsOfSet(request.key, in: replica)
                guard failure == nil, endAttempt() else { return nil }
                note(events, version, in: replica)
            }
            let entry: LogEntry = LogEntry(
                version: version, request: isOfPrimary ? id.ofPrimary : id, timestamp: wallTime, key: request.key,
                smallValue: value, answer: BriefAnswer())
            return (entry, BriefAnswer())
        }
    }

    func isLedSteadily(_ replica: Replica) -> Bool {
        if census.steady.contains(replica.slot) { return true }
        guard isSteady(replica) else { return false }
        census.steady.insert(replica.slot)
        return true
    }

    /// Whether so few writes are under way that one more may begin.
    func hasRoom(_ replica: Replica) -> Bool {
        replica.log.pendingCount < Limits.pendingWritesPerSlotMax && replica.log.pendingBytes < Limits.pendingBytesPerSlotMax
    }

    /// Puts a write of this primary into the log and into the streams.
    func enter(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership) {
        let previous = replica.log.position
        append(CollectionOfOne(entry), to: replica)
        stream(entry, after: previous, of: replica, leadership)
    }

    /// Answers a write in the log once it has come as far as it is to.
    func wait(_ write: WaitingWrite, _ replica: Replica, _ leadership: Leadership) {
        leadership.waiting.insert(write)
        // What was written before may be committed long since.
        let isDue = write.version <= (write.consistency == .one ? replica.log.durable : replica.log.commit)
        if isDue { answerWrites(of: replica) }
    }
}
