import TorcBase
import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis
import TorcRequests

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
        let spansSlots: Bool = draft.spansRing && database == .zero && Slot(ofKeysWithPrefix: prefix) == nil
        var next: Slot? = context.slot(of: database, withPrefix: prefix, from: spansSlots ? request.cursor.slot : 0)
        var after: [UInt8]? = next.flatMap { slot in
            spansSlots && slot.index != request.cursor.slot
                ? nil : request.cursor.mark.flatMap { view.resume(at: $0, in: slot, withPrefix: database.name(of: prefix)) }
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
        context.reply.array(2)
        context.reply.bulk(String(next.map { ScanCursor(slot: $0.index, mark: mark).rawValue } ?? 0))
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
        try flush([database])
        context.reply.ok()
    }

    private func flush(_ databases: [Database]) throws(RedisFault) {
        guard draft.scope == .allSlots else { return databases.forEach(draft.flush) }
        // A transaction across shards has no marker.
        for (name, slot) in try databases.map(context.allNames).joined() { draft.remove(draft.unread(name, in: slot)) }
    }

    /// True if a command that stands alone has failed because it was sent to a ring of one shard, which has split since. A plain SCAN
    /// or RANDOMKEY must not become a transaction on all slots.
    func hasOutlivedOneShard(_ command: RESPCommand, _ fault: RedisFault) -> Bool {
        guard view != nil, !draft.spansRing, fault == .crossSlot, case .node(let kind)? = CommandTable.find(command)?.kind else {
            return false
        }
        return kind == .scan || kind == .randomKey
    }

    func flushAll(_ command: RESPCommand) throws(RedisFault) {
        guard NodeCommand.isFlush(command) else { throw .syntax }
        guard let view else { return neededSlot = database.slot(of: []) }
        guard draft.spansRing else {
            context.leaveSlot()
            throw .crossSlot
        }
        let all: [Database] = [draft.layout.zero] + Database.others.filter { $0.slot.map(draft.holds) == true }
        for database in all { try context.enter(database) }
        // One database is flushed in any case, since clients that cache keys expect to hear of every flush.
        let occupied: Set<Database> = view.occupiedDatabases().union([database])
        try flush(all.filter(occupied.contains))
        context.reply.ok()
    }

    /// The view that has all keys with a prefix. In database 0 of a ring with several shards that takes a cross-slot
    /// transaction, unless the prefix has a hash tag.
    /// - Returns: nil if the procedure is being probed for its slot, which is now known.
    private func view(ofKeysFrom prefix: [UInt8]) throws(RedisFault) -> (any SlotView)? {
        let slot: Slot? = database.slot ?? Slot(ofKeysWithPrefix: prefix)
        if view == nil {
            neededSlot = slot ?? Slot(key: [])
        } else if slot.map(draft.holds) != true, slot != nil || !draft.spansRing {
            context.leaveSlot()
            throw .crossSlot
        }
        return view
    }

    private static func literalPrefix(of pattern: [UInt8]) -> [UInt8] {
        Array(pattern.prefix(Limits.keyBytesMax).prefix { !"*?[\\".utf8.contains($0) })
    }
}

extension CommandRunner {
    package func flushScope(of procedure: Procedure) -> FlushScope? {
        guard procedure.commands.count == 1, procedure.expectations.isEmpty, case let command = procedure.commands[0],
            case .node(let kind)? = CommandTable.find(command)?.kind, NodeCommand.isFlush(command)
        else { return nil }
        return kind == .flushAll ? .allDatabases : kind == .flush && procedure.database == .zero ? .databaseZero : nil
    }
}
