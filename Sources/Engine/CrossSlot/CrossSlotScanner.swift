import TorcBase
import TorcModel
import TorcRequests

/// Lists, counts and draws keys for a cross-slot transaction: those that the slots had when they were locked, as the run has changed
/// them so far. A guess finds no keys in the slots that it lacks, so a script's loop over them ends.
///
/// A walk lists and locks the slots that it has reached, and a bounded multiple of them. So it takes few rounds of fetches.
package final class CrossSlotScanner {
    /// Below this many keys, further slots are likely to cost more in rounds than in names.
    private static let fewKeys: Int = 1_024
    private static let drawnNamesMax: Int = 16

    /// The owner.
    private unowned let view: CrossSlotView
    private var marks: [KeyMark: [UInt8]] = [:]

    init(_ view: CrossSlotView) { self.view = view }

    private var draft: Draft { view.draft }
    private var listings: [[UInt8]: FetchedSlots.Listing] { view.fetched.listings }

    // MARK: Listing

    /// For a walk that will visit all keys with the prefix, so that one round fetches them.
    /// - Returns: false if the run goes on as a guess.
    package func listAll(of database: Database, withPrefix prefix: [UInt8]) -> Bool {
        list(database.name(of: prefix), in: Self.indices(of: database, withPrefix: prefix))
    }

    private static func indices(of database: Database, withPrefix prefix: [UInt8]) -> Range<Int> {
        (database.slot ?? Slot(ofKeysWithPrefix: prefix))?.indices ?? 0..<Slot.count
    }

    /// - Returns: false if the run goes on as a guess.
    private func list(_ prefix: [UInt8], in indices: Range<Int>) -> Bool {
        let first: Int = firstUnlisted(from: indices.lowerBound, withPrefix: prefix)
        return first >= indices.upperBound
            || view.fetch { view.miss(Misses.Survey(walk: .keys(prefix: prefix), indices: first..<indices.upperBound)) }
    }

    private func firstUnlisted(from start: Int, withPrefix prefix: [UInt8]) -> Int {
        listings[prefix].map { $0.unlisted.first(from: start)?.index ?? Slot.count } ?? start
    }

    func slotWithKeys(from start: Int, withPrefix prefix: [UInt8]) -> Slot? {
        var start: Int = start
        while start < Slot.count {
            let unlisted: Int = firstUnlisted(from: start, withPrefix: prefix)
            let next: Slot? = [listings[prefix]?.occupied.first(from: start), newNames().firstSlot(from: start)]
                .compactMap(\.self).min()
            if let next, next.index < unlisted {
                if !names(withPrefix: prefix, in: next, after: nil, countMax: 1).names.isEmpty { return next }
                start = next.index + 1
                continue
            }
            let listedCount: Int = Slot.count - (listings[prefix]?.unlisted.count ?? Slot.count)
            let ahead: Int = max(1, listedCount * (listings[prefix]?.keyCount ?? 0 < Self.fewKeys ? 16 : 2))
            guard unlisted < Slot.count, list(prefix, in: unlisted..<min(unlisted + ahead, Slot.count)) else { break }
        }
        return nil
    }

    func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        guard list(prefix, in: slot.indices) else { return NamePage(names: [], next: nil) }
        let resumed: [UInt8]? = after.flatMap { $0.lexicographicallyPrecedes(prefix) ? nil : $0 }
        let listed: [[UInt8]] = listings[prefix]?.keys[slot] ?? []
        let start: Int = resumed.map { name in listed.indices.partition { !name.lexicographicallyPrecedes(listed[$0]) } } ?? 0
        // One more than is wanted shows whether the walk ends here.
        var found: [[UInt8]] = []
        for name in listed[start...] where entry(name, in: slot)?.kind != .nothing {
            found.append(name)
            if found.count > countMax { break }
        }
        if case let added = addedNames(withPrefix: prefix, in: slot, after: resumed, countMax: countMax), !added.isEmpty {
            found = Set(found + added).sorted { $0.lexicographicallyPrecedes($1) }
        }
        return NamePage(names: Array(found.prefix(countMax)), next: found.count > countMax ? found[countMax - 1] : nil)
    }

    private func addedNames(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> [[UInt8]] {
        let space: Space? = Space(of: prefix, in: slot)
        func isAdded(_ entry: DraftEntry) -> Bool {
            entry.cell.pointee.state.isChanged && entry.isThere && Space(of: entry.name, in: slot) == space
        }
        // A walk begins behind its prefix, which may be a name too.
        var added: [[UInt8]] = after == nil && entry(prefix, in: slot).map(isAdded) == true ? [prefix] : []
        for entry in newNames().entries(after: after ?? prefix, in: slot) {
            guard added.count <= countMax, entry.name.starts(with: prefix) else { break }
            if isAdded(entry) { added.append(Array(entry.name)) }
        }
        return added
    }

    private func entry(_ name: [UInt8], in slot: Slot) -> DraftEntry? {
        name.withUnsafeBytes { draft.existingEntry($0, in: slot) }
    }

    func newNames() -> NewNames {
        let index: NewNames = draft.newNames ?? NewNames(pending: [])
        draft.newNames = index
        index.update(from: draft)
        return index
    }

    // MARK: Cursors

    func mark(of name: [UInt8]) -> KeyMark? {
        let mark: KeyMark = KeyMark(of: name)
        guard marks[mark] ?? name == name else { return nil }
        marks[mark] = name
        return mark
    }

    /// A cursor may come from an earlier transaction, or from a SCAN outside of any.
    func resume(at mark: KeyMark, in slot: Slot, withPrefix prefix: [UInt8]) -> [UInt8]? {
        marks[mark] ?? (list(prefix, in: slot.indices) ? listings[prefix]?.keys[slot]?.first { KeyMark(of: $0) == mark } : nil)
    }

    // MARK: Counting and drawing

    /// What the database had when it was locked; nil if the run goes on as a guess.
    package func census(of database: Database) -> FetchAnswer.Census? {
        if view.fetched.censuses[database] == nil {
            let indices: Range<Int> = Self.indices(of: database, withPrefix: [])
            _ = view.fetch { view.miss(Misses.Survey(walk: .census(database), indices: indices)) }
        }
        return view.fetched.censuses[database]
    }

    /// A census may count keys that have just expired, so a listing goes first if there is one.
    func keyCount(of database: Database) -> Int {
        let (prefix, indices): ([UInt8], Range<Int>) = (database.name(of: []), Self.indices(of: database, withPrefix: []))
        var changed: [DraftEntry] = []
        draft.forEachChanged { if $0.database == database { changed.append($0) } }
        let present: Int = changed.count(where: \.isThere)
        if firstUnlisted(from: indices.lowerBound, withPrefix: prefix) >= indices.upperBound {
            guard list(prefix, in: indices), let listing = listings[prefix] else { return 0 }
            return listing.keyCount + present - changed.count(where: listing.contains)
        }
        let stored: Int = Int(clamping: census(of: database)?.keys ?? 0)
        if case let unread = changed.filter({ view.fetched[$0] == nil }), !unread.isEmpty {
            _ = view.fetch { for key in unread { view.miss(key: Array(key.name), in: key.slot, withValue: false) } }
        }
        return max(stored + present - changed.count { view.fetched[$0]?.entry?.isExpired(at: FetchedSlots.longAgo) == false }, 0)
    }

    /// In database 0, a key of the first slot that has any, from a random one on.
    func randomName(of database: Database) -> [UInt8]? {
        if let slot = database.slot { return randomName(withPrefix: database.name(of: []), in: slot) }
        for start in [draw(below: Slot.count), 0] {
            var next: Slot? = slotWithKeys(from: start, withPrefix: [])
            while let slot = next {
                if let name = randomName(withPrefix: [], in: slot) { return name }
                next = slotWithKeys(from: slot.index + 1, withPrefix: [])
            }
            if draft.isGuess { break }
        }
        return nil
    }

    private func randomName(withPrefix prefix: [UInt8], in slot: Slot) -> [UInt8]? {
        guard list(prefix, in: slot.indices) else { return nil }
        let listed: [[UInt8]] = listings[prefix]?.keys[slot] ?? []
        let skipped: Int = draw(below: max(listed.count, 1))
        for after in [skipped > 0 ? listed[skipped - 1] : nil, nil] {
            let page: [[UInt8]] = names(withPrefix: prefix, in: slot, after: after, countMax: Self.drawnNamesMax).names
            if !page.isEmpty { return page[draw(below: page.count)] }
        }
        return nil
    }

    private func draw(below bound: Int) -> Int { Int(view.draw() >> 16) % bound }
}
