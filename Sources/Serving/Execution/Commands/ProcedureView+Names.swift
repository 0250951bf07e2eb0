import TorcBase
import TorcEngine
import TorcKeyspace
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
    private func isTableFlushed(_ database: Database) -> Bool {
        guard case let version = draft.flushVersion(of: database), version != .zero else { return false }
        return draft.hasFlushed(database) || version > replica.log.commit
            || sources.keyspace.unflushedKeys(of: database, in: slot) == 0
    }

    private func has(_ name: [UInt8], in slot: Slot) -> Bool { draft.entry(name, in: slot).isThere }

    func names(withPrefix prefix: [UInt8], in slot: Slot, after: [UInt8]?, countMax: Int) -> NamePage {
        let (index, space): (NewNames, Space?) = (newNames(), Space(of: prefix, in: slot))
        // Pages are covered by the lock on their key.
        if space != .pages { hasScanned = true }
        let resumed: [UInt8]? = after.flatMap { $0.lexicographicallyPrecedes(prefix) ? nil : $0 }
        let start: [UInt8] = resumed ?? prefix
        // One more than is wanted shows whether the walk ends here.
        var found: [Sighting] = stored(withPrefix: prefix, in: slot, after: start, count: countMax + 1)
        let end: [UInt8]? = found.count > countMax ? found.last?.name : nil
        // A walk begins behind its prefix, which may be a name too. A key lies only in its own slot.
        let mayBeName: Bool = resumed == nil && (space != nil || Slot(key: prefix) == slot)
        var added: [[UInt8]] = mayBeName && has(prefix, in: slot) ? [prefix] : []
        for entry in index.entries(after: start, in: slot) {
            guard added.count <= countMax, entry.name.starts(with: prefix), end?.lexicographicallyPrecedes(entry.name) != true
            else { break }
            guard Space(of: entry.name, in: slot) == space, draft.entry(entry.name, in: slot).isThere else { continue }
            if added.last?.elementsEqual(entry.name) != true { added.append(Array(entry.name)) }
        }
        if !added.isEmpty { found = Self.merge(found, added) }
        return NamePage(
            names: found.prefix(countMax).filter(\.isLive).map(\.name),
            next: found.count > countMax ? found[countMax - 1].name : nil)
    }

    func slotWithKeys(from start: Int, withPrefix _: [UInt8] = []) -> Slot? {
        hasScanned = true
        let stored: Slot? = isTableFlushed(.zero) ? nil : replica.occupiedSlots.first(from: start)
        return [stored, newNames().firstSlot(from: start)].compactMap(\.self).min()
    }

    @discardableResult
    func beginNewNames() -> NewNames {
        let pending: [RecordKey] = sources.keyspace.pendingRecords(of: replica) { draft.holds($1) }.map(\.record)
        let index: NewNames = NewNames(pending: pending.map { draft.unread($0.name, in: $0.slot) })
        draft.newNames = index
        return index
    }

    private func newNames() -> NewNames {
        let index: NewNames = draft.newNames ?? beginNewNames()
        index.update(from: draft)
        return index
    }

    /// The table's next names. Expired ones count, which bounds the work. Deleted ones do not, so that a script that deletes a
    /// page and starts again makes progress.
    private func stored(withPrefix prefix: [UInt8], in slot: Slot, after start: [UInt8], count: Int) -> [Sighting] {
        let space: Space? = Space(of: prefix, in: slot)
        let database: Database? = space == nil ? .zero : space == .database ? Database(in: slot) : nil
        let flushVersion: Version = database.map(draft.flushVersion(of:)) ?? .zero
        guard database.map(isTableFlushed) != true else { return [] }
        var found: [Sighting] = []
        var next: [UInt8]? = start
        var skipped: Int = 0
        while next != nil, found.count < count {
            let wanted: Int = count - found.count
            var seen: [(name: [UInt8], isExpired: Bool, entry: DraftEntry?)] = []
            var (isBeyond, seenSpace): (Bool, Space?) = (false, space)
            next = sources.keyspace.walkNames(in: slot, after: next, countMax: max(wanted, Self.walkCountMin)) { view in
                (isBeyond, seenSpace) = (!view.key.starts(with: prefix), Space(of: view.key, in: slot))
                guard !isBeyond, seenSpace == space else { return false }
                let entry: DraftEntry? = draft.existingEntry(view.key, in: slot)
                let isFlushed: Bool = entry == nil && view.version < flushVersion
                if isFlushed, skipped < Self.flushedSkipsMax {
                    skipped += 1
                } else if entry?.kind != .nothing {
                    seen.append((Array(view.key), isFlushed || view.isExpired(at: draft.now), entry))
                }
                return seen.count < wanted
            }
            // The keys of database 0 sort both before and after the namespaces.
            if isBeyond { next = nil } else if seenSpace != space { next = seenSpace?.end(in: slot) }
            // The draft may read the store, so it is asked after the walk.
            for item in seen where item.entry == nil || has(item.name, in: slot) {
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
    func allNames(withPrefix prefix: [UInt8], in slot: Slot) -> [[UInt8]]? {
        let page: NamePage = names(withPrefix: prefix, in: slot, after: nil, countMax: Limits.procedureNamesMax)
        return page.next == nil ? page.names : nil
    }

    func mark(of name: [UInt8], in slot: Slot) -> KeyMark? { sources.keyQueries.mark(of: name, in: slot) }

    func resume(at mark: KeyMark, in slot: Slot, withPrefix _: [UInt8]) -> [UInt8]? {
        sources.keyQueries.resume(at: mark, in: slot)
    }

    func occupiedDatabases() -> Set<Database> {
        hasScanned = true
        var found: Set<Database?> = replica.tally.keysOfZero > 0 ? [.zero] : []
        for database in Database.allInOneSlot {
            if let slot = database.slot, replica.holds(slot), replica.tally(of: slot).spaces.keys > 0 { found.insert(database) }
        }
        for entry in replica.log.entries(after: replica.log.commit) {
            entry.forEachKey(of: replica.shard) { found.insert(Database(of: $0, in: $1)) }
        }
        draft.forEachChanged { found.insert($0.database) }
        return Set(found.compactMap(\.self))
    }

    func keyCount(of database: Database) -> Int {
        let pending: [RecordKey] = sources.keyspace.pendingRecords(of: replica) { Database(of: $0, in: $1) == database }.map(
            \.record)
        let changed: [RecordKey] = Set(draft.changedKeys(of: database) + pending).sorted()
        return committedKeyCount(of: database) + keysGained(among: changed, of: database)
    }

    func committedKeyCount(of database: Database) -> Int {
        hasScanned = true
        return isTableFlushed(database) ? 0 : Int(clamping: sources.keyQueries.keyCount(of: database, in: replica, at: draft.now))
    }

    /// How many more of these keys exist in the draft's view than in the table.
    func keysGained(among keys: some Sequence<RecordKey>, of database: Database) -> Int {
        let isFlushed: Bool = isTableFlushed(database)
        return keys.reduce(0) { count, key in
            let wasThere: Bool = !isFlushed && sources.keyspace.visibleEntry(key.name, in: key.slot, at: draft.now) != nil
            return count + (has(key.name, in: key.slot) ? 1 : 0) - (wasThere ? 1 : 0)
        }
    }

    func randomName(of database: Database) -> [UInt8]? {
        hasScanned = true
        for _ in 0..<KeyQueries.drawsMax where !isTableFlushed(database) {
            guard let slot = database.slot ?? sources.keyQueries.randomSlot(of: replica),
                let name = sources.keyQueries.randomName(in: slot)
            else { break }
            if Database(of: name, in: slot) == database, has(name, in: slot) { return name }
        }
        var next: Slot? = database.slot ?? slotWithKeys(from: 0)
        while let slot = next {
            if let name = anyName(of: database, in: slot) { return name }
            next = database.slot == nil ? slotWithKeys(from: slot.index + 1) : nil
        }
        return nil
    }

    private func anyName(of database: Database, in slot: Slot) -> [UInt8]? {
        let prefix: [UInt8] = database.name(of: [])
        var page: NamePage = names(withPrefix: prefix, in: slot, after: nil, countMax: 1_000)
        // A few new keys may lie behind many flushed ones.
        while page.names.isEmpty, draft.flushVersion(of: database) != .zero, let next = page.next {
            page = names(withPrefix: prefix, in: slot, after: next, countMax: 1_000)
        }
        return page.names.filter { Database(of: $0, in: slot) == database }.randomElement(using: &replicator.random)
    }
}

extension Draft {
    func changedKeys(of database: Database) -> [RecordKey] {
        var keys: [RecordKey] = []
        forEachChanged { if $0.database == database { keys.append(RecordKey(slot: $0.slot, name: Array($0.name))) } }
        return keys
    }
}
