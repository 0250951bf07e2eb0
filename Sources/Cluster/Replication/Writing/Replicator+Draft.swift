import TorcBase
import TorcEngine
import TorcModel
import TorcStore

/// Writes of more than one step are computed in the node's one `Draft`.
extension Replicator {
    func beginDraft(_ version: Version, of replica: Replica) -> ProcedureView {
        let view = view
        view.draft.begin(version, in: replica.slot, at: wallTime, notesEvents: notesEvents)
        (view.batch.bytes, view.isOfCopy, view.mayLeaveReplyUnlogged) = (0, false, false)
        view.draft.notesAccesses = notesAccesses
        view.snapshot = nil
        view.verifiesEntries = integrity.verifiesData(of: replica)
        if mayBeFlushing(replica.slot) { view.draft.flushVersion = verifiedFlush(of: replica)?.version ?? .zero }
        return view
    }

    /// What is under its name after all writes in the log.
    func read(_ entry: DraftEntry, into draft: Draft) {
        let replica = replica(draft.slot)
        if let earlier = view.snapshot?.entries[Array(entry.name)] {
            if let earlier { draft.fill(entry, with: earlier) }
            return
        }
        if replica.log.pendingCount > 0, showsPendingWrites,
            replica.log.lastPending(of: entry.name, where: { draft.fill(entry, from: $0) }) != nil
        {
            return
        }
        // After a failed check the draft is discarded.
        guard !view.verifiesEntries || integrity.verify(entry.name, in: replica),
            !store.look(in: draft.slot, at: entry.name, { if let found = $0 { draft.fill(entry, with: found) } })
        else { return }
        if let found = tableEntry(Array(entry.name), of: replica) { draft.fill(entry, with: found) }
    }

    private var showsPendingWrites: Bool { view.isOfCopy ? has(.showPendingOnCopies) : !has(.runOnTheTable) }

    /// The draft is to be the slot's next write.
    /// - Parameter findsGarbage: false if its changes have the timers, and name the pages that lose their heads, already.
    /// - Returns: whether this has added to its changes.
    @discardableResult
    func finishDraft(of replica: Replica, findsGarbage: Bool = true) -> Bool {
        let draft = view.draft
        guard !cold.isAttempting || completeAttempt(of: draft, in: replica) else { return false }
        note(draft.events, draft.version, in: replica)
        if procedures.waiters.areAny(in: replica.slot) {
            draft.forEachChanged { procedures.waiters.noteChange(of: $0.name, in: replica.slot) }
        }
        if draft.mayHaveQuietChanges {
            draft.forEachQuietChange { procedures.quiet.note($0, in: replica.slot, from: $1, to: draft.version) }
        }
        if draft.makesPages { procedures.watched.insert(replica.slot) }
        let changesMarker: Bool = draft.flushVersion != .zero && updateFlushMarker(in: draft, of: replica)
        guard mustSeeHeads(replica) else { return changesMarker }
        if !procedures.snapshots.isEmpty, !has(.readPiecesAsTheyCome) {
            procedures.snapshots.keepPages(changedBy: draft) { latestEntry($0, of: replica) }
        }
        guard findsGarbage else { return changesMarker }
        let changesTimers: Bool = draft.updateTimers()
        guard draft.noteGarbage() else { return changesMarker || changesTimers }
        collector.note(replica.slot, behind: draft.version)
        return true
    }

    /// As `apply` of its entry of the log, for who needs none.
    func applyDraft(to replica: Replica) {
        let draft = view.draft
        draft.forEachChanged { entry in
            guard entry.isThere else { return remove(key: Array(entry.name), in: replica, by: draft.version) }
            var plain = PlainEntry(value: entry.bytes, version: draft.version, timestamp: draft.now)
            (plain.expiry, plain.isCollection) = (entry.expiry, entry.kind == .collection)
            if entry.bytes.count < Limits.largeValueBytes, putInPlace(plain, key: entry.name, in: replica) { return }
            if let copy = draft.copy(of: entry) { put(copy, key: Array(entry.name), in: replica) }
        }
    }

    /// A write that no client has asked for.
    func enterOwn(_ change: LogEntry.Change, key: [UInt8] = [], _ version: Version, in replica: Replica) {
        let entry = LogEntry(version: version, request: RequestID(own: version), timestamp: wallTime, key: key, change: change)
        append(CollectionOfOne(entry), to: replica)
        untold.insert(replica.slot)
    }
}
