import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Computes reads, and keeps their results until a majority has confirmed the leader and the writes that they show are committed.
package final class ReadPath: ReplicatorAccess {
    private var hasLateGroups: Bool = false

    package let replicator: Replicator
    private let runState: RunState
    private let responder: Responder
    private let cold: ColdReads
    private let keyspace: Keyspace
    private let keyQueries: KeyQueries
    private let watchHistory: WatchHistory
    private let clearance: Clearance
    private let waitingRequests: WaitingRequests
    private let heldReads: HeldReads
    private let memory: MemoryLimits
    private let longCommandQueue: LongCommandQueue
    private let writeSets: WriteSets
    private let executor: Executor
    private let backupCuts: BackupCuts
    private let backupReader: BackupReader
    private let storedCommits: StoredCommits
    private let participant: Participant
    private let provisional: ProvisionalResponder
    private let inPlaceReads: InPlaceReads
    private let earlyAnswers: EarlyAnswers

    init(
        _ replicator: Replicator, _ runState: RunState, _ responder: Responder, _ cold: ColdReads, _ keyspace: Keyspace,
        _ keyQueries: KeyQueries, _ watchHistory: WatchHistory, _ clearance: Clearance, _ waitingRequests: WaitingRequests,
        _ heldReads: HeldReads, _ memory: MemoryLimits, _ longCommandQueue: LongCommandQueue, _ writeSets: WriteSets,
        _ executor: Executor, _ backupCuts: BackupCuts, _ backupReader: BackupReader, _ storedCommits: StoredCommits,
        _ participant: Participant, _ provisional: ProvisionalResponder, _ inPlaceReads: InPlaceReads,
        _ earlyAnswers: EarlyAnswers
    ) {
        (self.replicator, self.runState, self.responder, self.cold) = (replicator, runState, responder, cold)
        (self.keyspace, self.keyQueries, self.watchHistory, self.clearance) = (keyspace, keyQueries, watchHistory, clearance)
        (self.waitingRequests, self.heldReads, self.memory) = (waitingRequests, heldReads, memory)
        (self.longCommandQueue, self.writeSets, self.executor) = (longCommandQueue, writeSets, executor)
        (self.backupCuts, self.backupReader, self.storedCommits) = (backupCuts, backupReader, storedCommits)
        (self.participant, self.provisional, self.inPlaceReads) = (participant, provisional, inPlaceReads)
        self.earlyAnswers = earlyAnswers
    }

    func onCommit() { heldReads.isDue = heldReads.isDue || heldReads.reads.hasOthers || hasLateGroups }

    /// Answers a read at `one` from the committed writes of this node's copy.
    func readCopy(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica, isAttempt: Bool) {
        let outcome: Outcome? = cold.attempt(if: isAttempt) {
            guard case .procedure(let procedure) = request.operation else {
                let outcome: Outcome = read(request, of: replica)
                guard let joined = JoinedRead(request, outcome: outcome, isTurnLong: false) else { return outcome }
                return join(joined, onCopy: replica, in: request.slot)
            }
            return executor.readCopy(procedure, in: request.slot, of: replica)
        }
        if let outcome { responder.respond(.outcome(outcome), to: request.number, at: origin) }
    }

    /// - Returns: `interrupted` if the copy cannot answer, so that the coordinator asks the leader.
    private func join(_ read: JoinedRead, onCopy replica: Replica, in slot: Slot) -> Outcome {
        guard !read.isLong, !runState.isTurnLong() else { return .refused(.interrupted) }
        let view: ProcedureView = writeSets.begin(replica.log.commit, in: slot, of: replica, isOfCopy: true)
        defer { view.draft.end() }
        let outcome: Outcome = read.outcome(in: view)
        guard failure == nil else { return .unavailable(responder.failureReason) }
        // A table that was just copied or repaired may be ahead of the log in parts.
        return view.draft.latestVersion > replica.log.commit || outcome == .refused(.damaged) ? .refused(.interrupted) : outcome
    }

    /// Joins paged strings as they are after all writes in the log.
    private func join(_ read: JoinedRead, in slot: Slot, of replica: Replica) -> Outcome {
        let view: ProcedureView = writeSets.begin(replica.log.position, in: slot, of: replica)
        defer { view.draft.end() }
        view.verifiesEntries = false
        let outcome: Outcome = read.outcome(in: view)
        return failure == nil ? outcome : .unavailable(responder.failureReason)
    }

    /// Answers a GET of this node's own client at once, so that it counts towards no limit on waiting reads.
    /// - Returns: nil if it has to wait for a member, a write or the disk, or if the string is paged.
    package func readLocally(_ key: [UInt8], in slot: Slot, at consistency: Consistency) -> Outcome? {
        guard clearance.mayReadLocally(replica(slot), in: slot, at: consistency) else { return nil }
        return cold.attempt { readEntry(key, in: slot) }.flatMap { $0.pagedStringBytes == 0 ? $0 : nil }
    }

    func read(_ request: ForwardedRequest, of replica: Replica) -> Outcome {
        if case .procedure(let procedure) = request.operation { return executor.read(procedure, in: request.slot, of: replica) }
        if case .lock(.ask(let version)) = request.operation {
            return storedCommits.answer(about: SlotLock.ID(slot: request.slot, version: version), replica)
        }
        // A validation whose copy had to be repaired meanwhile.
        if case .crossSlot = request.operation { return .refused(.interrupted) }
        guard case .query(let query) = request.operation else { return readEntry(request.key, in: request.slot) }
        if case .holders(let version) = query, earlyAnswers.isUndone(version, in: request.slot, of: replica) { return .notFound }
        let answer = answer(to: query, in: request.slot, of: replica)
        guard failure == nil else { return .unavailable(responder.failureReason) }
        return answer.map { .answer($0) } ?? .refused(.batchTooLarge)
    }

    func readEntry(_ key: [UInt8], in slot: Slot) -> Outcome {
        let entry = memory.noteRead(key, in: slot, found: keyspace.visibleEntry(key, in: slot))
        guard failure == nil else { return .unavailable(responder.failureReason) }
        return entry.map { .found($0) } ?? .notFound
    }

    /// The read's result after all writes in the log, committed or not. Nil for a query that is answered from the table later.
    private func snapshot(for request: ForwardedRequest, of replica: Replica) -> Outcome? {
        guard !has(.readWhenConfirmed) else { return nil }
        guard keyspace.verifyRecord(request.key, in: request.slot) else { return integrity.corruption(in: replica) }
        let outcome: Outcome
        switch request.operation {
        case .get:
            outcome =
                memory.noteRead(request.key, in: request.slot, found: keyspace.latestEntry(request.key, in: request.slot)).map {
                    .found($0)
                }
                ?? .notFound
        case .query(.entries(let keys)):
            let found: [Entry?]? = entries(of: keys) {
                has(.readKeysApart) && $0 == keys.first
                    ? keyspace.visibleEntry($0, in: request.slot) : keyspace.latestEntry($0, in: request.slot)
            }
            for (key, entry) in zip(keys, found ?? []) { _ = memory.noteRead(key, in: request.slot, found: entry) }
            outcome = found.map { .answer(.entries($0)) } ?? .refused(.batchTooLarge)
        case .query(.entriesSince(let keys, let floor)):
            if floor == .zero, keys.count == 1, keyspace.latestEntry(keys[0], in: request.slot) == nil {
                watchHistory.noteWatch(of: keys[0], in: request.slot)
            }
            outcome =
                entries(of: keys) { keyspace.latestEntry($0, in: request.slot) }.map {
                    .answer(.entriesAt($0, replica.log.position))
                }
                ?? .refused(.batchTooLarge)
        case .procedure(let procedure): return executor.read(procedure, in: request.slot, of: replica)
        default: return nil
        }
        return failure == nil ? outcome : .unavailable(responder.failureReason)
    }

    /// - Returns: nil if the result exceeds a frame.
    private func entries(of keys: [[UInt8]], _ entry: (_ key: [UInt8]) -> Entry?) -> [Entry?]? {
        var entries: [Entry?] = []
        var bytes = 0
        for key in keys {
            let entry = entry(key)
            bytes += 64 + (entry?.value.count ?? 0)
            guard bytes <= Limits.replyBytesMax else { return nil }
            entries.append(entry)
        }
        return entries
    }

    /// - Returns: nil if the result exceeds a frame.
    private func answer(to query: SlotQuery, in slot: Slot, of replica: Replica) -> SlotAnswer? {
        switch query {
        case .entries(let keys):
            return entries(of: keys) { keyspace.visibleEntry($0, in: slot) }.map { .entries($0) }
        case .entriesSince(let keys, _):
            // A table that is being repaired or has just been copied may be ahead of the log.
            return entries(of: keys) { keyspace.visibleEntry($0, in: slot) }.map { entries in
                .entriesAt(entries, entries.reduce(replica.log.commit) { max($0, $1?.version ?? .zero) })
            }
        case .keys(let after, let countMax):
            return keyQueries.keys(in: nil, after: after, countMax: Int(countMax), in: slot)
        case .names(let space, let after, let countMax):
            return keyQueries.keys(in: space, after: after, countMax: Int(countMax), in: slot)
        case .holders(let version): return .count(UInt64(holders(of: version, in: replica)))
        case .place(let mark, let after): return keyQueries.key(of: mark, after: after, in: slot)
        case .randomKey: return keyQueries.randomKey()
        case .emptySlots:
            return .slots(
                SlotSet(replica.slots.filter { replica.tally(of: $0).keys == 0 && !clearance.mayMeetLock(in: $0, replica) }).words
            )
        case .page(let after, let known, let takesLarge, let cut):
            return backupReader.page(after: after, known: known, takesLarge: takesLarge, in: slot, at: cut)
        case .openCut: return .count(backupCuts.openCut())
        case .closeCut(let number): return .count(number)
        }
    }

    /// How many other members have `version` durably; 0 until the leader has it too.
    private func holders(of version: Version, in replica: Replica) -> Int {
        guard let leadership = replica.leadership, let configuration = replica.configuration else { return 0 }
        // In an async database a member may have it first, and that one copy is no majority.
        guard version <= max(replica.log.durable, replica.log.commit) else { return 0 }
        return leadership.flows.count {
            configuration.members.contains($0.member) && $0.isDeclared && $0.acknowledged >= version
        }
    }

    /// Starts a linearizable read. It sees all writes in the log and no later ones, so a pipeline keeps its order. It is answered once those
    /// writes are committed, and a majority has confirmed since now that no later epoch can have begun.
    func startRead(
        _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, isAttempt: Bool = false
    ) {
        if case .crossSlot(let step) = request.operation {
            return participant.serve(step, request, from: origin, replica, isAttempt: isAttempt)
        }
        // Not only when it is answered: a transaction may reserve the slot before then.
        if case .query(let query) = request.operation, let cut = query.cut {
            backupCuts.note(cut)
            if backupCuts.mustMark(for: request, replica) { backupCuts.mark(replica, at: cut) }
        }
        let isEarly: Bool = earlyAnswers.allows(request, in: replica)
        var joined: JoinedRead?
        let attempt: Outcome?? = cold.attempt(if: isAttempt) {
            let outcome: Outcome? = snapshot(for: request, of: replica)
            joined = outcome.flatMap { JoinedRead(request, outcome: $0, isTurnLong: runState.isTurnLong()) }
            guard let joined, !joined.isLong else { return outcome }
            return join(joined, in: request.slot, of: replica)
        }
        guard let outcome = attempt, !runState.isAwaiting else { return }
        if integrity.stopIfCorrupt(replica) { return waitingRequests.hold(request, from: origin, replica) }
        if let joined, joined.isLong {
            return longCommandQueue.begin(request, joining: joined, hasScanned: writeSets.view.hasScanned, from: origin, replica)
        }
        if case .refused = outcome, longCommandQueue.hasOverrun(request) {
            return longCommandQueue.begin(request, hasScanned: writeSets.view.hasScanned, from: origin, replica)
        }
        // A joined value has memory of its own, and only waiting reads count towards a limit.
        if isEarly, joined == nil, let outcome, !isProcedureOfSeveralDatabases(request) {
            return responder.respond(.outcome(outcome), to: request.number, at: origin)
        }
        heldReads.awaitConfirmation(of: request, from: origin, replica, outcome: outcome)
    }

    private func isProcedureOfSeveralDatabases(_ request: ForwardedRequest) -> Bool {
        if case .procedure = request.operation { writeSets.view.hasEnteredOthers } else { false }
    }

    /// - Returns: true if further reads, which had to wait for these, may run now.
    func answerReads() -> Bool {
        heldReads.isDue = false
        hasLateGroups = inPlaceReads.settle()
        guard !heldReads.reads.isEmpty else { return false }
        let wasFull: Bool = heldReads.isFull
        answerConfirmedReads()
        return wasFull && !heldReads.isFull
    }

    private func answerConfirmedReads() {
        heldReads.reads.take(through: has(.readWithoutConfirmation) ? confirmations.askedRound : confirmations.heardRound) {
            read in
            let replica = read.replica
            guard let leadership = replica.leadership, !leadership.isOpening, !replica.isSealed, !replica.isDisputed
            else { return false }
            guard !replica.isCorrupt else {
                // The result may be corrupt, so it is read again after the repair.
                read.snapshot = nil
                // A procedure would see what is pending by then.
                if case .procedure = read.request.operation {
                    responder.respond(.again, to: read.request.number, at: read.origin)
                    return true
                }
                return false
            }
            guard read.after <= replica.log.commit, read.round <= confirmations.askedRound,
                confirmations.isConfirmed(read.round, replica, leadership)
            else { return false }
            // It reads the tables of all shards that this node leads.
            if case .query(.randomKey) = read.request.operation, provisional.holdsBack(readFrom: read.since) {
                return false
            }
            let outcome: Outcome = read.snapshot ?? self.read(read.request, of: replica)
            // After a repair the pages of a string are joined by a new attempt.
            responder.respond(
                outcome.pagedStringBytes == 0 ? .outcome(outcome) : .again, to: read.request.number, at: read.origin)
            return true
        }
    }

    /// Drops the reads that their coordinators have given up. Slow reads ask for another round, since members come and go.
    func onTick() {
        inPlaceReads.onTick()
        guard !heldReads.reads.isEmpty else { return }
        if heldReads.reads.hasOthers { heldReads.hurry() }
        heldReads.reads.removeAll { replicator.timeoutClock.since($0.since) >= settings.requestTimeout }
        for read in heldReads.reads.filter({ now.since($0.since) > .milliseconds(100) }) {
            if read.replica.leadership != nil { confirmations.want(for: read.replica) }
        }
    }

    /// The copy may no longer be shown, so the reads that await a confirmation have to be admitted again.
    func withdrawReads(of replica: Replica) -> [WaitingRead] {
        let waiting: [WaitingRead] = takeReads(of: replica)
        for group in inPlaceReads.takeReadGroups(of: replica) { responder.end(group, .void) }
        return waiting
    }

    /// This node no longer leads the shard.
    func handBackReads(of replica: Replica) {
        for group in inPlaceReads.takeReadGroups(of: replica) { responder.endSoon(group, .void) }
        for read in takeReads(of: replica) { responder.respond(.again, to: read.request.number, at: read.origin) }
    }

    private func takeReads(of replica: Replica) -> [WaitingRead] {
        defer { heldReads.reads.removeAll { $0.replica === replica } }
        return heldReads.reads.filter { $0.replica === replica }
    }
}
