import TorcModel
import TorcStore

/// The rest of the log at a start: what the database has not got is done again, to the table as it was done to it before. So a
/// start takes no longer because RocksDB was behind; the database gets the rest from the thread that writes back, as ever.
///
/// What is no entry, log and meta records, is kept here until the node has taken it up.
struct LogRedo {
    private let table: Table
    private let database: RocksDatabase
    let replay: LogReplay = LogReplay()
    /// The batch that is being replayed.
    private var sequence: UInt64 = 0
    /// The highest version of an entry by slot, as far as it is not told by a later record of the slot.
    private(set) var latestVersions: [Version]
    /// All log entries, those of the database included, and the changes of meta records.
    private var rest: Checkpoint = Checkpoint()
    private var frameBytes: Int = 0
    /// What was done again, in bytes of the log as `WriteBack` counts them.
    var bytes: Int { frameBytes + replay.patchedBytes }

    /// - Parameters:
    ///   - table: with what the database has.
    ///   - latestVersions: of that.
    init(_ table: Table, latestVersions: [Version], over database: RocksDatabase) throws(StoreError) {
        (self.table, self.database) = (table, database)
        self.latestVersions = latestVersions
        try database.forEach(.log, to: StorageKey.position) { record in
            rest.add(.put(.log, key: record.rawKey, value: record.rawValue), isReplay: false)
        }
    }

    mutating func redo(_ sequence: UInt64, _ frame: [UInt8], _ range: Range<Int>) throws(StorageFailure) {
        frameBytes += LogFrame.headBytes + range.count
        self.sequence = sequence
        let replay: LogReplay = replay
        try replay.replay(frame, range, into: &self)
    }

    private mutating func redo(_ change: LogChange, _ sequence: UInt64) throws(StorageFailure) {
        switch change {
        case .put(.data, let key, let record): try put(key, record, sequence)
        case .delete(.data, let key): try delete(key, sequence)
        case .put, .delete, .tallies: rest.add(change, isReplay: false)
        case .putAll(let slot, let run):
            run.forEach { note($0.version, slot) }
            table.putAll(run, in: slot, batch: sequence)
        case .clear(let slot): clear(slot, sequence)
        case .apply, .applyEntry, .progress: break
        }
    }

    private func prefetch(_ changes: ArraySlice<LogChange>) {
        rest.prefetch(changes, of: .meta)
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: changes.count) { records in
            var count: Int = 0
            for case .put(.data, let key, _) in changes {
                guard let slot = StorageKey.slot(of: key), StorageKey.isEntry(key) else { continue }
                let name: UnsafeRawBufferPointer = .init(rebasing: key.dropFirst(StorageKey.dataPrefixBytes))
                records.initializeElement(at: count, to: (slot, name))
                count += 1
            }
            table.prefetch(UnsafeBufferPointer(rebasing: records[..<count]))
        }
    }

    private mutating func put(
        _ key: UnsafeRawBufferPointer, _ record: UnsafeRawBufferPointer, _ sequence: UInt64
    ) throws(StorageFailure) {
        guard let slot = StorageKey.slot(of: key) else { throw .undecodable(.invalid("key")) }
        guard StorageKey.isEntry(key) else { return }
        let name = UnsafeRawBufferPointer(rebasing: key.dropFirst(StorageKey.dataPrefixBytes))
        guard let view = EntryView(key: name, record: record) else { throw .undecodable(.invalid("entry")) }
        table.put(view, in: slot, batch: sequence)
        note(view.version, slot)
    }

    private mutating func note(_ version: Version, _ slot: Slot) {
        latestVersions[slot.index] = max(latestVersions[slot.index], version)
    }

    private func delete(_ key: UnsafeRawBufferPointer, _ sequence: UInt64) throws(StorageFailure) {
        guard let slot = StorageKey.slot(of: key) else { throw .undecodable(.invalid("key")) }
        guard StorageKey.isEntry(key) else { return }
        table.remove(key: Array(key.dropFirst(StorageKey.dataPrefixBytes)), in: slot, batch: sequence)
    }

    private mutating func clear(_ slot: Slot, _ sequence: UInt64) {
        table.removeAll(in: slot, batch: sequence)
        latestVersions[slot.index] = .zero
        rest.removeLog(of: slot)
    }

    // MARK: What it leaves

    /// All log records, in key order.
    func forEachLogRecord(_ each: ([UInt8], [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
        try rest.log.forEach { key, value throws(StoreError) in if let value { try each(Array(key), Array(value)) } }
    }

    /// All meta values: those of `database`, with what the log has done to them since.
    func forEachMeta(over database: RocksDatabase, _ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
        func visit(_ bytes: [UInt8], _ value: [UInt8]) throws(StoreError) {
            guard let key = StorageKey.metaKey(bytes) else {
                throw StorageRecord.damaged("a meta record under an unknown key", in: database.path)
            }
            try each(key, value)
        }
        func visit(requests lists: [UnsafeRawBufferPointer], of slot: Slot) throws(StoreError) {
            guard let requests = RequestRecord.apply(lists) else {
                throw StorageRecord.damaged("the remembered requests of slot \(slot)", in: database.path)
            }
            for request in requests {
                try each(.request(ShardID(startingAt: slot), request.version), request.value.map { Array($0) } ?? [])
            }
        }
        rest.settleTallies()
        try rest.requests.withOperands { operand throws(StoreError) in
            var stored: SlotSet = SlotSet()
            try database.forEach(.meta, to: StorageKey.position) { record throws(StoreError) in
                let key: [UInt8] = record.key
                if let slot = StorageKey.slot(ofRequests: key) {
                    stored.insert(slot)
                    try visit(requests: [record.rawValue, operand(slot)], of: slot)
                } else if key != StorageKey.format, !rest.meta.contains(record.rawKey) {
                    try visit(key, record.value)
                }
            }
            for slot in Slot.all where !stored.contains(slot) && !operand(slot).isEmpty {
                try visit(requests: [operand(slot)], of: slot)
            }
        }
        try rest.meta.forEach { key, value throws(StoreError) in if let value { try visit(Array(key), Array(value)) } }
    }
}

extension LogRedo: ReplayTarget {
    var entries: RecordChanges { rest.log }

    func showRecord(_ name: UnsafeRawBufferPointer, in slot: Slot, _ body: (EntryView) -> Void) throws(StorageFailure) {
        switch table.find(name, in: slot) {
        case .entry(let view): body(view)
        case .absent where !table.isWhole(slot): try database.showRecord(name, in: slot, body)
        case .absent, .removed: break
        }
    }

    mutating func make(_ changes: ArraySlice<LogChange>) throws(StorageFailure) {
        prefetch(changes)
        for change in changes { try redo(change, sequence) }
    }

    mutating func put(_ key: MetaKey, _ value: UnsafeRawBufferPointer) { rest.put(key, value) }

    func pause() {}
}
