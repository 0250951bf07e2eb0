import TorcBase
import TorcModel

/// Computes one attempt of a cross-slot transaction, without I/O. Its operations run from their start on what has been fetched, again
/// and again, until a run misses nothing. If the guesses find too little, the last run waits for each entry instead.
///
/// One thread uses it at a time.
package final class CrossSlotRun {
    package struct Plan {
        /// One for each operation.
        package let answers: [WriteAnswer]
        /// The pieces for each slot that changes.
        package var effects: [Slot: [SlotEffects]] = [:]
        /// The answers and the effects hold only if these slots have stayed reserved.
        package let readSlots: Set<Slot>
        /// Of each collection some pages that were used. The next transaction on its key is likely to need them too.
        package var hotPages: [(key: [UInt8], pages: [[UInt8]])] = []
    }

    package enum Progress {
        case needs([Slot: SlotFetch])
        case ready(Plan)
        /// It has used up its share of the turn, and has to run on a thread.
        case overran
        /// One of several operations was refused, and the draft has a part of it.
        case mustSeparate
    }

    package struct Settings {
        let notesEvents: Bool
        let policy: EvictionPolicy
        /// The changes in one log entry.
        let changesMax: Int
        /// For the simulator's defect: a guess counts once all slots that it names are reserved.
        package var trustsGuesses: Bool = false

        package init(notesEvents: Bool, policy: EvictionPolicy, changesMax: Int) {
            (self.notesEvents, self.policy, self.changesMax) = (notesEvents, policy, changesMax)
        }
    }

    /// Above this size of its arguments or of what it has fetched, a run does not fit into a turn.
    private static let bytesOnLoopMax: Int = 1 << 20
    private static let fetchedBytesMax: Int = 2 << 30
    /// From this run on the time stands still, so that a script that makes keys of it comes to an end.
    private static let runsWithFreshTime: Int = 4
    /// Waiting takes a thread and an interpreter, which cost more than a few short runs.
    private static let poorGuessesMax: Int = 8

    private let operations: [Operation]
    private let firstSlots: [Slot]
    private let settings: Settings
    private let transfer: KeyTransfer?
    private let fetched: FetchedSlots
    private let view: CrossSlotView
    private var arrived: [(answer: FetchAnswer, fetch: SlotFetch, slot: Slot)] = []
    private var fetchedBytes: Int = 0
    private var fetchedCount: Int = 0
    private var runs: Int = 0
    /// Guesses that added less than a quarter to what had been fetched. There are only logarithmically many others.
    private var poorGuesses: Int = 0
    /// What a run on a thread is waiting for.
    private var awaited: [Slot: SlotFetch]?
    private var now: Timestamp = Timestamp(milliseconds: 0)

    /// - Parameters:
    ///   - operations: procedures, or one batch, MOVE or COPY. Several run one after the other, and must have no WATCH.
    ///   - firstSlots: they are reserved in any case.
    package init(_ operations: [Operation], firstSlots: [Slot], for owner: TransactionID, seed: UInt64, _ settings: Settings) {
        (self.operations, self.firstSlots, self.settings) = (operations, firstSlots, settings)
        transfer = operations.first.flatMap(KeyTransfer.init)
        fetched = FetchedSlots(places: transfer?.places ?? [])
        view = CrossSlotView(of: fetched, for: owner, seed: seed, policy: settings.policy)
    }

    package var isLarge: Bool {
        if case .procedure(let procedure) = operations[0], procedure.size > Self.bytesOnLoopMax / 4 { return true }
        return fetchedBytes > Self.bytesOnLoopMax
    }

    /// Only queues the answer. `advance` indexes its entries, which a large transaction does off the loop.
    package func add(_ answer: FetchAnswer, to fetch: SlotFetch, from slot: Slot) {
        arrived.append((answer, fetch, slot))
        fetchedBytes += answer.bytes
        fetchedCount += max(answer.items.count, 1)
        fetched.shortage = fetched.shortage ?? answer.shortage
        fetched.memoryRefusal = fetched.memoryRefusal ?? answer.memoryRefusal
    }

    /// True if starting again after each round of fetches would take quadratic time.
    package var shouldWait: Bool { poorGuesses >= Self.poorGuessesMax }

    /// Call this after each slice of a run that may wait. Its next slice must not begin before these entries have been added.
    package func takeAwaited() -> [Slot: SlotFetch]? { awaited.take() }

    private func wait(for misses: [Slot: SlotFetch], behind gate: Gate) -> Bool {
        gate.pass {
            awaited = misses
            gate.endSlice()
        }
        guard let arrived = gate.pass({ exchange(&arrived, with: []) }) else { return false }
        for (answer, fetch, slot) in arrived { fetched.add(answer, to: fetch, from: slot) }
        return fetchedBytes <= Self.fetchedBytesMax
    }

    /// - Parameter gate: lets the run wait for what it misses.
    package func advance(with runner: any ProcedureRunner, at time: Timestamp, waitingBehind gate: Gate? = nil) -> Progress {
        view.awaitFetch = gate.map { gate in { [unowned self] in wait(for: $0, behind: gate) } }
        if runs < Self.runsWithFreshTime { now = time }
        runs += 1
        for (answer, fetch, slot) in exchange(&arrived, with: []) { fetched.add(answer, to: fetch, from: slot) }
        view.begin(at: now, notesEvents: settings.notesEvents)
        defer { view.draft.end() }
        guard !fetched.tickets.isEmpty else { return .needs(declaredKeys(by: runner)) }
        guard fetchedBytes <= Self.fetchedBytesMax else { return refusal(.refused(.procedureTooLarge)) }
        var answers: [WriteAnswer] = []
        for operation in operations where answers.last?.isApplied != false { answers.append(compute(operation, with: runner)) }
        guard !isGuess else {
            if 4 * view.misses.values.reduce(0, { $0 + max($1.names.count, 1) }) < fetchedCount { poorGuesses += 1 }
            return .needs(view.misses)
        }
        guard !view.hasOverrun else { return .overran }
        if let last = answers.last, !last.isApplied { return refusal(last) }
        guard operations.contains(where: \.isWrite) else { return .ready(Plan(answers: answers, readSlots: view.readSlots)) }
        var splitter: EffectSplitter = EffectSplitter(view, changesMax: settings.changesMax)
        guard splitter.fitsLimits else { return refusal(.refused(.procedureTooLarge)) }
        splitter.noteMisses()
        guard !isGuess else { return .needs(view.misses) }
        let effects: [Slot: [SlotEffects]] = splitter.split()
        return .ready(Plan(answers: answers, effects: effects, readSlots: view.readSlots, hotPages: splitter.hotPages))
    }

    private func refusal(_ answer: WriteAnswer) -> Progress {
        operations.count > 1 ? .mustSeparate : .ready(Plan(answers: [answer], readSlots: view.readSlots))
    }

    /// Why a slot refuses a whole operation for lack of room, or nil.
    package var shortage: String? {
        operations.contains(where: Shortage.memory.forbids) ? fetched.shortage ?? fetched.memoryRefusal : nil
    }

    private var isGuess: Bool {
        settings.trustsGuesses ? view.misses.keys.contains { fetched.tickets[$0] == nil } : !view.misses.isEmpty
    }

    private func declaredKeys(by runner: any ProcedureRunner) -> [Slot: SlotFetch] {
        guard transfer == nil else {
            view.ignoresValues = true
            view.miss(key: KeyTransfer.sourceKey, withValue: true)
            view.miss(key: KeyTransfer.targetKey, withValue: false)
            return view.misses
        }
        var keys: [[UInt8]] = []
        for case .batch(let items) in operations { keys += items.map(\.key) }
        view.ignoresValues = keys.isEmpty
        for case .procedure(let procedure) in operations {
            keys += runner.declaredNames(of: procedure) + procedure.expectations.map(\.key)
            if !runner.ignoresValues(procedure) { view.ignoresValues = false }
            for (item, position) in zip(procedure.expectations, procedure.watchedAt) {
                let since: Version = if case .version(let version) = item.write.condition { version } else { position }
                view.miss(in: Slot(key: item.key)) { $0.watches.append(SlotFetch.Watch(key: item.key, position: since)) }
            }
        }
        var seen: Set<[UInt8]> = []
        for key in keys where Self.isFetchable(key) && seen.insert(key).inserted { view.miss(key: key, withValue: false) }
        for slot in firstSlots { view.miss(in: slot) { _ in } }
        return view.misses
    }

    /// The command that names any other key fails by itself.
    private static func isFetchable(_ key: [UInt8]) -> Bool {
        key.count <= Limits.keyBytesMax && Database(of: key, in: FetchedSlots.draftSlot) == .zero
    }

    private func compute(_ operation: Operation, with runner: any ProcedureRunner) -> WriteAnswer {
        if let transfer { return transfer.run(on: view) }
        var batch: Batch = Batch(draft: view.draft)
        guard case .procedure(let procedure) = operation else {
            guard case .batch(let items) = operation, items.allSatisfy({ Self.isFetchable($0.key) })
            else { return .refused(.otherSlot) }
            batch.runner = runner
            return batch.run(items)
        }
        guard procedure.expectations.allSatisfy({ Self.isFetchable($0.key) }) else { return .refused(.otherSlot) }
        // For a collection, `isWatchBroken` decides.
        let unmet: WriteAnswer? = batch.unmet(procedure.expectations) { view.draft.outdatedVersion(of: $0) != nil }
        if let answer = unmet ?? (fetched.isWatchBroken ? .aborted(at: 0, .conflict(.nothing)) : nil) { return answer }
        do { return .written(.reply(try runner.run(procedure, on: view))) } catch { return .refused(error) }
    }
}

extension FetchAnswer {
    /// About what its entries take in memory.
    fileprivate var bytes: Int {
        func add(_ sum: Int, _ item: Item) -> Int { sum + 64 + item.name.count + (item.entry?.value.count ?? 0) }
        return items.reduce(walked.reduce(0, add), add)
    }
}

extension WriteAnswer {
    fileprivate var isApplied: Bool {
        switch self {
        case .written, .batch: true
        case .conflict, .refused, .aborted: false
        }
    }
}
