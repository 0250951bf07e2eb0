import TorcEngine
import TorcModel
import TorcReplication
import TorcStore

/// Serves this node's own clients in shards that have no other member. Their writes go straight into the table, past the log.
///
/// Invariant: no reply and no message leaves the node before such a write is durable (`Replicator.unsettled`).
///
/// No learner or copy can ask for the missing log entry, since there is none in such a shard. The request id is not recorded, since this
/// node's coordinator never resends the write. So a write with an id from its client takes the usual path.
package final class LoneShards: ServingPart {
    private let admission: Admission
    private let keyspace: Keyspace
    private let memory: MemoryLimits
    private let writeSets: WriteSets

    init(_ replicator: Replicator, _ admission: Admission, _ keyspace: Keyspace, _ memory: MemoryLimits, _ writeSets: WriteSets) {
        self.admission = admission
        self.keyspace = keyspace
        self.memory = memory
        self.writeSets = writeSets
        super.init(replicator)
    }

    /// - Returns: what the write came to; nil: it is to be sent to the leader.
    package func writeAtOnce(_ operation: Operation, key: [UInt8], in slot: Slot) -> Outcome? {
        guard mayPassLog(in: slot), admission.isSole(slot), operation.isOf(slot) else { return nil }
        if case .procedure = operation, executor.isTurnLong() { return nil }
        let replica = replica(slot)
        guard admission.takesData(replica), memory.refusal(of: operation, key: key, in: slot) == nil,
            let version = replica.nextVersion
        else { return nil }
        if case .procedure(let procedure) = operation { return runAtOnce(procedure, version, replica) }
        guard let computation = cold.attempt({ writePath.compute(operation, key, version, replica) }) else { return nil }
        guard failure == nil else { return .unavailable(responder.failureReason) }
        let entry = LogEntry(
            version: version, request: RequestID(own: version), timestamp: wallTime, key: key,
            change: computation.change, answer: .written())
        replicator.apply(entry, to: replica)
        guard failure == nil else { return .unknown(responder.failureReason) }
        if case .set = computation.change {
            replicator.pass(replica, to: version, leavesEntry: true)
        } else {
            replicator.pass(replica, to: version)
        }
        return Outcome(computation.answer, version: version, timestamp: wallTime)
    }

    private func runAtOnce(_ procedure: Procedure, _ version: Version, _ replica: Replica) -> Outcome? {
        defer { writeSets.view.draft.end() }
        cold.beginAttempt()
        let answer = executor.run(procedure, as: nil, version, replica)
        if case .written = answer, failure == nil { writeSets.finish(of: replica) }
        guard cold.endAttempt() else { return nil }
        guard failure == nil else { return .unavailable(responder.failureReason) }
        if case .refused = answer, executor.overrun == replica.slot { return nil }
        if case .written = answer { writeSets.applyDraft(to: replica) }
        guard failure == nil else { return .unknown(responder.failureReason) }
        replicator.pass(replica, to: version)
        return Outcome(answer, version: version, timestamp: wallTime)
    }

    /// Carries a request out, without a copy of it or of what is there, where nobody has to be asked or waited for.
    /// - Parameter hear: is told what it came to.
    /// - Returns: what `hear` returned; nil: it was not called, and nothing has been done.
    @inline(__always)
    package func carryOutAtOnce(_ request: RequestView, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        switch request.kind {
        case .get:
            guard admission.mayReadAtOnce(request.slot, request.consistency) else { return nil }
            if keyspace.mayBeFlushing(request.slot), keyspace.isFlushed(request.key, in: request.slot) {
                return hear(request, .answered(.value(nil)))
            }
            var takesMore: Bool?
            _ = store.look(in: request.slot, at: request.key) { view in
                let isThere = view?.expiry.map { $0 > wallTime } ?? true
                memory.noteRead(request.key, in: request.slot, found: isThere ? view : nil)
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
    /// - Returns: nil: it is to be sent to the leader.
    package func carryOutAtOnce(_ request: RequestView) -> Outcome? {
        guard !request.isCommand else { return nil }
        if request.isWrite {
            return admission.isSole(request.slot)
                ? writeAtOnce(request.operation, key: Array(request.key), in: request.slot) : nil
        }
        return admission.mayReadAtOnce(request.slot, request.consistency)
            ? cold.attempt { readPath.readEntry(Array(request.key), in: request.slot) } : nil
    }

    /// - Returns: the version of what is written; nil: nothing is.
    @inline(__always)
    private func writeAtOnce(
        _ value: UnsafeRawBufferPointer, at key: UnsafeRawBufferPointer, in slot: Slot
    ) -> Version? {
        guard mayPassLog(in: slot), admission.isSole(slot), let replica = replicator.replicasByShard[slot.shard.index],
            admission.takesData(replica),
            writeSets.mayReplaceUnseen(key, in: replica), memory.admitsSet(of: key, in: slot),
            let version = replica.nextVersion
        else { return nil }
        var expiry: Timestamp?
        let entry = PlainEntry(value: value, version: version, timestamp: wallTime)
        if keyEvents.notesEvents, replicator.isBeyondMemory, cold.isCold(key, in: slot) { return nil }
        let events: [NameEvent]? = keyEvents.notesEvents ? keyEvents.eventsOfSet(key, in: replica) : nil
        guard failure == nil, replicator.exchange(entry, key: key, in: replica, expiry: &expiry) else { return nil }
        if events != nil { keyEvents.note(events, version, in: replica) }
        if let expiry { replicator.noteExpiry(from: expiry, to: nil, in: replica) }
        replicator.pass(replica, to: version, leavesEntry: true)
        return version
    }

    /// Where it takes time to be durable, messages would wait for that: not where this node has heard of another one
    /// since it started. Nor for an async database, whose answers must not wait for the sync.
    @inline(__always)
    package func mayPassLog(in slot: Slot) -> Bool {
        switch store.logBypass {
        case .never: false
        case .whileAlone: replicator.peers.isEmpty && !earlyAnswers.asyncDatabases.mayHaveKeys(in: slot)
        case .always: true
        }
    }
}
