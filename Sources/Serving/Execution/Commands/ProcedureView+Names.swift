import TorcBase
import TorcEngine
import TorcModel

/// The names of a slot as a procedure sees them: the table's, changed by pending writes and by the draft.
///
/// Invariant: once a walk has begun, every name that a pending write changes has an entry in the draft. So the table is right about
/// any name that has none, and a walk need not read values.
extension ProcedureView {
    private typealias Sighting = (name: [UInt8], isLive: Bool)

    /// The fewest entries that one call asks of the store, so that a run of deleted names is skipped in few calls.
    private static let walkCountMin: Int = 64

    /// Flushed names that one call skips before they count as expired ones do.
    private static let flushedSkipsMax: Int = 10_000

    /// True if a flush hides every key of the database that the table has.
    private var isTableFlushed: Bool {
        draft.flushVersion != .zero
            && (draft.flushVersion > replica.log.commit || service.keyspace.unflushedKeys(of: replica) == 0)
    }

    private var prefixOfKeys: [UInt8] { Space.database.name(of: [], in: slot) }
    private func has(_ name: [UInt8]) -> Bool { draft.entry(name).isThere }

    func names(withPrefix prefix: [UInt8], after: [UInt8]?, countMax: Int) -> NamePage {
        let index: NewNames = newNames()
        let resumed: [UInt8]? = after.flatMap { $0.lexicographicallyPrecedes(prefix) ? nil : $0 }
        let start: [UInt8] = resumed ?? prefix
        // One more than is wanted shows whether the walk ends here.
        var found: [Sighting] = stored(withPrefix: prefix, after: start, count: countMax + 1)
        let end: [UInt8]? = found.count > countMax ? found.last?.name : nil
        var added: [[UInt8]] = resumed == nil && has(prefix) ? [prefix] : []
        for entry in index.entries(after: start) {
            guard added.count <= countMax, entry.name.starts(with: prefix), end?.lexicographicallyPrecedes(entry.name) != true
            else { break }
            if draft.entry(entry.name).isThere, added.last?.elementsEqual(entry.name) != true { added.append(Array(entry.name)) }
        }
        if !added.isEmpty { found = Self.merge(found, added) }
        return NamePage(
            names: found.prefix(countMax).filter(\.isLive).map(\.name),
            next: found.count > countMax ? found[countMax - 1].name : nil)
    }

    @discardableResult
    func beginNewNames() -> NewNames {
        let index: NewNames = NewNames(pending: enterPendingNames())
        draft.newNames = index
        return index
    }

    private func newNames() -> NewNames {
        let index: NewNames = draft.newNames ?? beginNewNames()
        index.update(from: draft)
        return index
    }

    private func enterPendingNames() -> [DraftEntry] {
        var names: Set<[UInt8]> = []
        for entry in replica.log.entries(after: replica.log.commit) { entry.forEachChange { name, _ in names.insert(name) } }
        // The order of a set differs between runs, and the order of a draft's entries is that of its effects.
        return names.sorted { $0.lexicographicallyPrecedes($1) }.map { $0.withUnsafeBytes(draft.unread) }
    }

    /// The table's next names. Expired ones count, which bounds the work. Deleted ones do not, so that a script that deletes a
    /// page and starts again makes progress.
    private func stored(withPrefix prefix: [UInt8], after start: [UInt8], count: Int) -> [Sighting] {
        let flushVersion: Version = prefix.starts(with: prefixOfKeys) ? draft.flushVersion : .zero
        guard flushVersion == .zero || !isTableFlushed else { return [] }
        var found: [Sighting] = []
        var next: [UInt8]? = start
        var skipped: Int = 0
        while next != nil, found.count < count {
            let wanted: Int = count - found.count
            var seen: [(name: [UInt8], isExpired: Bool, entry: DraftEntry?)] = []
            var isBeyond: Bool = false
            next = service.keyspace.walkNames(in: slot, after: next, countMax: max(wanted, Self.walkCountMin)) { view in
                isBeyond = !view.key.starts(with: prefix)
                guard !isBeyond else { return false }
                let entry: DraftEntry? = draft.existingEntry(view.key)
                let isFlushed: Bool = entry == nil && view.version < flushVersion
                if isFlushed, skipped < Self.flushedSkipsMax {
                    skipped += 1
                } else if entry?.kind != .nothing {
                    seen.append((Array(view.key), isFlushed || view.isExpired(at: draft.now), entry))
                }
                return seen.count < wanted
            }
            if isBeyond { next = nil }
            // The draft may read the store, so it is asked after the walk.
            for item in seen where item.entry == nil || has(item.name) {
                found.append((item.name, item.entry != nil || !item.isExpired))
            }
        }
        return found
    }

    private static func merge(_ stored: [Sighting], _ added: [[UInt8]]) -> [Sighting] {
        var merged: [Sighting] = []
        var rest: ArraySlice<Sighting> = stored[...]
        for name in added {
            while let first = rest.first, !name.lexicographicallyPrecedes(first.name) {
                if first.name != name { merged.append(first) }
                rest.removeFirst()
            }
            merged.append((name, true))
        }
        return merged + rest
    }

    /// Nil if there are more than `Limits.procedureNamesMax`.
    func allNames(withPrefix prefix: [UInt8]) -> [[UInt8]]? {
        let page: NamePage = names(withPrefix: prefix, after: nil, countMax: Limits.procedureNamesMax)
        return page.next == nil ? page.names : nil
    }

    func mark(of name: [UInt8]) -> KeyMark? { service.keyQueries.mark(of: name, in: slot) }

    func resume(at mark: KeyMark) -> [UInt8]? { service.keyQueries.resume(at: mark, in: slot) }

    func keyCount() -> Int {
        var changed: Set<[UInt8]> = []
        draft.forEachChanged { changed.insert(Array($0.name)) }
        for entry in replica.log.entries(after: replica.log.commit) { entry.forEachChange { name, _ in changed.insert(name) } }
        // Cold keys are fetched in the order in which they are missed, which must be the same in every run of the simulator.
        return committedKeyCount() + keysGained(among: changed.sorted { $0.lexicographicallyPrecedes($1) })
    }

    func committedKeyCount() -> Int {
        isTableFlushed ? 0 : Int(service.keyQueries.keyCounts(of: replica, at: draft.now).database.keys)
    }

    /// How many more of these names are keys in the draft's view than in the table.
    func keysGained(among names: some Sequence<[UInt8]>) -> Int {
        let (prefix, isFlushed): ([UInt8], Bool) = (prefixOfKeys, isTableFlushed)
        return names.lazy.filter { $0.starts(with: prefix) }.reduce(0) {
            $0 + (has($1) ? 1 : 0) - (isFlushed || service.keyspace.visibleEntry($1, in: slot, at: draft.now) == nil ? 0 : 1)
        }
    }

    func randomName() -> [UInt8]? {
        for _ in 0..<KeyQueries.drawsMax {
            guard let name = service.keyQueries.randomName(of: replica) else { break }
            if Space(of: name, in: slot) == .database, has(name) { return name }
        }
        var page: NamePage = names(withPrefix: prefixOfKeys, after: nil, countMax: 1_000)
        // A few new keys may lie behind many flushed ones.
        while page.names.isEmpty, draft.flushVersion != .zero, let next = page.next {
            page = names(withPrefix: prefixOfKeys, after: next, countMax: 1_000)
        }
        return page.names.randomElement(using: &replicator.random)
    }
}
