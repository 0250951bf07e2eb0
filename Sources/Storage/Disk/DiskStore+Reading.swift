import TorcModel
import TorcStore

extension DiskStore {
    package func entry(in slot: Slot, key: [UInt8]) throws(StoreError) -> Entry? {
        try checkOpen()
        if table.hasOverflowed { takeFindings() }
        let finding = key.withUnsafeBytes { bytes -> (isKnown: Bool, entry: Entry?) in
            switch table.find(bytes, in: slot) {
            case .entry(let view): (true, view.entry)
            case .removed: (true, nil)
            case .absent: (table.isWhole(slot), nil)
            }
        }
        return finding.isKnown ? finding.entry : try readOnLoop(key, in: slot)
    }

    package func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool {
        guard isOpen else { return false }
        switch table.find(key, in: slot) {
        case .entry(let view): body(view)
        case .absent where !table.isWhole(slot): return false
        case .removed, .absent: body(nil)
        }
        return true
    }

    /// Asks the database, on this thread, for what has left the table or never came there, and takes it in.
    private func readOnLoop(_ key: [UInt8], in slot: Slot) throws(StoreError) -> Entry? {
        loopLookUps += 1
        // They are needed next.
        beginLookUps()
        let bytes: [UInt8]?
        do throws(RocksError) {
            bytes = try database.get(.data, key: StorageKey.data(slot, key))
        } catch {
            throw .cannotRead(error, in: database.path)
        }
        var entry: Entry?
        if let bytes { entry = try StorageRecord.value(bytes, what: "an entry of slot \(slot)", in: database.path) }
        take(((slot, key), bytes), batch: stored, isAwaited: false)
        return entry
    }

    package func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool { table.isCorrupt(key, in: slot) }

    package func renewChecksum(of key: [UInt8], in slot: Slot) { table.renewChecksum(of: key, in: slot) }

    package func prefetch(_ records: UnsafeBufferPointer<RecordName>) { table.prefetch(records) }

    package func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) throws(StoreError) -> StoreChunk {
        try checkOpen()
        if table.isWhole(slot) { return table.chunk(of: slot, after: key, bytesMax: bytesMax) }
        var chunk = ChunkBuilder(bytesMax: bytesMax)
        try forEach(in: slot, after: key, bytesMax: bytesMax) { chunk.take($0) }
        return chunk.chunk
    }

    package func run(
        of slot: Slot, after key: [UInt8]?, bytesMax: Int
    ) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
        try checkOpen()
        if table.isWhole(slot) { return table.run(of: slot, after: key, bytesMax: bytesMax) }
        var run = RunBuilder(bytesMax: bytesMax)
        try forEach(in: slot, after: key, bytesMax: bytesMax) { run.take($0) }
        return run.run
    }

    package func forEach(
        in slot: Slot, after key: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool
    ) throws(StoreError) -> [UInt8]? {
        try checkOpen()
        if table.isWhole(slot) { return table.forEach(in: slot, after: key, countMax: countMax, body) }
        var walk = EntryWalk(countMax: countMax, bytesMax: Self.walkBytesMax)
        // One more, to know whether there is one.
        try forEach(in: slot, after: key, bytesMax: Self.walkBytesMax, countMax: min(countMax, .max - 1) + 1) {
            walk.visit($0, body)
        }
        return walk.next
    }

    package func tally(of slot: Slot) throws(StoreError) -> Tally {
        try checkOpen()
        return table.isWhole(slot) ? table.tally(of: slot) : try tallyInKeyOrder(of: slot)
    }

    /// What one walk reads of RocksDB.
    private static let walkBytesMax = 1 << 20

    /// Where part of the slot is on disk only, from a key that is in memory some further.
    package func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) throws(StoreError) -> [UInt8]? {
        try checkOpen()
        if table.isWhole(slot), let key = table.randomKey(in: slot, draw) { return key }
        let isSmall = count <= Self.stepsMax
        let start = isSmall ? nil : table.randomKey(in: slot, draw)
        return try key(at: draw(min(max(count, 1), Self.stepsMax)), in: slot, after: start)
    }

    /// Entries that a draw passes.
    private static let stepsMax = 4_096

    package func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]? { table.randomKey(in: slot, draw) }

    package func expiries(in slot: Slot, from: Timestamp, countMax: Int) throws(StoreError) -> [Expiry] {
        try checkOpen()
        return table.expiries(in: slot, from: from, countMax: countMax)
    }

    package func expiryCount(in slot: Slot, through time: Timestamp) -> Int { table.expiryCount(in: slot, through: time) }

    /// What was there when the store was opened.
    package func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
        try recovered().forEachMeta(over: database, each)
    }

    package func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) throws(StoreError) {
        try recovered().forEachLogRecord { key, value throws(StoreError) in
            guard let slot = StorageKey.slot(of: key) else {
                throw StorageRecord.damaged("a log record under an unknown key", in: database.path)
            }
            try each(
                ShardID(startingAt: slot), try StorageRecord.value(value, what: "a log entry of slot \(slot)", in: database.path))
        }
    }

    package func latestVersion(in slot: Slot) -> Version? {
        redone.flatMap { $0.latestVersions[slot.index] == .zero ? nil : $0.latestVersions[slot.index] }
    }

    /// After the first change only the database is left to ask.
    private func recovered() throws(StoreError) -> LogRedo {
        try checkOpen()
        if let redone { return redone }
        return try LogRedo(table, latestVersions: [], over: database)
    }
}
