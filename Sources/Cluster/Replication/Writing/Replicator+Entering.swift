import TorcProtocol

/// Writes that go into the log from where they lie.
extension Replicator {
    /// Enters a SET or an addition in the log of a slot that this node leads with all its members: what `onLocal` would
    /// come to, with fewer steps and copies.
    /// - Parameters:
    ///   - id: a new one, of the coordinator.
    ///   - number: under which that will hear of the outcome, not before the turn ends.
    /// - Returns: its entry; nil: nothing was done.
    func enter(_ request: RequestView, as id: RequestID, number: UInt64, from origin: Origin) -> LogEntry? {
        guard !notesEvents, let replica = replicasBySlot[request.slot.index], takesData(replica), isLedSteadily(replica),
            let leadership = replica.leadership, leadership.phase == .open, hasRoom(replica),
            let version = replica.log.position.next(in: replica.epoch),
            // Who waits for all members may be answered long after the commit.
            let entry = entry(
                for: request, as: request.consistency == .all || origin != .coordinator ? id : id.ofPrimary, version, replica)
        else { return nil }
        enter(entry, in: replica, leadership)
        wait(
            WaitingWrite(
                version: version, timestamp: wallTime, answer: entry.answer, number: number,
                consistency: request.consistency, origin: origin, since: now),
            replica, leadership)
        return entry
    }

    private func entry(
        for request: RequestView, as id: RequestID, _ version: Version, _ replica: Replica
    ) -> LogEntry? {
        switch request.kind {
        case .get, .other: return nil
        case .set(let value):
            guard value.count <= LogEntry.smallValueBytesMax, mayReplaceUnseen(request.key, in: replica) else { return nil }
            return LogEntry(
                version: version, request: id, timestamp: wallTime, key: request.key, smallValue: value,
                answer: BriefAnswer())
        case .add(let number):
            let key = Array(request.key)
            let computation = compute(.add(number), key, version, replica)
            guard failure == nil else { return nil }
            return LogEntry(
                version: version, request: id, timestamp: wallTime, key: key, change: computation.change,
                answer: computation.answer)
        }
    }

    private func isLedSteadily(_ replica: Replica) -> Bool {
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
