import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

/// Owns the node's one `Draft`, in which commands are computed. It fills the draft from the log and the table, and completes it with
/// timers, garbage and flush markers.
package final class WriteSets: ReplicatorAccess {
    /// Slots that have had blocked clients, or have made pages, which no tally counts while they are pending.
    private(set) var watched: SlotSet = SlotSet()

    package let replicator: Replicator
    /// Stored, since reading it from the replicator costs each write a retain and a release.
    let store: any Store
    private let config: ServingConfiguration
    private let snapshots: Snapshots
    private let cold: ColdReads
    let keyspace: Keyspace
    private let watchHistory: WatchHistory
    private let keyEvents: KeyEvents
    let blockedClients: BlockedClients
    private let collector: GarbageCollector
    private let flushMarkers: FlushMarkers
    let memory: MemoryLimits
    private let viewSources: ViewSources

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ snapshots: Snapshots, _ cold: ColdReads, _ keyspace: Keyspace,
        _ watchHistory: WatchHistory, _ keyEvents: KeyEvents, _ blockedClients: BlockedClients, _ collector: GarbageCollector,
        _ flushMarkers: FlushMarkers, _ memory: MemoryLimits, _ viewSources: ViewSources
    ) {
        (self.replicator, self.config, self.snapshots, self.cold, self.keyspace) = (replicator, config, snapshots, cold, keyspace)
        (self.watchHistory, self.keyEvents, self.blockedClients, store) = (
            watchHistory, keyEvents, blockedClients, replicator.store
        )
        (self.collector, self.flushMarkers, self.memory, self.viewSources) = (collector, flushMarkers, memory, viewSources)
    }

    /// The view in use: the node's own, or during a slice that of a long command.
    private(set) lazy var view: ProcedureView = {
        let view: ProcedureView = makeView(behind: nil)
        cold.attemptedDraft = view.draft
        return view
    }()

    /// - Parameter gate: a long command's write set reads through it.
    func makeView(behind gate: Gate?) -> ProcedureView { ProcedureView(of: self, viewSources, behind: gate) }

    /// - Parameters:
    ///   - slot: the one that routed the request.
    ///   - isOfCopy: true shows committed writes only.
    func begin(_ version: Version, in slot: Slot, of replica: Replica, isOfCopy: Bool = false) -> ProcedureView {
        let view = view
        view.draft.begin(version, in: slot, at: wallTime, notesEvents: keyEvents.notesEvents)
        view.draft.setSlots(replica.slots, spansRing: replica.spansRing)
        (view.batch.bytes, view.isOfCopy, view.mayLeaveReplyUnlogged, view.hasEnteredOthers) = (0, isOfCopy, false, false)
        view.draft.notesAccesses = memory.notesAccesses
        view.draft.plainStringBytesMax = config.settings.plainStringBytesMax
        (view.snapshot, view.hasScanned) = (nil, false)
        view.verifiesEntries = !isOfCopy && integrity.verifiesData(of: replica)
        if keyspace.mayBeFlushing(slot) {
            for case let database? in [.zero, Database(in: slot)] { viewSources.noteFlush(of: database, in: view) }
        }
        return view
    }

    /// For a draft that is appended in this turn, so that the records that it has read are still the latest.
    @inline(__always)
    func allowPatches() { view.draft.patchBytesMin = config.settings.patchBytesMin }

    /// Effects that were computed elsewhere may change databases that the draft has not entered. Their markers must count that too.
    private func noteFlushesOfChangedDatabases() {
        var databases: [Database] = []
        view.draft.forEachChanged { entry in
            if let database = entry.database, keyspace.mayBeFlushing(entry.slot), !databases.contains(database) {
                databases.append(database)
            }
        }
        for database in databases where view.draft.flushVersion(of: database) == .zero {
            viewSources.noteFlush(of: database, in: view)
        }
    }

    /// Fills in the record as it is after all writes in the log.
    func read(_ entry: DraftEntry, into draft: Draft) {
        let (slot, replica): (Slot, Replica) = (entry.slot, replica(draft.slot))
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
        guard !view.verifiesEntries || integrity.verify(entry.name, in: slot),
            !store.look(in: slot, at: entry.name, { if let found = $0 { draft.fill(entry, with: found) } })
        else { return }
        if let found = keyspace.tableEntry(Array(entry.name), in: slot) { draft.fill(entry, with: found) }
    }

    /// The same for a long command or part, which may hold only the keys that it reads.
    func readAndHold(_ entry: DraftEntry, into draft: Draft) {
        guard entry.database == nil || view.partKeys?.hold(entry, of: draft) != false else { return }
        read(entry, into: draft)
        guard entry.database != nil, let command = view.command, command.heldKeys != nil else { return }
        command.heldKeys?.add(entry, of: draft)
        // Until now, other requests could add pages to that key.
        draft.newNames = nil
    }

    private var showsPendingWrites: Bool { view.isOfCopy ? has(.showPendingOnCopies) : !has(.runOnTheTable) }

    /// Completes the draft as the slot's next write.
    /// - Parameter findsGarbage: false if it already has its timers and orphaned pages.
    /// - Returns: whether changes were added.
    @discardableResult
    func finish(of replica: Replica, findsGarbage: Bool = true) -> Bool {
        let draft = view.draft
        if !keyspace.flushing.isEmpty, !has(.overlookFlushesOfOtherSlots) { noteFlushesOfChangedDatabases() }
        guard !cold.isAttempting || cold.completeAttempt(of: draft, in: replica, mustSeeHeads: mustSeeHeads(replica)) else {
            return false
        }
        keyEvents.note(draft.events, draft.version, in: replica)
        if blockedClients.areAny {
            draft.forEachChanged { if blockedClients.areAny(in: $0.slot) { blockedClients.noteChange(of: $0.name, in: $0.slot) } }
        }
        if draft.mayHaveQuietChanges {
            watchHistory.noteQuietChanges(of: draft)
        }
        draft.forEachShortLivedKey { watchHistory.noteRemoval(of: Array($0.name), draft.version, in: $0.slot) }
        if draft.makesPages {
            watched.insert(draft.slot)
            draft.forEachChanged { watched.insert($0.slot) }
        }
        let changesMarker: Bool =
            draft.hasFlushes && draft.databasesUnderFlush.count { flushMarkers.updateFlushMarker(of: $0, in: draft, replica) } > 0
        guard mustSeeHeads(replica) else { return changesMarker }
        if !snapshots.isEmpty, !has(.readPiecesAsTheyCome) {
            snapshots.keepPages(changedBy: draft, before: keyspace.latestEntry)
        }
        guard findsGarbage else { return changesMarker }
        let changesTimers: Bool = draft.updateTimers()
        let littered: [Slot] = draft.noteGarbage()
        for slot in littered { collector.note(slot, behind: draft.version) }
        return changesMarker || changesTimers || !littered.isEmpty
    }

    func showing<Result>(_ other: ProcedureView, _ body: () -> Result) -> Result {
        let own: ProcedureView = view
        view = other
        defer { view = own }
        return body()
    }

    /// From now on, writes in the slot read what they replace.
    func watchHeads(in slot: Slot) { watched.insert(slot) }

    /// Completes a write set that the leader has computed for itself, and appends it unless it has read a corrupt entry.
    func propose(_ draft: Draft, in replica: Replica) {
        finish(of: replica)
        let (change, slot): (LogEntry.Change, Slot) = (draft.change, draft.slot)
        draft.end()
        if failure == nil, !integrity.stopIfCorrupt(replica) { replicator.propose(change, in: slot) }
    }
}
