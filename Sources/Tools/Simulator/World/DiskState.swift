import TorcModel
import TorcStore

/// What is on a disk, or would be once everything is synced.
struct DiskState {
    enum Change {
        case put(Slot, [UInt8], Entry)
        case remove(Slot, [UInt8])
        case append(Slot, LogEntry)
        case removeLogEntry(Slot, Version)
        case removeAll(Slot)
        case setMeta(MetaKey, [UInt8]?)
    }

    private(set) var tables: [Slot: [[UInt8]: Entry]] = [:]
    /// Counts the changes to each table.
    private(set) var revisions: [Slot: Int] = [:]
    private(set) var logs: [Slot: [Version: LogEntry]] = [:]
    private(set) var meta: [MetaKey: [UInt8]] = [:]
    /// Keys whose entries no longer match their checksums.
    var corrupt: [Slot: Set<[UInt8]>] = [:]
    private var logEnds: [Slot: Version] = [:]
    /// Slots of which something changed since they were last looked at.
    private(set) var touched: Set<Slot> = []

    mutating func apply(_ change: Change) {
        switch change {
        case .put(let slot, let key, let entry):
            tables[slot, default: [:]][key] = entry
            revisions[slot, default: 0] += 1
            corrupt[slot]?.remove(key)
            touched.insert(slot)
        case .remove(let slot, let key):
            tables[slot]?[key] = nil
            revisions[slot, default: 0] += 1
            corrupt[slot]?.remove(key)
            touched.insert(slot)
        case .append(let slot, let entry):
            logs[slot, default: [:]][entry.version] = entry
            logEnds[slot] = max(logEnds[slot] ?? .zero, entry.version)
            touched.insert(slot)
        case .removeLogEntry(let slot, let version):
            logs[slot]?[version] = nil
            if logEnds[slot] == version { logEnds[slot] = logs[slot]?.keys.max() }
            touched.insert(slot)
        case .removeAll(let slot):
            tables[slot] = nil
            revisions[slot, default: 0] += 1
            corrupt[slot] = nil
            logs[slot] = nil
            logEnds[slot] = nil
            touched.insert(slot)
        case .setMeta(let key, let value):
            meta[key] = value
            if let slot = key.slot { touched.insert(slot) }
        }
    }

    mutating func rot(_ key: [UInt8], in slot: Slot, to entry: Entry) {
        apply(.put(slot, key, entry))
        corrupt[slot, default: []].insert(key)
    }

    mutating func touchAll() {
        touched.formUnion(tables.keys)
        touched.formUnion(logs.keys)
        touched.formUnion(meta.keys.compactMap(\.slot))
    }

    mutating func takeTouched() -> Set<Slot> {
        defer { touched.removeAll(keepingCapacity: true) }
        return touched
    }

    /// The last version in the log; zero: there is none.
    func logEnd(of slot: Slot) -> Version { logEnds[slot] ?? .zero }

    func log(of slot: Slot) -> [LogEntry] {
        (logs[slot] ?? [:]).values.sorted { $0.version < $1.version }
    }

    /// In one order on every machine.
    var sortedMeta: [(key: MetaKey, value: [UInt8])] {
        meta.map { (key: $0.key, value: $0.value) }.sorted { $0.key.order < $1.key.order }
    }
}

extension MetaKey {
    var slot: Slot? {
        switch self {
        case .shard(let shard), .progress(let shard), .request(let shard, _): shard.firstSlot
        case .tally(let slot): slot
        case .ring: nil
        }
    }

    fileprivate var order: (Int, Slot, Version) {
        switch self {
        case .ring: (0, Slot(key: []), .zero)
        case .shard(let shard): (1, shard.firstSlot, .zero)
        case .progress(let shard): (2, shard.firstSlot, .zero)
        case .tally(let slot): (4, slot, .zero)
        case .request(let shard, let version): (3, shard.firstSlot, version)
        }
    }
}
