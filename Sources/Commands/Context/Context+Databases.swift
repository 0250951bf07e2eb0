import TorcBase
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

/// Whole databases, and databases other than the procedure's own. In a ring of several shards those take a cross-slot transaction.
extension Context {
    /// Names that a walk handles between two checks of the procedure's limits.
    package static let pageCount: Int = 512

    /// Call this before using any key of another database.
    /// - Returns: the database as the ring's layout has it.
    @discardableResult
    package func enter(_ other: Database) throws(RedisFault) -> Database {
        guard other.number != database.number else { return database }
        guard let view, draft.spansRing, draft.holds(other.home(in: draft.shard)) else {
            leaveSlot()
            throw .crossSlot
        }
        guard !view.enter(other) else { return draft.layout.resolve(other) }
        yield()
        throw RedisFault(.interrupted)
    }

    /// Across shards, keys may go to another database up to `Limits.relocationBytesMax`. Their names count on top of that.
    func allowLargeMove() {
        if draft.scope == .allSlots { draft.changedBytesMax = Limits.relocationBytesMax + Limits.relocationBytesMax / 4 }
    }

    /// The lowest slot from that index on that may have keys of the database with a prefix.
    package func slot(of database: Database, withPrefix prefix: [UInt8], from start: Int) -> Slot? {
        guard let only = draft.spansRing ? database.slot ?? Slot(ofKeysWithPrefix: prefix) : draft.slot else {
            return view?.slotWithKeys(from: start, withPrefix: prefix)
        }
        return only.index >= start ? only : nil
    }

    /// Visits the names of the database's keys with a prefix, a page at a time.
    package func forEachPage(
        of database: Database, withPrefix prefix: [UInt8], _ body: ([[UInt8]], Slot) throws(RedisFault) -> Void
    ) throws(RedisFault) {
        guard (view as? CrossSlotView)?.scanner.listAll(of: database, withPrefix: prefix) != false else { return }
        var (next, after): (Slot?, [UInt8]?) = (slot(of: database, withPrefix: prefix, from: 0), nil)
        while let slot = next, let view {
            let page: NamePage = view.names(
                withPrefix: database.name(of: prefix), in: slot, after: after, countMax: Self.pageCount)
            try body(page.names.filter { Database(of: $0, in: slot) == database }, slot)
            after = page.next
            if after == nil { next = self.slot(of: database, withPrefix: prefix, from: slot.index + 1) }
            if next != nil { try spend(after == nil ? 16 + 2 * page.names.count : stepsPerLook + 1) }
        }
    }

    /// For a command that changes all keys. Each name that a draft gains during a walk makes the rest of that slower.
    package func allNames(of database: Database) throws(RedisFault) -> [(name: [UInt8], slot: Slot)] {
        var all: [(name: [UInt8], slot: Slot)] = []
        try forEachPage(of: database, withPrefix: []) { names, slot in all += names.map { ($0, slot) } }
        return all
    }

    /// Data that changes its slot is written a second time, before the first copy's space comes back.
    func willCopy() throws(RedisFault) {
        if !hasRoom, let reason = view?.shortage(for: Write(.set([]), for: .forever)) { throw RedisFault(.full(reason)) }
    }

    /// The value of `source` as `target` can have it. A collection's pages lie in the slot of its head, so they may have to be copied.
    /// - Parameter keepsSource: true if both keys will have it.
    func content(_ content: Content, of source: DraftEntry, for target: DraftEntry, keepsSource: Bool) throws(RedisFault)
        -> Content
    {
        guard let head = content.head, head.id != nil, keepsSource || source.slot != target.slot else { return content }
        try willCopy()
        try expect(bytes: Int(clamping: head.pageBytes))
        guard let copy = view?.duplicate(content, from: source.slot, to: target.slot) else {
            throw RedisFault(.procedureTooLarge)
        }
        try spend(bytes: Int(clamping: head.pageBytes))
        return copy
    }
}
