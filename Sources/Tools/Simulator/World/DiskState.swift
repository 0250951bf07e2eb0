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
    /// True if something has changed since the checks last looked.
    var isTouched: Bool = false

    mutating func apply(_ change: Change) {
        isTouched = true
        switch change {
        case .put(let slot, let key, let entry):
            tables[slot, default: [:]][key] = entry
            revisions[slot, default: 0] += 1
            corrupt[slot]?.remove(key)
        case .remove(let slot, let key):
            tables[slot]?[key] = nil
            revisions[slot, default: 0] += 1
            corrupt[slot]?.remove(key)
        case .append(let slot, let entry):
            logs[slot, default: [:]][entry.version] = entry
            logEnds[slot] = max(logEnds[slot] ?? .zero, entry.version)
        case .removeLogEntry(let slot, let version):
            logs[slot]?[version] = nil
            if logEnds[slot] == version { logEnds[slot] = logs[slot]?.keys.max() }
        case .removeAll(let slot):
            tables[slot] = nil
            revisions[slot, default: 0] += 1
            corrupt[slot] = nil
            logs[slot] = nil
            logEnds[slot] = nil
        case .setMeta(let key, let value): meta[key] = value
        }
    }

    mutating func rot(_ key: [UInt8], in slot: Slot, to entry: Entry) {
        apply(.put(slot, key, entry))
        corrupt[slot, default: []].insert(key)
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
