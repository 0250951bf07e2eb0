import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Computes consecutive writes of one coordinator in one write set, and appends them as one log entry
/// (docs/design/requests.md#shared-entries). A page that several of them change is then copied, hashed and logged once.
///
/// Invariants:
/// - Between `add` and `close`, nothing else reads or writes the shard. So no client can see a state between two of the writes.
/// - Each write gets the answer that it would get alone, and the entry remembers all their ids.
/// - A client is told the version that they share only if no other of them writes its key. None that tracks keys takes it for that of
///   its own write.
package final class SharedWrites: ReplicatorAccess {
    private struct Group {
        let replica: Replica
        let leadership: Leadership
        let version: Version
        /// The id of the first write.
        let first: RequestID
        /// Whether its writes are answered before the commit (`EarlyAnswers`).
        let isEarly: Bool
        /// Whether members need not remember the ids (`RequestID.isOfPrimary`).
        var isOfPrimary: Bool
        /// True once the client of one of its writes will be told the version.
        var showsVersion: Bool = false
    }

    /// A later write finds a pending record by a scan of its entry, so entries stay short.
    private static let recordsMax: Int = 128
    private static let writesMax: Int = 64
    private static let changedBytesMax: Int = 256 << 10

    private var group: Group?
    private var writes: [WaitingWrite] = []

    package let replicator: Replicator
    private let keyspace: Keyspace
    private let keyEvents: KeyEvents
    private let clearance: Clearance
    private let writeSets: WriteSets
    private let executor: Executor
    private let earlyAnswers: EarlyAnswers
    private let writePath: WritePath

    init(
        _ replicator: Replicator, _ keyspace: Keyspace, _ keyEvents: KeyEvents, _ clearance: Clearance, _ writeSets: WriteSets,
        _ executor: Executor, _ earlyAnswers: EarlyAnswers, _ writePath: WritePath
    ) {
        (self.replicator, self.keyspace, self.keyEvents, self.clearance) = (replicator, keyspace, keyEvents, clearance)
        (self.writeSets, self.executor, self.earlyAnswers, self.writePath) = (writeSets, executor, earlyAnswers, writePath)
    }

    /// False while keys may be cold, since one of those would void the whole write set.
    package var isEnabled: Bool { !replicator.isBeyondMemory }

    var isOpen: Bool { !writes.isEmpty }

    /// Whether the open group could take that request.
    func hasRoom(for request: RequestView, as id: RequestID, in replica: Replica?) -> Bool {
        guard let last = writes.last?.number, let replica, group?.replica === replica, let first = group?.first.number,
            group?.isEarly == earlyAnswers.allows(request, in: replica)
        else { return false }
        let draft: Draft = writeSets.view.draft
        return id.number > last && id.number - first <= SharedAnswers.distanceMax && writes.count < Self.writesMax
            && draft.count < Self.recordsMax && draft.changedBytes < Self.changedBytesMax
            && (!request.isSetWithVersion && group?.showsVersion != true || setsOtherKey(request))
    }

    /// A command shows its keys only by running.
    private func setsOtherKey(_ request: RequestView) -> Bool {
        !request.isCommand
            && (writeSets.view.draft.existingEntry(request.key, in: request.slot) == nil || has(.shareVersionsOfOneKey))
    }

    /// Computes a write behind those of the open group, or as the first of a new one.
    /// - Precondition: no group is open, or it has room.
    /// - Returns: false if nothing was done.
    func add(_ request: RequestView, as id: RequestID, from origin: Origin, in replica: Replica) -> Bool {
        guard !clearance.mayMeetLock(in: request.slot, replica), !keyspace.mayBeFlushing(request.slot),
            isOpen || open(replica, for: request, as: id, from: origin)
        else { return false }
        let view: ProcedureView = writeSets.view
        view.advance(to: request.slot)
        guard let answer = compute(request, as: id, on: view, replica) else {
            if !isOpen { end() }
            return false
        }
        if request.isSetWithVersion { group?.showsVersion = true }
        if request.consistency == .all { group?.isOfPrimary = false }
        let write: WaitingWrite = WaitingWrite(
            version: view.draft.version, timestamp: wallTime, answer: answer, number: id.number,
            consistency: request.consistency, isOfCommandView: request.isCommand, origin: origin, since: now)
        earlyAnswers.count(write, if: group?.isEarly == true, isPipeline: request.isPipeline, group?.leadership)
        writes.append(write)
        return true
    }

    private func open(_ replica: Replica, for request: RequestView, as first: RequestID, from origin: Origin) -> Bool {
        guard clearance.takesData(replica),
            clearance.isLedSteadily(replica) || clearance.isFollowed(replica, by: replica.memberCount / 2),
            let leadership = replica.leadership,
            leadership.phase == .open, replicator.hasRoom(replica), let version = replica.nextVersion
        else { return false }
        group = Group(
            replica: replica, leadership: leadership, version: version, first: first,
            isEarly: earlyAnswers.allows(request, in: replica), isOfPrimary: origin == .coordinator)
        _ = writeSets.begin(version, in: request.slot, of: replica)
        writeSets.allowPatches()
        return true
    }

    private func compute(_ request: RequestView, as id: RequestID, on view: ProcedureView, _ replica: Replica) -> BriefAnswer? {
        switch request.kind {
        case .get, .other: return nil
        case .set(let value):
            guard writeSets.mayReplaceUnseen(request.key, with: value, in: request.slot, of: replica) else { return nil }
            if keyEvents.notesEvents { noteEvents(ofSetting: request, in: view.draft) }
            view.draft.overwrite(request.key, in: request.slot, with: value)
            return BriefAnswer()
        case .command(let command):
            view.draft.settle()
            let start: Draft.Mark = view.draft.mark()
            // Flush markers and walks are kept for one anchor and database, so such a command runs alone.
            guard let result = executor.compute(command, as: id, on: view, replica), !view.hasScanned, !view.hasEnteredOthers,
                !view.draft.hasFlushes
            else {
                view.draft.undo(to: start)
                return nil
            }
            if !result.isBrief { group?.isOfPrimary = false }
            return result.answer
        }
    }

    @inline(never)
    private func noteEvents(ofSetting request: RequestView, in draft: Draft) {
        let entry: DraftEntry = draft.entry(request.key, in: request.slot)
        if !entry.isThere { draft.note(.new, of: entry) }
        draft.note(.set, of: entry)
    }

    /// Appends the open group's entry. Its writes are answered as any others are.
    /// - Returns: the numbers of the requests that have to be admitted anew, because the disk has failed or a record is corrupt.
    func close() -> ClosedRange<UInt64>? {
        guard let group, let last = writes.last?.number else { return nil }
        defer { end() }
        guard executor.finishIfSound(group.replica) else { return group.first.number...last }
        let id: RequestID = RequestID(origin: group.first.origin, number: last)
        let entry: LogEntry = LogEntry(
            writeSets.view.draft, request: group.isOfPrimary ? id.ofPrimary : id, key: [], answer: rememberedAnswer(last: last))
        if group.isEarly {
            earlyAnswers.propose(entry, in: group.replica, group.leadership)
            for write in writes { writePath.responder.answer(write) }
        } else {
            replicator.propose(entry, in: group.replica, group.leadership)
            for write in writes { writePath.answerOnceCommitted(write, group.replica, group.leadership) }
        }
        return nil
    }

    private func rememberedAnswer(last: UInt64) -> BriefAnswer {
        guard writes.count > 1, !has(.forgetSharedRequestIDs) else { return writes[writes.count - 1].answer.remembered }
        var answers: SharedAnswers = SharedAnswers(reserving: writes.count)
        for write in writes { answers.append(write.answer.remembered, distance: last - write.number) }
        return BriefAnswer(answers)
    }

    private func end() {
        writeSets.view.draft.end()
        writes.removeAll(keepingCapacity: true)
        group = nil
    }
}
