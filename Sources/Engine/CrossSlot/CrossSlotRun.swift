import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests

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
        /// The keyspace events of all slots, in their order.
        package var events: [NameEvent] = []
        /// For each command of a transaction, how many of `events` there were at its end.
        package var eventEnds: [Int] = []
        /// The transaction comes after every `Cut` up to this number.
        package var cut: UInt64 = 0
        /// The answers and the effects hold only if these slots, and all that were surveyed, have stayed reserved.
        package let readSlots: Set<Slot>
        /// Of each collection some pages that were used. The next transaction on its key is likely to need them too.
        package var hotPages: [(key: [UInt8], pages: [[UInt8]])] = []
    }

    package enum Progress {
        case needs(Misses)
        case ready(Plan)
        /// It has used up its share of the turn, and has to run on a thread.
        case overran
        /// One of several operations was refused, and the draft has a part of it.
        case mustSeparate
    }

    package struct Settings {
        let layout: DatabaseLayout
        let parameters: Parameters
        /// The changes in one log entry.
        let changesMax: Int
        package var notesEvents: Bool = false
        package var notesAccesses: Bool = false
        /// For the simulator's defect: a guess counts once all slots that it names are reserved.
        package var trustsGuesses: Bool = false

        package init(layout: DatabaseLayout, parameters: Parameters, changesMax: Int) {
            (self.layout, self.parameters, self.changesMax) = (layout, parameters, changesMax)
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
    private let fetched: FetchedSlots = FetchedSlots()
    private let view: CrossSlotView
    private var arrived: [(answer: FetchAnswer, fetch: SlotFetch, slot: Slot)] = []
    /// The surveys that the current round of fetches answers.
    private var asked: [Misses.Survey] = []
    private var fetchedBytes: Int = 0
    private var fetchedCount: Int = 0
    private var runs: Int = 0
    /// Guesses that added less than a quarter to what had been fetched. There are only logarithmically many others.
    private var poorGuesses: Int = 0
    /// What a run on a thread is waiting for.
    private var awaited: Misses?
    private var now: Timestamp = Timestamp(milliseconds: 0)

    /// - Parameters:
    ///   - operations: procedures, or one batch. Several run one after the other.
    ///   - firstSlots: one for each operation. They are reserved in any case.
    package init(_ operations: [Operation], firstSlots: [Slot], for owner: TransactionID, seed: UInt64, _ settings: Settings) {
        (self.operations, self.firstSlots, self.settings) = (operations, firstSlots, settings)
        view = CrossSlotView(of: fetched, for: owner, seed: seed, settings)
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
        view.shortage = view.shortage ?? answer.shortage
        guard let refusal = answer.memoryRefusal else { return }
        for database in fetch.databases(in: slot) { view.memoryRefusals[database] = refusal }
    }

    /// True if starting again after each round of fetches would take quadratic time.
    package var shouldWait: Bool { poorGuesses >= Self.poorGuessesMax }

    /// Call this after each slice of a run that may wait. Its next slice must not begin before these entries have been added.
    package func takeAwaited() -> Misses? { awaited.take() }

    private func wait(for misses: Misses, behind gate: Gate) -> Bool {
        gate.pass {
            awaited = misses
            gate.endSlice()
        }
        guard let arrived = gate.pass({ exchange(&arrived, with: []) }) else { return false }
        for (answer, fetch, slot) in arrived { fetched.add(answer, to: fetch, from: slot) }
        fetched.complete(misses.surveys)
        return fetchedBytes <= Self.fetchedBytesMax
    }

    /// - Parameter gate: lets the run wait for what it misses.
    package func advance(with runner: any ProcedureRunner, at time: Timestamp, waitingBehind gate: Gate? = nil) -> Progress {
        view.awaitFetch = gate.map { gate in { [unowned self] in wait(for: $0, behind: gate) } }
        if runs < Self.runsWithFreshTime { now = time }
        runs += 1
        for (answer, fetch, slot) in exchange(&arrived, with: []) { fetched.add(answer, to: fetch, from: slot) }
        fetched.complete(exchange(&asked, with: []))
        view.begin(in: firstSlots[0], at: now)
        defer { view.draft.end() }
        let progress: Progress = run(with: runner)
        if case .ready(let plan) = progress, plan.answers.allSatisfy(isPartOfPlan) { return progress }
        view.draft.isVoid = true
        return progress
    }

    private func run(with runner: any ProcedureRunner) -> Progress {
        guard !fetched.tickets.isEmpty else { return needDeclaredKeys(by: runner) }
        guard fetchedBytes <= Self.fetchedBytesMax else { return refusal(.refused(.procedureTooLarge)) }
        var answers: [WriteAnswer] = []
        for (operation, slot) in zip(operations, firstSlots) where answers.last.map(isPartOfPlan) != false {
            answers.append(compute(operation, in: slot, with: runner))
        }
        guard !isGuess else {
            if 4 * view.misses.count < fetchedCount { poorGuesses += 1 }
            return needMisses()
        }
        guard !view.hasOverrun else { return .overran }
        if let last = answers.last, !isPartOfPlan(last) { return refusal(last) }
        guard operations.contains(where: \.isWrite) else { return .ready(Plan(answers: answers, readSlots: view.readSlots)) }
        guard view.draft.changedBytes <= view.draft.changedBytesMax else { return refusal(.refused(.procedureTooLarge)) }
        var splitter: EffectSplitter = EffectSplitter(view, changesMax: settings.changesMax)
        splitter.noteMisses()
        guard !isGuess else { return needMisses() }
        let effects: [Slot: [SlotEffects]] = splitter.split()
        return .ready(
            Plan(
                answers: answers, effects: effects, events: view.draft.events ?? [], eventEnds: view.eventEnds, cut: fetched.cut,
                readSlots: view.readSlots, hotPages: splitter.hotPages))
    }

    /// A procedure with a broken WATCH has not begun, so the others can go on without it.
    private func isPartOfPlan(_ answer: WriteAnswer) -> Bool {
        switch answer {
        case .written, .batch: true
        case .aborted: operations.count > 1
        case .conflict, .refused: false
        }
    }

    private func needMisses() -> Progress {
        asked = view.misses.surveys
        return .needs(view.misses)
    }

    private func refusal(_ answer: WriteAnswer) -> Progress {
        operations.count > 1 ? .mustSeparate : .ready(Plan(answers: [answer], readSlots: view.readSlots))
    }

    /// Why a slot refuses a whole operation for lack of room, or nil.
    package var shortage: String? {
        operations.lazy.filter(Shortage.memory.forbids).compactMap { [view] in view.shortage ?? view.memoryRefusals[$0.database] }
            .first
    }

    private var isGuess: Bool {
        guard settings.trustsGuesses, view.misses.surveys.isEmpty else { return !view.misses.isEmpty }
        return view.misses.slots.keys.contains { fetched.tickets[$0] == nil }
    }

    private func needDeclaredKeys(by runner: any ProcedureRunner) -> Progress {
        var keys: [(key: [UInt8], database: Database)] = []
        for case .batch(let items) in operations { keys += items.map { ($0.key, .zero) } }
        for case .procedure(let procedure) in operations {
            let database: Database = procedure.database
            keys += runner.declaredKeys(of: procedure, in: settings.layout)
            keys += procedure.expectations.map { (database.key(of: $0.key), database) }
            for watch in procedure.watches { view.miss(in: database.slot(of: watch.key)) { $0.watches.append(watch) } }
        }
        var seen: [Database: Set<[UInt8]>] = [:]
        // The command that names any other key fails by itself.
        for (key, database) in keys where key.count <= Limits.keyBytesMax && seen[database, default: []].insert(key).inserted {
            let (name, slot): ([UInt8], Slot) = (database.name(of: key), database.slot(of: key))
            if Database(of: name, in: slot) == database { view.miss(key: name, in: slot, withValue: false) }
        }
        for slot in firstSlots { view.miss(in: slot) { _ in } }
        return needMisses()
    }

    private func compute(_ operation: Operation, in slot: Slot, with runner: any ProcedureRunner) -> WriteAnswer {
        let anchor: Slot = operation.database.slot ?? slot
        view.draft.reanchor(at: anchor)
        // The draft finds these by their names alone.
        func isKey(_ item: KeyedWrite) -> Bool { Database(of: item.key, in: anchor) == operation.database }
        var batch: Batch = Batch(draft: view.draft)
        guard case .procedure(let procedure) = operation else {
            guard case .batch(let items) = operation, items.allSatisfy(isKey) else { return .refused(.otherSlot) }
            batch.runner = runner
            return batch.run(items)
        }
        guard procedure.expectations.allSatisfy(isKey) else { return .refused(.otherSlot) }
        // For a collection, `isBroken` decides.
        let unmet: WriteAnswer? = batch.unmet(procedure.expectations) { view.draft.outdatedVersion(of: $0) != nil }
        if let unmet { return unmet }
        guard !procedure.watches.contains(where: isBroken) else { return .aborted(at: 0, .conflict(.nothing)) }
        do { return .written(.reply(try runner.run(procedure, on: view))) } catch { return .refused(error) }
    }

    /// Whether the key has been written at its leader, or by an earlier operation of this run.
    private func isBroken(_ watch: SlotFetch.Watch) -> Bool {
        fetched.brokenWatches.contains(watch) || view.draft.entry(watch.key).cell.pointee.state.isChanged
    }
}

extension Procedure {
    fileprivate var watches: [SlotFetch.Watch] {
        zip(expectations, watchedAt).map { item, position in
            let since: Version = if case .version(let version) = item.write.condition { version } else { position }
            return SlotFetch.Watch(key: item.key, position: since)
        }
    }
}

extension Operation {
    /// A batch spans slots only in database 0.
    fileprivate var database: Database { if case .procedure(let procedure) = self { procedure.database } else { .zero } }
}

extension FetchAnswer {
    /// About what its entries take in memory.
    package var bytes: Int {
        func add(_ sum: Int, _ item: Item) -> Int { sum + 64 + item.name.count + (item.entry?.value.count ?? 0) }
        return items.reduce(walked.reduce(0, add), add)
    }
}
