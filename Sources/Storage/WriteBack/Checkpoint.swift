import TorcModel
import TorcStore

/// What the log has changed since RocksDB was last written.
struct Checkpoint {
    let data: RecordChanges
    let log: RecordChanges = RecordChanges()
    /// All meta records but remembered requests, once `settleTallies` has been called.
    let meta: RecordChanges = RecordChanges()
    private(set) var requests: RequestChanges = RequestChanges()
    private let tallies: TallyChanges = TallyChanges()
    /// The slots of `data` and `log`.
    private var slots: SlotSet = SlotSet()

    /// - Parameter previous: gives its memory for data to this one, and must not be used any more.
    init(reusing previous: Checkpoint? = nil) {
        data = previous?.data ?? RecordChanges()
        data.removeAll()
    }

    var bytes: Int { data.bytes + log.bytes + meta.bytes + requests.bytes }

    /// Whether it may hold entries or log entries of the slot.
    func touches(_ slot: Slot) -> Bool { slots.contains(slot) }

    /// - Parameters:
    ///   - change: a put or a delete.
    ///   - isReplay: true if RocksDB may already have the log entry that it puts.
    mutating func add(_ change: LogChange, isReplay: Bool) {
        switch change {
        case .put(let family, let key, let value): set(family, key, to: value, isReplay: isReplay)
        case .delete(let family, let key): set(family, key, to: nil, isReplay: isReplay)
        case .putAll(let slot, let run):
            slots.insert(slot)
            run.forEach { [data] entry in
                StorageKey.data(slot, Array(entry.key)).withUnsafeBytes { key in entry.withRecord { data.put(key, $0) } }
            }
        case .tallies(let run): tallies.add(run)
        case .clear, .apply, .applyEntry, .progress: break
        }
    }

    /// A put of a meta record.
    mutating func put(_ key: MetaKey, _ value: UnsafeRawBufferPointer) {
        if case .request(let shard, let version) = key {
            return requests.add(RequestRecord.Edit(version: version, value: value), of: shard.firstSlot)
        }
        StorageKey.ShortKey(key).withBytes { meta.put($0, value) }
    }

    func settleTallies() { tallies.move(to: meta) }

    private mutating func set(
        _ family: RocksFamily, _ key: UnsafeRawBufferPointer, to value: UnsafeRawBufferPointer?, isReplay: Bool
    ) {
        if family == .meta, let (slot, version) = StorageKey.request(key) {
            return requests.add(RequestRecord.Edit(version: version, value: value), of: slot)
        }
        // A log of format 8 also has changes of an expiry index.
        guard family != .data || StorageKey.isEntry(key) else { return }
        if family != .meta, let slot = StorageKey.slot(of: key) { slots.insert(slot) }
        let records: RecordChanges = records(of: family)
        if let value { records.put(key, value, isNew: family == .log && !isReplay) } else { records.delete(key) }
    }

    private func records(of family: RocksFamily) -> RecordChanges { family == .data ? data : family == .log ? log : meta }

    /// Each change looks at a bucket and a record that are seldom in the processor's cache.
    func prefetch(_ changes: ArraySlice<LogChange>, of family: RocksFamily) {
        let records: RecordChanges = records(of: family)
        withUnsafeTemporaryAllocation(of: UInt64.self, capacity: changes.count) { hashes in
            var count: Int = 0
            for change in changes {
                switch change {
                case .put(family, let key, _), .delete(family, let key):
                    hashes.initializeElement(at: count, to: records.prefetchBucket(of: key))
                    count += 1
                default: break
                }
            }
            for hash in hashes[..<count] { records.prefetchRecord(hash: hash) }
        }
    }

    /// Forgets the log entries of a slot.
    mutating func removeLog(of slot: Slot) {
        if touches(slot) { log.removeAll { StorageKey.slot(of: $0) == slot } }
    }
}
