import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// Owns the node's one `Draft`, in which commands are computed. It fills the draft from the log and the table, and completes it with
/// timers, garbage and flush markers.
package final class WriteSets: ServingPart {
    /// Slots that have had blocked clients, or have made pages, which no tally counts while they are pending.
    private(set) var watched: SlotSet = SlotSet()
    /// The view in use: the node's own, or during a slice that of a long command.
    private(set) lazy var view = ProcedureView(at: service)

    func begin(_ version: Version, of replica: Replica) -> ProcedureView {
        let view = view
        view.draft.begin(version, in: replica.slot, at: wallTime, notesEvents: keyEvents.notesEvents)
        (view.batch.bytes, view.isOfCopy, view.mayLeaveReplyUnlogged) = (0, false, false)
        view.draft.notesAccesses = memory.notesAccesses
        view.snapshot = nil
        view.verifiesEntries = integrity.verifiesData(of: replica)
        if keyspace.mayBeFlushing(replica.slot) {
            view.draft.flushVersion = keyspace.verifiedFlush(of: replica)?.version ?? .zero
        }
        return view
    }

    /// Fills in the record as it is after all writes in the log.
    func read(_ entry: DraftEntry, into draft: Draft) {
        let replica = replica(draft.slot)
        if let earlier = view.snapshot?.entries[Array(entry.name)] {
            if let earlier { draft.fill(entry, with: earlier) }
            return
        }
        if replica.log.pendingCount > 0, showsPendingWrites,
            replica.lastPending(of: entry.name, where: { draft.fill(entry, from: $0) }) != nil
        {
            return
        }
        // After a failed check the draft is discarded.
        guard !view.verifiesEntries || integrity.verify(entry.name, in: replica),
            !store.look(in: draft.slot, at: entry.name, { if let found = $0 { draft.fill(entry, with: found) } })
        else { return }
        if let found = keyspace.tableEntry(Array(entry.name), of: replica) { draft.fill(entry, with: found) }
    }

    private var showsPendingWrites: Bool { view.isOfCopy ? has(.showPendingOnCopies) : !has(.runOnTheTable) }

    /// Completes the draft as the slot's next write.
    /// - Parameter findsGarbage: false if it already has its timers and orphaned pages.
    /// - Returns: whether changes were added.
    @discardableResult
    func finish(of replica: Replica, findsGarbage: Bool = true) -> Bool {
        let draft = view.draft
        guard !cold.isAttempting || cold.completeAttempt(of: draft, in: replica) else { return false }
        keyEvents.note(draft.events, draft.version, in: replica)
        if blockedClients.areAny(in: replica.slot) {
            draft.forEachChanged { blockedClients.noteChange(of: $0.name, in: replica.slot) }
        }
        if draft.mayHaveQuietChanges {
            watchHistory.noteQuietChanges(of: draft)
        }
        if draft.makesPages { watched.insert(replica.slot) }
        let changesMarker: Bool = draft.flushVersion != .zero && keyspace.updateFlushMarker(in: draft, of: replica)
        guard mustSeeHeads(replica) else { return changesMarker }
        if !executor.snapshots.isEmpty, !has(.readPiecesAsTheyCome) {
            executor.snapshots.keepPages(changedBy: draft) { keyspace.latestEntry($0, of: replica) }
        }
        guard findsGarbage else { return changesMarker }
        let changesTimers: Bool = draft.updateTimers()
        guard draft.noteGarbage() else { return changesMarker || changesTimers }
        collector.note(replica.slot, behind: draft.version)
        return true
    }

    func showing<Result>(_ other: ProcedureView, _ body: () -> Result) -> Result {
        let own: ProcedureView = view
        view = other
        defer { view = own }
        return body()
    }

    /// From now on, writes in the slot read what they replace.
    func watchHeads(in slot: Slot) { watched.insert(slot) }
}
