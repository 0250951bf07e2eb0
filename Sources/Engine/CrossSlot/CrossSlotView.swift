import TorcBase
import TorcModel

/// Database 0 as one run of a cross-slot transaction sees it. An entry that has not been fetched reads as missing, and is noted. The run
/// then goes on as a *guess*, only to find out what else it needs. A run on a thread can wait for the entry instead.
///
/// Invariant: `misses` is empty only if the run has seen every entry as its slot has it.
package final class CrossSlotView: SlotView {
    /// Pages that a run uses of one collection before it is taken for a scan.
    private static let scanPagesMin: Int = 6
    /// A scan that waits for its pages fetches all of them once it has used one page for this many of their bytes.
    private static let bytesPerUsedPage: UInt64 = 128 << 10

    package private(set) lazy var draft: Draft = Draft { [unowned self] entry, _ in read(entry) }
    let fetched: FetchedSlots
    private let owner: TransactionID
    private let seed: UInt64
    private let policy: EvictionPolicy
    /// True if the commands only ask whether keys exist.
    var ignoresValues: Bool = false
    /// Returns once the entries have been fetched, or with false if they never will be. Nil if the run cannot wait.
    var awaitFetch: (([Slot: SlotFetch]) -> Bool)?
    package private(set) lazy var scanner: CrossSlotScanner = CrossSlotScanner(self)

    private(set) var misses: [Slot: SlotFetch] = [:]
    private(set) var readSlots: Set<Slot> = []
    /// The pages that this run has read of each collection, in that order.
    private(set) var usedPages: [CollectionID: [DraftEntry]] = [:]
    private var readAhead: Set<CollectionID> = []
    private var draws: UInt64 = 0
    private(set) var hasOverrun: Bool = false
    /// True if a command that adds data has been let through.
    private(set) var needsRoom: Bool = false

    init(of fetched: FetchedSlots, for owner: TransactionID, seed: UInt64, policy: EvictionPolicy) {
        (self.fetched, self.owner, self.seed, self.policy) = (fetched, owner, seed, policy)
    }

    func begin(at now: Timestamp, notesEvents: Bool) {
        draft.begin(FetchedSlots.draftVersion, in: FetchedSlots.draftSlot, at: now, notesEvents: notesEvents)
        (draft.scope, draws) = (.allSlots, 0)
        (misses, readSlots, usedPages, readAhead, hasOverrun, needsRoom) = ([:], [], [:], [], false, false)
        scanner.begin()
    }

    /// - Parameter noteMisses: notes what is needed.
    /// - Returns: true if that has been fetched now. Otherwise the run goes on as a guess.
    func fetch(_ noteMisses: () -> Void) -> Bool {
        let wasGuess: Bool = draft.isGuess
        noteMisses()
        guard !wasGuess, awaitFetch?(misses) == true else { return false }
        (misses, draft.isGuess) = ([:], false)
        return true
    }

    func noteRead(_ slot: Slot) { readSlots.insert(slot) }

    // MARK: Reading

    private func read(_ entry: DraftEntry) {
        let name: [UInt8] = Array(entry.name)
        guard Space(of: name, in: draft.slot) == nil else { return read(page: entry, name) }
        guard let item = fetched[name], !item.isElided || ignoresValues else {
            if fetch({ miss(key: name, withValue: !ignoresValues) }) { read(entry) }
            return
        }
        readSlots.insert(fetched.slot(of: name))
        if let found = item.entry { draft.fill(entry, with: found) }
    }

    private func read(page entry: DraftEntry, _ name: [UInt8]) {
        guard let alias = CollectionID(ofName: entry.name), let collection = fetched.collection(alias) else { return }
        if let item = fetched[name] {
            usedPages[alias, default: []].append(entry)
            if let found = item.entry { draft.fill(entry, with: found) }
        } else if !collection.hasAllPages, fetch({ miss(page: name, of: collection, usedPages[alias]?.count ?? 0) }) {
            read(page: entry, name)
        }
    }

    private func miss(page name: [UInt8], of collection: FetchedSlots.Collection, _ usedCount: Int) {
        let location: FetchedSlots.Location = collection.location
        miss(in: location.slot) { $0.names.append(location.id.name(ofPage: name, in: location.slot)) }
        if awaitFetch != nil, usedCount >= Self.scanPagesMin, UInt64(usedCount) * Self.bytesPerUsedPage >= collection.pageBytes {
            missAllPages(of: collection)
        }
    }

    func miss(key: [UInt8], withValue: Bool) {
        miss(in: fetched.slot(of: key)) {
            $0.names.append(fetched.name(of: key))
            if withValue { $0.wantsLongValues = true }
        }
    }

    func missAllPages(of collection: FetchedSlots.Collection) {
        miss(in: collection.location.slot) { $0.walk = .pages(of: collection.location.id) }
    }

    func miss(in slot: Slot, _ add: (inout SlotFetch) -> Void) {
        draft.isGuess = true
        add(&misses[slot, default: SlotFetch(for: owner)])
    }

    /// How many leaves to fetch on each side of a missing page. It grows with the run's use of the collection, so a scan takes a
    /// logarithmic number of runs. Only the first miss of a run gets any.
    package func takeReadAhead(of alias: CollectionID) -> Int {
        let used: Int = usedPages[alias]?.count ?? 0
        return used >= Self.scanPagesMin && readAhead.insert(alias).inserted ? 2 * used : 0
    }

    /// The names that may be pages of a collection.
    /// - Returns: nil if some have not been fetched, which is then noted.
    func pageNames(of id: CollectionID) -> [[UInt8]]? {
        let collection: FetchedSlots.Collection? = fetched.collection(id)
        if let collection, !collection.hasAllPages {
            return fetch { missAllPages(of: collection) } ? pageNames(of: id) : nil
        }
        let prefix: [UInt8] = id.name(in: .pages, of: draft.slot)
        var names: [[UInt8]] = collection?.pageNames ?? []
        draft.forEachChanged { page in
            if page.name.starts(with: prefix), case let name = Array(page.name), fetched[name]?.entry == nil {
                names.append(name)
            }
        }
        return names
    }

    package func duplicate(_ head: Content, from source: Slot, to target: Slot) -> Content? {
        guard let id = head.head?.id else { return head }
        var batch: Batch = Batch(draft: draft)
        batch.names = { _, _ in self.pageNames(of: id) }
        batch.bytesMax = Limits.effectBytesMax
        return batch.withOwnPages(head, from: source, to: target)
    }

    // MARK: Listing keys

    /// All keys come in one page, whatever `countMax` is. Unless the prefix has a hash tag, that takes every slot.
    package func names(withPrefix prefix: [UInt8], in _: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        let slots: [Slot] = Slot(ofKeysWithPrefix: prefix).map { [$0] } ?? Array(Slot.all)
        guard let listing = fetched.listings[prefix], listing.completeSlots.count == slots.count else {
            guard fetch({ missKeys(withPrefix: prefix, in: slots) }) else { return NamePage(names: [], next: nil) }
            return names(withPrefix: prefix, in: draft.slot, after: after, countMax: countMax)
        }
        readSlots.formUnion(slots)
        var names: [[UInt8]] = listing.keys.values.joined().filter {
            $0.withUnsafeBytes { draft.existingEntry($0, in: draft.slot) }?.cell.pointee.state.isChanged != true
        }
        draft.forEachChanged { entry in
            guard entry.isThere, entry.name.starts(with: prefix), Space(of: entry.name, in: draft.slot) == nil else { return }
            names.append(Array(entry.name))
        }
        // Slots answer in any order, and every run is to do the same.
        return NamePage(names: names.sorted { $0.lexicographicallyPrecedes($1) }, next: nil)
    }

    func missKeys(withPrefix prefix: [UInt8], in slots: some Sequence<Slot>) {
        for slot in slots where fetched.listings[prefix]?.completeSlots.contains(slot) != true {
            miss(in: slot) { $0.walk = .keys(prefix: prefix) }
        }
    }

    private var allKeys: [[UInt8]] { names(withPrefix: [], in: draft.slot, after: nil, countMax: .max).names }

    /// Its draft has one slot, and so one database.
    package func enter(_ database: Database) -> Bool { false }
    package func slotWithKeys(from start: Int) -> Slot? { nil }
    package func occupiedDatabases() -> Set<Database> { [.zero] }
    package func keyCount(of database: Database) -> Int { allKeys.count }
    package func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { nil }
    package func resume(at mark: KeyMark, in slot: Slot) -> [UInt8]? { nil }

    package func randomName(of database: Database) -> [UInt8]? {
        let keys: [[UInt8]] = allKeys
        return keys.isEmpty ? nil : keys[Int(draw() >> 16) % keys.count]
    }

    // MARK: The rest of a slot

    /// The same numbers in every run.
    package func draw() -> UInt64 {
        draws += 1
        return seed &+ draws &* 0xD1B5_4A32_D192_ED03
    }

    package func undo(to mark: Draft.Mark) { draft.undo(to: mark) }
    package func noteOverrun() { hasOverrun = true }
    package var isOfCopy: Bool { false }
    package var isTurnLong: Bool { false }
    package func allowUnloggedReply() {}
    /// The transaction began at the latest level.
    package func obstacle(to level: FeatureLevel) -> String? { nil }

    /// False, so that every command that needs room asks for it.
    package var hasRoom: Bool { false }
    package func memoryRefusal(in database: Database) -> String? { fetched.memoryRefusal }

    package func shortage(for write: Write) -> String? {
        guard write.action != .keep else { return nil }
        if fetched.shortage == nil { needsRoom = true }
        return fetched.shortage
    }

    // Leaders count the use of a key when it is fetched, so it has just been used.
    package func evictionPolicy(of database: Database) -> EvictionPolicy { policy }
    package func noteAccess(to entry: DraftEntry) {}
    package func touch(_ entry: DraftEntry) {}
    package func noteLookups(_ count: Int, misses: Int, in database: Database) {}
    package func use(of entry: DraftEntry) -> KeyUse { KeyUse(idleMilliseconds: 0, frequency: 0) }

    /// No reply is made in pieces here.
    package func keep(_ head: DraftEntry) -> UInt64 { 0 }
    package var waiters: ((Wait.Line) -> Int)? { nil }
}
