import TorcEngine
import TorcModel
import TorcStore

/// Writes of this node's own clients in slots that are this node's alone: they go into the table as they come, past the
/// log.
///
/// Invariant: such a write is in the table, under its version and in the sums, and no answer to a client leaves the node before
/// the batch that has it is committed, and where it is durable later than that, before it is durable (`RingNode.unsettled`);
/// until then no message of replication leaves for a peer either (`send`). Nobody can ask for its log entry: there is no other
/// member, no learner and no copy under way. It is not remembered by its request id: it has its answer here and now, and whoever
/// gave it the id, this node's coordinator, never sends it again. So a write that its client named goes the long way.
extension Replicator {
    /// Whether nobody else has a part in the slot and nothing in it is under way, so that this node may read and write
    /// it without asking anybody or waiting for anything.
    func isSole(_ replica: Replica) -> Bool {
        replica.isTrusted && decidesAlone(replica) && replica.leadership?.flows.isEmpty == true && replica.log.isEmpty
            && !replica.keepsLog(at: now) && !cuts.hasSnapshot(of: replica.slot)
    }

    /// The same, mostly without a look at the slot, whose parts are seldom in the processor's cache.
    @inline(__always)
    func isSole(_ slot: Slot) -> Bool {
        guard failure == nil else { return false }
        return census.sole.contains(slot) || noticeSole(slot)
    }

    private func noticeSole(_ slot: Slot) -> Bool {
        guard let replica = replicasBySlot[slot.index], isSole(replica) else { return false }
        census.sole.insert(slot)
        return true
    }

    /// - Returns: what the write came to; nil: it is to be sent to the primary.
    func writeAtOnce(_ operation: Operation, key: [UInt8], in slot: Slot) -> Outcome? {
        guard mayPassLog(in: slot), isSole(slot), operation.isOf(slot) else { return nil }
        if case .procedure = operation, procedures.isTurnLong() { return nil }
        let replica = replica(slot)
        guard takesData(replica), memoryRefusal(of: operation, key: key, in: slot) == nil,
            let version = replica.log.position.next(in: replica.epoch)
        else { return nil }
        if case .procedure(let procedure) = operation { return runAtOnce(procedure, version, replica) }
        guard let computation = attempt({ compute(operation, key, version, replica) }) else { return nil }
        guard failure == nil else { return .unavailable(failureReason) }
        let entry = LogEntry(
            version: version, request: RequestID(own: version), timestamp: wallTime, key: key,
            change: computation.change, answer: .written())
        apply(entry, to: replica)
        guard failure == nil else { return .unknown(failureReason) }
        if case .set = computation.change { pass(replica, to: version, leavesEntry: true) } else { pass(replica, to: version) }
        return Outcome(computation.answer, version: version, timestamp: wallTime)
    }

    private func runAtOnce(_ procedure: Procedure, _ version: Version, _ replica: Replica) -> Outcome? {
        defer { view.draft.end() }
        beginAttempt()
        let answer = run(procedure, as: nil, version, replica)
        if case .written = answer, failure == nil { finishDraft(of: replica) }
        guard endAttempt() else { return nil }
        guard failure == nil else { return .unavailable(failureReason) }
        if case .refused = answer, procedures.long.overrun == replica.slot { return nil }
        if case .written = answer { applyDraft(to: replica) }
        guard failure == nil else { return .unknown(failureReason) }
        pass(replica, to: version)
        return Outcome(answer, version: version, timestamp: wallTime)
    }

    /// Carries a request out, without a copy of it or of what is there, where nobody has to be asked or waited for.
    /// - Parameter hear: is told what it came to.
    /// - Returns: what `hear` returned; nil: it was not called, and nothing has been done.
    @inline(__always)
    func carryOutAtOnce(_ request: RequestView, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        switch request.kind {
        case .get:
            guard mayReadAtOnce(request.slot, request.consistency) else { return nil }
            if mayBeFlushing(request.slot), isFlushed(request.key, in: request.slot) {
                return hear(request, .answered(.value(nil)))
            }
            var takesMore: Bool?
            _ = store.look(in: request.slot, at: request.key) { view in
                let isThere = view?.expiry.map { $0 > wallTime } ?? true
                noteRead(request.key, in: request.slot, found: isThere ? view : nil)
                takesMore = hear(request, .answered(.value(isThere ? view : nil)))
            }
            return takesMore
        case .set(let value):
            guard let version = writeAtOnce(value, at: request.key, in: request.slot) else { return nil }
            return hear(request, .answered(.written(version, wallTime)))
        case .command, .add, .other: return nil
        }
    }

    /// The same with copies of the request and of what is there.
    /// - Returns: nil: it is to be sent to the primary.
    func carryOutAtOnce(_ request: RequestView) -> Outcome? {
        guard !request.isCommand else { return nil }
        if request.isWrite {
            return isSole(request.slot) ? writeAtOnce(request.operation, key: Array(request.key), in: request.slot) : nil
        }
        return mayReadAtOnce(request.slot, request.consistency)
            ? attempt { readEntry(Array(request.key), in: request.slot) } : nil
    }

    /// - Returns: the version of what is written; nil: nothing is.
    @inline(__always)
    private func writeAtOnce(
        _ value: UnsafeRawBufferPointer, at key: UnsafeRawBufferPointer, in slot: Slot
    ) -> Version? {
        guard mayPassLog(in: slot), isSole(slot), let replica = replicasBySlot[slot.index], takesData(replica),
            mayReplaceUnseen(key, in: replica), admitsSet(of: key, in: slot),
            let version = replica.log.position.next(in: replica.epoch)
        else { return nil }
        var expiry: Timestamp?
        let entry = PlainEntry(value: value, version: version, timestamp: wallTime)
        if notesEvents, cold.isOn, isCold(key, in: slot) { return nil }
        let events: [NameEvent]? = notesEvents ? eventsOfSet(key, in: replica) : nil
        guard failure == nil, exchange(entry, key: key, in: replica, expiry: &expiry) else { return nil }
        if events != nil { note(events, version, in: replica) }
        if let expiry { noteExpiry(from: expiry, to: nil, in: replica) }
        pass(replica, to: version, leavesEntry: true)
        return version
    }

    /// Where it takes time to be durable, messages would wait for that: not where this node has heard of another one
    /// since it started. Nor for an async database, whose answers must not wait for the sync.
    @inline(__always)
    func mayPassLog(in slot: Slot) -> Bool {
        switch store.logBypass {
        case .never: false
        case .whileAlone: peers.isEmpty && !asyncDatabases.mayHaveKeys(in: slot)
        case .always: true
        }
    }

    /// The batch that must be durable before anything leaves this node that might show what went past the log; nil: what
    /// did is durable.
    var unsettled: Ticket? { passed.areNone ? nil : passed.awaited(durable: store.durable) }

    /// Everybody waits where the disk does: worth a line.
    func warnOfStall() {
        if passed.mustWarn(now: now) { notice(.warning("all answers wait for the disk, which has been behind for a second")) }
    }

    /// What went past the log may have become durable.
    func settle() {
        guard !passed.areNone else { return }
        for item in passed.settle(durable: store.durable) where peers[item.node]?.session == item.session {
            outbox.send(item.message, to: item.node)
        }
    }

    /// - Parameter leavesEntry: whether an entry of the table has `version`.
    @inline(__always)
    func pass(_ replica: Replica, to version: Version, leavesEntry: Bool = false) {
        replica.log.pass(to: version)
        if store.logBypass == .whileAlone { passed.add(now: now) }
        if leavesEntry { markProgressLate(of: replica) } else { markProgress(of: replica) }
        batch.noteChange()
    }
}
