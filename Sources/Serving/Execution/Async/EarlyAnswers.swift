import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// `durability=async`: the leader answers **early**, before a write is committed or a read is confirmed (docs/design/async.md).
///
/// Only the moment of the answer changes. The write takes the usual way through the log, tables hold committed writes only, and every
/// other request waits for what it always waits for.
///
/// Invariants: only a request that is about keys of an async database, and about nothing else, is answered early. A majority has
/// confirmed this leader within the last `asyncLagMax`. A write is answered early only if all that was answered early more than
/// `asyncLagMax` ago is committed.
package final class EarlyAnswers: ServingPart {
    package var asyncDatabases: AsyncDatabases = AsyncDatabases()

    /// Beyond this, clients wait for the commit again. It is half of what stops expiry (`Admission.admitsUpkeep`).
    private static let pendingWritesMax: Int = Limits.pendingWritesPerSlotMax / 8
    private static let pendingBytesMax: Int = Limits.pendingBytesPerSlotMax / 8

    // MARK: Which requests

    @inline(__always)
    func allows(_ request: RequestView, in replica: Replica) -> Bool {
        asyncDatabases.areAny && isEarly(request, in: replica)
    }

    @inline(never)
    private func isEarly(_ request: RequestView, in replica: Replica) -> Bool {
        (asyncDatabases.cover(request) || isCoveredDefectively(replica.slot))
            && allows(at: request.consistency, isWrite: request.isWrite, in: replica)
    }

    func allows(_ request: ForwardedRequest, in replica: Replica) -> Bool {
        asyncDatabases.areAny
            && (asyncDatabases.cover(request.operation, key: request.key, in: request.slot) || isCoveredDefectively(replica.slot))
            && allows(at: request.consistency, isWrite: request.operation.isWrite, in: replica)
    }

    private func isCoveredDefectively(_ slot: Slot) -> Bool {
        has(.answerWholeSlotsEarly) && asyncDatabases.mayHaveKeys(in: slot)
    }

    private func allows(at level: Consistency, isWrite: Bool, in replica: Replica) -> Bool {
        guard level != .all, failure == nil, let leadership = replica.leadership, admission.isClear(replica, .forWriteInPlace)
        else { return false }
        guard isWrite else {
            return confirmations.isInContact(leadership, of: replica, countsStopping: true) || has(.readEarlyOutOfContact)
        }
        // What a node that stops has answered must be committed before it is gone.
        guard !replicator.isStopping, replica.log.pendingCount < Self.pendingWritesMax,
            replica.log.pendingBytes < Self.pendingBytesMax
        else {
            return false
        }
        return has(.writeEarlyWithoutBound)
            || confirmations.isInContact(leadership, of: replica, countsStopping: false)
                && leadership.earlyWindow.age(commit: replica.log.commit, now: now) < settings.asyncLagMax
    }

    /// Every tick. It does not wait for requests, or the first one after a quiet moment would not be answered early.
    func renewContacts() {
        guard asyncDatabases.areAny, !replicator.isGateway, !replicator.isReader else { return }
        let members: [PeerConnection] =
            asyncDatabases.includeZero
            ? replicator.peers.all
            : asyncDatabases.slots.flatMap { replicator.replicasByShard[$0.shard.index]?.leadership?.flows.map(\.peer) ?? [] }
        for peer in members { confirmations.keepContact(with: peer) }
    }

    // MARK: Writes

    /// Appends a write that the caller answers at once.
    func propose(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership) {
        replicator.propose(entry, in: replica, leadership, isDelayed: true)
        if replicator.reportsChanges { keyEvents.noteEarlyChanges(of: entry, in: replica) }
    }

    /// Whether a failover has undone the write of that version.
    func isUndone(_ version: Version, in replica: Replica) -> Bool {
        guard version != .zero, version.epoch < replica.epoch else { return false }
        return replica.bases.next(after: version.epoch).map { $0.base < version } ?? asyncDatabases.mayHaveKeys(in: replica.slot)
    }

    // MARK: Reads

    /// Answers a read of this node's own client from where it lies.
    /// - Returns: what `hear` returned; nil if it was not called.
    package func readEarly(_ request: RequestView, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        guard let replica = replicator.replicasByShard[request.slot.shard.index], !request.isWrite, allows(request, in: replica)
        else {
            return nil
        }
        var takesMore: Bool?
        _ = showEarly(request, of: replica) { takesMore = hear(request, .answered($0)) }
        return takesMore
    }

    /// Shows what a read finds after all writes in the log.
    /// - Returns: false if it has to go the way of other requests, where it is answered early too.
    func showEarly(_ request: RequestView, of replica: Replica, _ see: (AnswerView) -> Void) -> Bool {
        switch request.kind {
        case .command(let command): return executor.showLatest(command, of: replica) { see(.reply($0)) }
        case .get:
            guard !keyspace.mayBeFlushing(request.slot), replica.lastPending(of: request.key) == nil else { return false }
            return service.inPlaceReads.showCommitted(request) { see(.value($0)) }
        case .set, .add, .other: return false
        }
    }
}
