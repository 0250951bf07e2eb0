import TorcAdmin
import TorcBase
import TorcModel
import TorcRequests

/// The ring as one run of a cross-slot transaction sees it: like a shard of all slots. An entry that has not been fetched reads as missing,
/// and is noted. The run then goes on as a *guess*, only to find out what else it needs. A run on a thread can wait for the entry instead.
///
/// Invariant: `misses` is empty only if the run has seen every entry as its slot has it.
package final class CrossSlotView: SlotView {
    /// Pages that a run uses of one collection before it is taken for a scan.
    private static let scanPagesMin: Int = 6
    /// A scan that waits for its pages fetches all of them once it has used one page for this many of their bytes.
    private static let bytesPerUsedPage: UInt64 = 128 << 10
    /// Leaders do a round's lookups at once, and the transaction keeps them all.
    package static let lookupsMax: Int = 16_384
    /// No entry or ticket has it.
    private static let draftVersion: Version = Version(rawValue: 1)

    package private(set) lazy var draft: Draft = makeDraft()
    let fetched: FetchedSlots
    private let owner: TransactionID
    private let seed: UInt64
    private let settings: CrossSlotRun.Settings
    /// Returns once the entries have been fetched, or with false if they never will be. Nil if the run cannot wait.
    var awaitFetch: ((Misses) -> Bool)?
    package var mayWaitForLocks: Bool { awaitFetch != nil }
    package private(set) lazy var scanner: CrossSlotScanner = CrossSlotScanner(self)
    /// Why some slot takes no more data, and why a database does not.
    var shortage: String?
    var memoryRefusals: [Database: String] = [:]

    private(set) var misses: Misses = Misses()
    private(set) var readSlots: Set<Slot> = []
    /// The pages that this run has read of each collection, in that order.
    private(set) var usedPages: [Draft.PageOwner: [DraftEntry]] = [:]
    private var readAhead: Set<Draft.PageOwner> = []
    private var accessed: Set<UnsafeMutablePointer<DraftEntry.Cell>> = []
    private var isInspecting: Bool = false
    /// The members that all runs so far have had looked up.
    private var lookupCount: Int = 0
    private var draws: UInt64 = 0
    private(set) var hasOverrun: Bool = false
    /// True if a command that adds data has been let through.
    private(set) var needsRoom: Bool = false
    /// For each command of a transaction, how many keyspace events the draft had at its end.
    private(set) var eventEnds: [Int] = []

    init(of fetched: FetchedSlots, for owner: TransactionID, seed: UInt64, _ settings: CrossSlotRun.Settings) {
        (self.fetched, self.owner, self.seed, self.settings) = (fetched, owner, seed, settings)
    }

    private func makeDraft() -> Draft {
        let draft: Draft = Draft { [unowned self] entry, _ in read(entry) }
        draft.idVersionOfSlot = { [unowned self] in ticket(of: $0) }
        (draft.layout, draft.notesAccesses) = (settings.layout, settings.notesAccesses)
        return draft
    }

    func begin(in slot: Slot, at now: Timestamp) {
        draft.begin(Self.draftVersion, in: slot, at: now, notesEvents: settings.notesEvents)
        draft.setSlots(.all, spansRing: true)
        (draft.scope, draft.changedBytesMax, draws) = (.allSlots, Limits.effectBytesMax, 0)
        (misses, readSlots, usedPages, readAhead, accessed) = (Misses(), [], [:], [], [])
        (hasOverrun, needsRoom, eventEnds) = (false, false, [])
    }

    package func noteEndOfCommand() { if let count = draft.events?.count { eventEnds.append(count) } }

    // MARK: Missing

    /// - Parameter noteMisses: notes what is needed.
    /// - Returns: true if that has been fetched now. Otherwise the run goes on as a guess.
    func fetch(_ noteMisses: () -> Void) -> Bool {
        let wasGuess: Bool = draft.isGuess
        noteMisses()
        guard !wasGuess, awaitFetch?(misses) == true else { return false }
        (misses, draft.isGuess) = (Misses(), false)
        return true
    }

    func miss(key: [UInt8], in slot: Slot, withValue: Bool) {
        misses.note(key: key)
        miss(in: slot) {
            $0.isInspection = isInspecting && ($0.isInspection || $0.names.isEmpty)
            $0.names.append(key)
            if withValue { $0.wantsLongValues = true }
        }
    }

    func miss(in slot: Slot, _ add: (inout SlotFetch) -> Void) {
        draft.isGuess = true
        add(&misses.slots[slot, default: SlotFetch(for: owner)])
    }

    func miss(_ survey: Misses.Survey) {
        draft.isGuess = true
        misses.add(survey)
    }

    private func missAllPages(of collection: Draft.PageOwner) {
        misses.note(key: fetched.collections[collection]?.key ?? [])
        let bytes: Int = Int(clamping: fetched.collections[collection]?.pageBytes ?? 0)
        miss(Misses.Survey(walk: .pages(of: collection.id), indices: collection.slot.indices, bytes: bytes))
    }

    /// A slot's ticket is a version that none of its entries has, so new collections get their ids from it.
    private func ticket(of slot: Slot) -> Version {
        if fetched.tickets[slot] == nil { _ = fetch { miss(in: slot) { _ in } } }
        return fetched.tickets[slot] ?? Self.draftVersion
    }

    // MARK: Reading

    private func read(_ entry: DraftEntry) {
        guard entry.database != nil else { return read(page: entry) }
        guard let item = fetched[entry], !item.isElided else {
            if fetch({ miss(key: Array(entry.name), in: entry.slot, withValue: true) }) { read(entry) }
            return
        }
        readSlots.insert(entry.slot)
        if let found = item.entry { draft.fill(entry, with: found) }
        // No listing has an expired key, so it counts as new if it is set again (`NewNames`).
        if !entry.isThere { entry.cell.pointee.version = .zero }
    }

    /// Reads a key, but leaves it unread if it is a long string. An unread entry counts as being there.
    package func loadUnlessLong(_ key: DraftEntry) {
        guard key.kind == .unread else { return }
        guard fetched[key] != nil || fetch({ miss(key: Array(key.name), in: key.slot, withValue: false) }) else {
            return key.cell.pointee.state = DraftEntry.State(kind: .nothing)
        }
        guard let item = fetched[key], item.isElided, item.entry?.isExpired(at: draft.now) == false else {
            return draft.load(key)
        }
        readSlots.insert(key.slot)
    }

    private func read(page entry: DraftEntry) {
        guard let id = CollectionID(ofName: entry.name), case let collection = Draft.PageOwner(id: id, slot: entry.slot),
            let hasAllPages = fetched.collections[collection]?.hasAllPages
        else { return }
        if let item = fetched[entry] {
            usedPages[collection, default: []].append(entry)
            if let found = item.entry { draft.fill(entry, with: found) }
        } else if !hasAllPages, fetch({ miss(page: Array(entry.name), of: collection) }) {
            read(page: entry)
        }
    }

    private func miss(page name: [UInt8], of collection: Draft.PageOwner) {
        misses.note(key: fetched.collections[collection]?.key ?? [])
        miss(in: collection.slot) { $0.names.append(name) }
        guard awaitFetch != nil, let used = usedPages[collection]?.count, used >= Self.scanPagesMin,
            UInt64(used) * Self.bytesPerUsedPage >= fetched.collections[collection]?.pageBytes ?? 0
        else { return }
        missAllPages(of: collection)
    }

    /// How many leaves to fetch on each side of a missing page. It grows with the run's use of the collection, so a scan takes a
    /// logarithmic number of runs. Only the first miss of a run gets any.
    package func takeReadAhead(of id: CollectionID, in slot: Slot) -> Int {
        let collection: Draft.PageOwner = Draft.PageOwner(id: id, slot: slot)
        let used: Int = usedPages[collection]?.count ?? 0
        return used >= Self.scanPagesMin && readAhead.insert(collection).inserted ? 2 * used : 0
    }

    /// Whether the key's leader has the collection as this run sees it, and the run lacks some of its pages.
    package func isAtLeader(_ key: DraftEntry) -> Bool {
        guard let id = key.head?.id, case let collection = Draft.PageOwner(id: id, slot: key.slot) else { return false }
        return fetched.collections[collection]?.hasAllPages == false
            && !([key] + usedPages[collection, default: []]).contains { $0.cell.pointee.state.isChanged }
    }

    /// Has the leader look members up, instead of sending a page for each. A guess finds none.
    /// - Returns: as `ProcedureRunner.scores`; nil if the pages have to be fetched after all.
    /// - Precondition: `isAtLeader(key)`.
    package func scores(of members: [[UInt8]], at key: DraftEntry) -> [Double]? {
        let walks: [SlotFetch.Walk] = stride(from: 0, to: members.count, by: SlotFetch.Walk.membersMax).map {
            .members(Array(members[$0...].prefix(SlotFetch.Walk.membersMax)), of: Array(key.name))
        }
        let missing: [SlotFetch.Walk] = walks.filter { fetched.scores[$0] == nil }
        guard missing.isEmpty || lookupCount + members.count <= Self.lookupsMax else { return nil }
        if !missing.isEmpty { lookupCount += members.count }
        let bytes: Int = members.reduce(0) { $0 + $1.count } / max(walks.count, 1)
        func missLookups() {
            misses.note(key: Array(key.name))
            for walk in missing { miss(Misses.Survey(walk: walk, indices: key.slot.indices, bytes: bytes)) }
        }
        guard missing.isEmpty || fetch(missLookups) else { return members.map { _ in .nan } }
        let scores: [Double] = walks.flatMap { fetched.scores[$0] ?? [] }
        return scores.count == members.count ? scores : nil
    }

    /// A guess gets the head back, so that it goes on to the next collection.
    package func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? {
        guard let id = head.head?.id, case let collection = Draft.PageOwner(id: id, slot: source) else { return head }
        guard head.head?.pageBytes ?? 0 <= draft.changedBytesMax else { return nil }
        _ = ticket(of: target)
        guard fetched.collections[collection]?.hasAllPages != false || fetch({ missAllPages(of: collection) }), !draft.isGuess
        else { return head }
        var batch: Batch = Batch(draft: draft)
        batch.names = { prefix, _ in self.pageNames(of: collection, under: head, withPrefix: prefix) }
        batch.bytesMax = draft.changedBytesMax
        return batch.withOwnPages(head, from: source, to: target)
    }

    /// The names that may be pages of a collection whose stored pages have all been fetched.
    private func pageNames(of collection: Draft.PageOwner, under head: Content, withPrefix prefix: [UInt8]) -> [[UInt8]] {
        var names: [[UInt8]] = fetched.collections[collection]?.pageNames ?? []
        // A head counts its pages.
        guard fetched.collections[collection]?.head?.bytes != head.bytes else { return names }
        for page in scanner.newNames().entries(after: prefix, in: collection.slot) {
            guard page.name.starts(with: prefix) else { break }
            if fetched[page]?.entry == nil { names.append(Array(page.name)) }
        }
        return names
    }

    // MARK: Whole databases

    package func enter(_ database: Database) -> Bool { true }
    package func keyCount(of database: Database) -> Int { scanner.keyCount(of: database) }
    package func randomName(of database: Database) -> [UInt8]? { scanner.randomName(of: database) }
    package func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { scanner.mark(of: name) }

    package func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        scanner.names(withPrefix: prefix, in: slot, after: after, countMax: countMax)
    }

    package func slotWithKeys(from start: Int, withPrefix prefix: [UInt8]) -> Slot? {
        scanner.slotWithKeys(from: start, withPrefix: prefix)
    }

    package func resume(at mark: KeyMark, in slot: Slot, withPrefix prefix: [UInt8]) -> [UInt8]? {
        scanner.resume(at: mark, in: slot, withPrefix: prefix)
    }

    package func occupiedDatabases() -> Set<Database> { Set([settings.layout.zero] + Database.others) }

    // MARK: The rest of a slot

    /// The same numbers in every run.
    package func draw() -> UInt64 {
        draws += 1
        return seed &+ draws &* 0xD1B5_4A32_D192_ED03
    }

    package func undo(to mark: Draft.Mark) { draft.undo(to: mark) }
    package func noteOverrun() { hasOverrun = true }
    /// The leaders verified the records when they were fetched.
    package func verifyReadEntries() {}
    package var isOfCopy: Bool { false }
    package var isTurnLong: Bool { false }
    package func allowUnloggedReply() {}

    /// False, so that every command that needs room asks for it.
    package var hasRoom: Bool { false }
    package func memoryRefusal(in database: Database) -> String? { memoryRefusals[database] }

    package func shortage(for write: Write) -> String? {
        guard write.action != .keep else { return nil }
        if shortage == nil { needsRoom = true }
        return shortage
    }

    /// No reply is made in pieces here.
    package func keep(_ head: DraftEntry) -> UInt64 { 0 }
    package var waiters: ((Wait.Line) -> Int)? { nil }

    // MARK: The use of keys

    /// Leaders count the use of a key when it is fetched, except of those that `body` is the first to read.
    package func inspecting<Result, Failure: Error>(_ body: () throws(Failure) -> Result) throws(Failure) -> Result {
        isInspecting = true
        defer { isInspecting = false }
        return try body()
    }

    package func evictionPolicy(of database: Database) -> EvictionPolicy { settings.parameters[database].policy }
    package func noteAccess(to entry: DraftEntry) { accessed.insert(entry.cell) }
    package func touch(_ entry: DraftEntry) { accessed.insert(entry.cell) }
    package func noteLookups(_ count: Int, misses: Int, in database: Database) {}

    package func use(of entry: DraftEntry) -> KeyUse {
        let stored: KeyUse? = fetched[entry]?.use
        let sinceWrite: UInt64 = draft.now.milliseconds.less(draft.timestamp(of: entry).milliseconds)
        return KeyUse(
            idleMilliseconds: accessed.contains(entry.cell) ? 0 : min(stored?.idleMilliseconds ?? .max, sinceWrite),
            frequency: stored?.frequency ?? KeyUse.newKeyFrequency)
    }
}
