import TorcBase
import TorcModel
import TorcWire

/// `durability=async`: the leader answers **early**, before a write is committed or a read is confirmed (docs/design/async.md).
///
/// Only the moment of the answer changes. The write takes the usual way through the log, tables hold committed writes only, and every
/// other request waits for what it always waits for.
///
/// Invariants: only a request that is about keys of an async database, and about nothing else, is answered early. A majority has
/// confirmed this leader within the last `asyncLagMax`. A write is answered early only if all that was answered early more than
/// `asyncLagMax` ago is committed.
extension Replicator {
    /// Beyond this, clients wait for the commit again. It is half of what stops expiry (`mayDoHousekeeping`).
    private static let pendingWritesMax: Int = Limits.pendingWritesPerSlotMax / 8
    private static let pendingBytesMax: Int = Limits.pendingBytesPerSlotMax / 8

    // MARK: Which requests

    @inline(__always)
    func mayAnswerEarly(_ request: RequestView, in replica: Replica) -> Bool {
        asyncDatabases.areAny && isEarly(request, in: replica)
    }

    @inline(never)
    private func isEarly(_ request: RequestView, in replica: Replica) -> Bool {
        (asyncDatabases.cover(request) || isCoveredDefectively(replica.slot))
            && mayAnswerEarly(at: request.consistency, isWrite: request.isWrite, in: replica)
    }

    func mayAnswerEarly(_ request: ForwardedRequest, in replica: Replica) -> Bool {
        asyncDatabases.areAny
            && (asyncDatabases.cover(request.operation, key: request.key, in: request.slot) || isCoveredDefectively(replica.slot))
            && mayAnswerEarly(at: request.consistency, isWrite: request.operation.isWrite, in: replica)
    }

    private func isCoveredDefectively(_ slot: Slot) -> Bool {
        has(.answerWholeSlotsEarly) && asyncDatabases.mayHaveKeys(in: slot)
    }

    private func mayAnswerEarly(at level: Consistency, isWrite: Bool, in replica: Replica) -> Bool {
        guard level != .all, failure == nil, let leadership = replica.leadership, leadership.phase == .open,
            leadership.held.isEmpty, isShown(replica), !isLocked(replica)
        else { return false }
        guard isWrite else { return isInContact(leadership, of: replica, countsStopping: true) || has(.readEarlyOutOfContact) }
        // What a node that stops has answered must be committed before it is gone.
        guard !isStopping, replica.log.pendingCount < Self.pendingWritesMax, replica.log.pendingBytes < Self.pendingBytesMax
        else {
            return false
        }
        return has(.writeEarlyWithoutBound)
            || isInContact(leadership, of: replica, countsStopping: false)
                && leadership.earlyWindow.age(commit: replica.log.commit, now: now) < settings.asyncLagMax
    }

    // MARK: Contact with the members

    /// Whether a majority has answered a question that was asked less than `asyncLagMax` ago. No later epoch was decided before that.
    private func isInContact(_ leadership: Leadership, of replica: Replica, countsStopping: Bool) -> Bool {
        var count: Int = 1
        for flow in leadership.flows where flow.isDeclared && flow.isMember && flow.peer.contact.holds(at: now) {
            if countsStopping || !flow.peer.isStopping { count += 1 }
        }
        return count > replica.memberCount / 2
    }

    /// Every tick. It does not wait for requests, or the first one after a quiet moment would not be answered early.
    func renewContacts() {
        guard asyncDatabases.areAny, !isGateway, !isReader else { return }
        let members: [PeerConnection] =
            asyncDatabases.includeZero
            ? peers.all : asyncDatabases.slots.flatMap { replicasBySlot[$0.index]?.leadership?.flows.map(\.peer) ?? [] }
        for peer in members where peer.isConnected && !peer.isReader && peer.contact.needsRenewal(at: now) {
            guard let node = peer.member?.node else { continue }
            peer.contact.noteRequest(readRounds.next, at: now)
            readRounds.wantWord(of: node)
        }
    }

    // MARK: Writes

    /// Puts a write into the log, for the caller to answer. Its sync and its way to the members follow with `sendUnsentWrites`.
    func enterEarly(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership) {
        replica.share()
        addToLog(entry, of: replica)
        if changes != nil { noteEarlyChanges(of: entry, in: replica) }
        leadership.earlyWindow.note(entry.version, commit: replica.log.commit, now: now)
        unsent.add(bytes: entry.size, of: replica.slot, now: now, delay: settings.asyncDelay)
    }

    /// They also leave with any batch that is synced anyway. So they are durable before a promise that names their position.
    @inline(__always)
    func sendUnsentWritesIfDue() { if let time = unsent.dueAt, time <= now || batch.isAwaited { sendUnsentWrites() } }

    func sendUnsentWrites() {
        for replica in unsent.take().map(replica) {
            if replica.log.durable < replica.log.position { awaitDurability(of: replica) }
            untold.insert(replica.slot)
        }
    }

    /// Whether a failover has undone the write of that version.
    func isUndone(_ version: Version, in replica: Replica) -> Bool {
        guard version != .zero, version.epoch < replica.epoch else { return false }
        return replica.bases.next(after: version.epoch).map { $0.base < version } ?? asyncDatabases.mayHaveKeys(in: replica.slot)
    }

    // MARK: Reads

    /// Answers a read of this node's own client from where it lies.
    /// - Returns: what `hear` returned; nil if it was not called.
    func readEarly(_ request: RequestView, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        guard let replica = replicasBySlot[request.slot.index], !request.isWrite, mayAnswerEarly(request, in: replica) else {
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
        case .command(let command): return showLatest(command, of: replica) { see(.reply($0)) }
        case .get:
            guard !mayBeFlushing(request.slot), replica.log.lastPending(of: request.key) == nil else { return false }
            return showCommitted(request) { see(.value($0)) }
        case .set, .add, .other: return false
        }
    }
}
