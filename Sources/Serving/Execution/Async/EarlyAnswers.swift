import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// `durability=async`: the leader answers **early**, before a write is committed or a read is confirmed
/// (docs/design/consistency.md#async-databases).
///
/// Only the time of the answer changes. The write goes through the log as usual, tables hold only committed writes, and all other
/// requests wait as usual.
///
/// Invariants: a request is answered early only if it touches nothing but keys of async databases, and a majority has confirmed
/// this leader within the last `asyncLagMax`. A write also requires that every write answered more than `asyncLagMax` ago is
/// committed, and that with it at most `pendingWritesMax` answered writes are not. Each command of a pipeline counts as a write.
package final class EarlyAnswers: ReplicatorAccess {
    package var asyncDatabases: AsyncDatabases = AsyncDatabases()

    /// Above these limits, clients wait for the commit again. They are half of those that stop expiry (`Admission.admitsUpkeep`).
    private static let pendingWritesMax: Int = 1_024
    private static let pendingBytesMax: Int = Limits.pendingBytesPerSlotMax / 8

    package let replicator: Replicator
    private let keyspace: Keyspace
    private let keyEvents: KeyEvents
    private let clearance: Clearance
    private let executor: Executor
    private let inPlaceReads: InPlaceReads

    init(
        _ replicator: Replicator, _ keyspace: Keyspace, _ keyEvents: KeyEvents, _ clearance: Clearance, _ executor: Executor,
        _ inPlaceReads: InPlaceReads
    ) {
        (self.replicator, self.keyspace, self.keyEvents, self.clearance) = (replicator, keyspace, keyEvents, clearance)
        (self.executor, self.inPlaceReads) = (executor, inPlaceReads)
    }

    // MARK: Eligibility

    @inline(__always)
    func allows(_ request: RequestView, in replica: Replica) -> Bool {
        asyncDatabases.areAny && isEarly(request, in: replica)
    }

    @inline(never)
    private func isEarly(_ request: RequestView, in replica: Replica) -> Bool {
        (asyncDatabases.cover(request) || isCoveredByMutant(request.slot)) && !clearance.mayMeetLock(in: request.slot, replica)
            && allows(at: request.consistency, isWrite: request.isWrite, isPipeline: request.isPipeline, in: replica)
    }

    func allows(_ request: ForwardedRequest, in replica: Replica) -> Bool {
        asyncDatabases.areAny
            && (asyncDatabases.cover(request.operation, key: request.key, in: request.slot) || isCoveredByMutant(request.slot))
            && allows(
                at: request.consistency, isWrite: request.operation.isWrite, isPipeline: request.operation.isPipeline, in: replica
            )
    }

    private func isCoveredByMutant(_ slot: Slot) -> Bool {
        has(.answerWholeSlotsEarly) && asyncDatabases.mayHaveKeys(in: slot)
    }

    private func allows(at level: Consistency, isWrite: Bool, isPipeline: Bool, in replica: Replica) -> Bool {
        guard level != .all, failure == nil, let leadership = replica.leadership, clearance.isClear(replica, .forWriteInPlace)
        else { return false }
        guard isWrite else {
            return confirmations.isInContact(leadership, of: replica, countsStopping: true) || has(.readEarlyOutOfContact)
        }
        // A stopping node must commit every acknowledged write before it exits.
        guard !replicator.isStopping, replica.log.pendingCount < Self.pendingWritesMax,
            replica.log.pendingBytes < Self.pendingBytesMax
        else {
            return false
        }
        leadership.earlyWindow.remove(through: replica.log.commit)
        return has(.writeEarlyWithoutBound)
            || confirmations.isInContact(leadership, of: replica, countsStopping: false)
                && leadership.earlyWindow.age(at: now) < settings.asyncLagMax
                && leadership.earlyWindow.writeCount + (isPipeline ? PipelineReply.commandsMax : 1) <= Self.pendingWritesMax
    }

    /// Called every tick, even without requests, so that the first request after an idle period is answered early too.
    func renewContacts() {
        guard asyncDatabases.areAny, !replicator.isGateway, !replicator.isReader else { return }
        let members: [PeerConnection] =
            asyncDatabases.includeZero
            ? replicator.peers.all
            : asyncDatabases.slots.flatMap { replicator.replicasBySlot[$0.index]?.leadership?.flows.map(\.peer) ?? [] }
        for peer in members { confirmations.keepContact(with: peer) }
    }

    // MARK: Writes

    /// Counts a write as soon as it is computed, so that the next one for its log entry finds less room.
    @inline(__always)
    func count(_ write: WaitingWrite, if isEarly: Bool = true, isPipeline: Bool, _ leadership: Leadership?) {
        guard isEarly else { return }
        leadership?.earlyWindow.add(
            writeCount: isPipeline ? PipelineReply.countMax(in: write.answer) : 1, of: write.version, at: now)
    }

    /// Appends an entry whose writes the caller has counted, and answers at once.
    func propose(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership) {
        replicator.propose(entry, in: replica, leadership, isDelayed: true)
        if replicator.reportsChanges { keyEvents.noteEarlyChanges(of: entry, in: replica) }
    }

    /// Whether a failover has undone the write of that version.
    func isUndone(_ version: Version, in slot: Slot, of replica: Replica) -> Bool {
        guard version != .zero, version.epoch < replica.epoch else { return false }
        return replica.bases.next(after: version.epoch).map { $0.base < version }
            ?? (replica.spansRing ? asyncDatabases.areAny : asyncDatabases.mayHaveKeys(in: slot))
    }

    // MARK: Reads

    /// Answers a local client's read without copying the value.
    /// - Returns: the result of `deliver`; nil if it was not called.
    package func readEarly(_ request: RequestView, _ deliver: (RequestView, Reception) -> Bool) -> Bool? {
        guard let replica = replicator.replicasBySlot[request.slot.index], !request.isWrite, allows(request, in: replica)
        else {
            return nil
        }
        var wantsMore: Bool?
        _ = showEarly(request, of: replica) { wantsMore = deliver(request, .answered($0)) }
        return wantsMore
    }

    /// Passes the read's result to `visit`, pending writes included.
    /// - Returns: false if the read needs the general path, which also answers it early.
    func showEarly(_ request: RequestView, of replica: Replica, _ visit: (AnswerView) -> Void) -> Bool {
        switch request.kind {
        case .command(let command): return executor.showLatest(command, in: request.slot, of: replica) { visit(.reply($0)) }
        case .get:
            guard !keyspace.mayBeFlushing(request.slot), replica.lastPending(of: request.key, in: request.slot) == nil else {
                return false
            }
            return inPlaceReads.showCommitted(request) { visit(.value($0)) }
        case .set, .other: return false
        }
    }
}
