import TorcBase
import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis

/// SCAN, KEYS, DBSIZE, RANDOMKEY, FLUSHDB and FLUSHALL in scripts and transactions, and in a ring of one shard also by themselves.
extension ProcedureRun {
    func carryOut(onKeyspace kind: NodeCommand, _ command: RESPCommand) throws(RedisFault) {
        switch kind {
        case .scan: try scan(try ScanRequest(command))
        case .keys: try keys(matching: command[1])
        case .databaseSize: if let view = try view(ofKeysFrom: []) { context.reply.integer(view.keyCount(of: database)) }
        case .randomKey:
            if let view = try view(ofKeysFrom: []) { context.reply.bulk(view.randomName(of: database).map(database.key)) }
        default: try flush(command)
        }
    }

    /// A cursor is the same as outside of procedures, so either kind of SCAN continues the other. If the primary does not remember
    /// its place, the walk starts again: keys are returned twice, but none is missed.
    private func scan(_ request: ScanRequest) throws(RedisFault) {
        let prefix: [UInt8] = Self.literalPrefix(of: request.pattern ?? [])
        guard let view = try view(ofKeysFrom: prefix) else { return }
        if request.count > 4 * Context.pageCount, leaveLoop() { throw RedisFault(.procedureTooSlow) }
        if let view = view as? CrossSlotView { return try scan(request, withPrefix: prefix, by: view.scanner) }
        let spansSlots: Bool = draft.spansRing && database == .zero && Slot(ofKeysWithPrefix: prefix) == nil
        var next: Slot? = context.slot(of: database, withPrefix: prefix, from: spansSlots ? request.cursor.slot : 0)
        var after: [UInt8]? = next.flatMap { slot in
            spansSlots && slot.index != request.cursor.slot ? nil : request.cursor.mark.flatMap { view.resume(at: $0, in: slot) }
        }
        var (keys, visited, mark): ([[UInt8]], Int, KeyMark?) = ([], 0, nil)
        while let slot = next, mark == nil, after != nil || visited < request.count {
            let page: NamePage = view.names(
                withPrefix: database.name(of: prefix), in: slot, after: after, countMax: max(request.count - visited, 1))
            keys += page.names.filter { matches($0, in: slot, request) }.map(database.key)
            // A slot without a match counts too, so that one call does bounded work.
            visited += max(page.names.count, 1)
            guard !isLate(after: 16 + 8 * page.names.count) else { throw RedisFault(.procedureTooSlow) }
            after = page.next
            mark = after.flatMap { view.mark(of: $0, in: slot) }
            if after == nil { next = context.slot(of: database, withPrefix: prefix, from: slot.index + 1) }
        }
        writePage(keys, next: next.map { ScanCursor(slot: $0.index, mark: mark) })
    }

    private func scan(_ request: ScanRequest, withPrefix prefix: [UInt8], by scanner: CrossSlotScanner) throws(RedisFault) {
        let cursor: CrossSlotScanner.Cursor = CrossSlotScanner.Cursor(slot: request.cursor.slot, mark: request.cursor.mark)
        let (names, next): ([[UInt8]], CrossSlotScanner.Cursor?) = scanner.page(
            withPrefix: prefix, at: cursor, count: request.count)
        let slotCount: Int = max((next?.slot ?? Slot.count) - cursor.slot, 0)
        guard !isLate(after: 16 + slotCount + 8 * names.count) else { throw RedisFault(.procedureTooSlow) }
        writePage(
            names.filter { matches($0, in: draft.slot, request) }, next: next.map { ScanCursor(slot: $0.slot, mark: $0.mark) })
    }

    private func writePage(_ keys: [[UInt8]], next: ScanCursor?) {
        context.reply.array(2)
        context.reply.bulk(String(next?.rawValue ?? 0))
        context.reply.bulks(keys)
    }

    private func matches(_ name: [UInt8], in slot: Slot, _ request: ScanRequest) -> Bool {
        Database(of: name, in: slot) == database && request.matches(database.key(of: name))
            && (request.type == nil || request.type == draft.entry(name, in: slot).head?.typeName ?? "string")
    }

    private func keys(matching pattern: [UInt8]) throws(RedisFault) {
        let prefix: [UInt8] = Self.literalPrefix(of: pattern)
        guard try view(ofKeysFrom: prefix) != nil else { return }
        var keys: [[UInt8]] = []
        var bytes: Int = 0
        try context.forEachPage(of: database, withPrefix: prefix) { names, _ throws(RedisFault) in
            for case let key in names.map(database.key) where Glob.matches(pattern, key) {
                keys.append(key)
                bytes += key.count
            }
            guard bytes <= Limits.procedureBytesMax else { throw RedisFault(.procedureTooLarge) }
        }
        context.reply.bulks(keys)
    }

    private func flush(_ command: RESPCommand) throws(RedisFault) {
        guard NodeCommand.isFlush(command) else { throw .syntax }
        guard try view(ofKeysFrom: []) != nil else { return }
        guard database == .zero, !draft.spansRing else {
            draft.flush(database)
            return context.reply.ok()
        }
        // A transaction across shards has no marker.
        try context.forEachPage(of: database, withPrefix: []) { names, slot in
            for name in names { context.delete(draft.events == nil ? draft.unread(name, in: slot) : draft.entry(name, in: slot)) }
        }
        context.reply.ok()
    }

    /// True if the command has failed because it was sent to a ring of one shard, which has split since. The commands after a SELECT
    /// must not run in the wrong database, and a plain SCAN must not become a transaction on all slots.
    func hasOutlivedOneShard(_ command: RESPCommand, _ fault: RedisFault, isAlone: Bool) -> Bool {
        guard view != nil, !draft.spansRing, let info = CommandTable.find(command) else { return false }
        return switch info.kind {
        case .session(.select): fault == .otherDatabase
        case .node(.flushAll): true
        case .node(let kind): isAlone && kind.isOfDatabase && fault == .crossSlot
        case .data: isAlone && fault == .otherDatabase
        default: false
        }
    }

    /// In a ring of one shard.
    func flushAll(_ command: RESPCommand) throws(RedisFault) {
        guard NodeCommand.isFlush(command) else { throw .syntax }
        guard let view else { return }
        let all: [Database] = [.zero] + Database.others.filter { $0.slot.map(draft.holds) == true }
        for database in all { try context.enter(database) }
        // One database is flushed in any case, since clients that cache keys expect to hear of every flush.
        let occupied: Set<Database> = view.occupiedDatabases().union([database])
        for database in all where occupied.contains(database) { draft.flush(database) }
        context.reply.ok()
    }

    /// The view that has all keys with a prefix. In database 0 of a ring with several shards that takes a cross-slot
    /// transaction, unless the prefix has a hash tag.
    /// - Returns: nil if the procedure is being probed for its slot, which is now known.
    private func view(ofKeysFrom prefix: [UInt8]) throws(RedisFault) -> (any SlotView)? {
        let slot: Slot? = database.slot ?? Slot(ofKeysWithPrefix: prefix)
        if view == nil {
            neededSlot = slot ?? Slot(key: [])
        } else if slot.map(draft.holds) != true, slot != nil || !draft.spansRing, draft.scope != .allSlots {
            context.leaveSlot()
            throw .crossSlot
        }
        return view
    }

    private static func literalPrefix(of pattern: [UInt8]) -> [UInt8] {
        Array(pattern.prefix(Limits.keyBytesMax).prefix { !"*?[\\".utf8.contains($0) })
    }
}
