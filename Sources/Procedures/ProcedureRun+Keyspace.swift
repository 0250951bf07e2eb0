import TorcBase
import TorcCommands
import TorcEngine
import TorcModel
import TorcRedis

/// SCAN, KEYS, DBSIZE, RANDOMKEY and FLUSHDB in scripts and transactions.
extension ProcedureRun {
    /// Names that KEYS and FLUSHDB handle between two checks of the procedure's limits.
    private static let pageCount: Int = 512

    func carryOut(onKeyspace kind: NodeCommand, _ command: RESPCommand) throws(RedisFault) {
        switch kind {
        case .scan: try scan(try ScanRequest(command))
        case .keys: try keys(matching: command[1])
        case .databaseSize: if let view = try view(ofKeysFrom: []) { context.reply.integer(view.keyCount()) }
        case .randomKey: if let view = try view(ofKeysFrom: []) { context.reply.bulk(view.randomName().map(database.key)) }
        default: try flush(command)
        }
    }

    /// A cursor is the same as outside of procedures, so either kind of SCAN continues the other. If the primary does not remember
    /// its place, the walk starts again: keys are returned twice, but none is missed.
    private func scan(_ request: ScanRequest) throws(RedisFault) {
        let prefix: [UInt8] = Self.literalPrefix(of: request.pattern ?? [])
        guard let view = try view(ofKeysFrom: prefix) else { return }
        if request.count > 4 * Self.pageCount, leaveLoop() { throw RedisFault(.procedureTooSlow) }
        var after: [UInt8]? = request.cursor.mark.flatMap(view.resume)
        var names: [[UInt8]] = []
        var mark: KeyMark?
        repeat {
            let page: NamePage = view.names(
                withPrefix: database.name(of: prefix), after: after, countMax: max(request.count - names.count, 1))
            names += page.names
            after = page.next
            mark = after.flatMap(view.mark)
        } while after != nil && mark == nil
        let keys: [[UInt8]] = names.filter { name in
            isKey(name) && request.matches(database.key(of: name))
                && (request.type == nil || request.type == draft.entry(name).head?.typeName ?? "string")
        }
        guard !isLate(after: 8 * names.count) else { throw RedisFault(.procedureTooSlow) }
        context.reply.array(2)
        context.reply.bulk(String(mark == nil ? 0 : ScanCursor(slot: draft.slot.index, mark: mark).rawValue))
        context.reply.bulks(keys.map(database.key))
    }

    private func keys(matching pattern: [UInt8]) throws(RedisFault) {
        let prefix: [UInt8] = Self.literalPrefix(of: pattern)
        guard let view = try view(ofKeysFrom: prefix) else { return }
        var keys: [[UInt8]] = []
        var bytes: Int = 0
        try forEachPage(ofKeysFrom: prefix, on: view) { names throws(RedisFault) in
            for case let key in names.filter(isKey).map(database.key) where Glob.matches(pattern, key) {
                keys.append(key)
                bytes += key.count
            }
            guard bytes <= Limits.procedureBytesMax else { throw RedisFault(.procedureTooLarge) }
        }
        context.reply.bulks(keys)
    }

    private func flush(_ command: RESPCommand) throws(RedisFault) {
        guard NodeCommand.isFlush(command) else { throw .syntax }
        guard let view = try view(ofKeysFrom: []) else { return }
        guard database == .zero else {
            draft.flushDatabase()
            return context.reply.ok()
        }
        // The sharded database 0 has no marker.
        try forEachPage(ofKeysFrom: [], on: view) { names in
            for name in names { context.delete(name.withUnsafeBytes(draft.events == nil ? draft.unread : draft.entry)) }
        }
        context.reply.ok()
    }

    private func forEachPage(
        ofKeysFrom prefix: [UInt8], on view: any SlotView, _ body: ([[UInt8]]) throws(RedisFault) -> Void
    ) throws(RedisFault) {
        var after: [UInt8]?
        while true {
            let page: NamePage = view.names(withPrefix: database.name(of: prefix), after: after, countMax: Self.pageCount)
            try body(page.names)
            guard let next = page.next else { return }
            guard !context.isTooLarge else { throw RedisFault(.procedureTooLarge) }
            guard !context.isLate() else { throw RedisFault(.procedureTooSlow) }
            after = next
        }
    }

    /// The view that has all keys with a prefix. In database 0 that takes a cross-slot transaction, unless the prefix has a hash tag.
    /// - Returns: nil if the procedure is being probed for its slot, which is now known.
    private func view(ofKeysFrom prefix: [UInt8]) throws(RedisFault) -> (any SlotView)? {
        let slot: Slot? = database.slot ?? Slot(ofKeysWithPrefix: prefix)
        if view == nil {
            neededSlot = slot ?? Slot(key: [])
        } else if slot != draft.slot, draft.scope != .allSlots {
            context.leaveSlot()
            throw .crossSlot
        }
        return view
    }

    private func isKey(_ name: [UInt8]) -> Bool { Database(of: name, in: draft.slot) == database }

    private static func literalPrefix(of pattern: [UInt8]) -> [UInt8] {
        Array(pattern.prefix(Limits.keyBytesMax).prefix { !"*?[\\".utf8.contains($0) })
    }
}
