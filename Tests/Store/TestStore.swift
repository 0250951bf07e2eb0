import TorcBase
import TorcModel

import TorcReplication
import TorcStore
import TorcTestShards

/// A store that knows what a crash would leave: batches become durable in order some time after their
/// commit; a crash keeps those and a random prefix of the rest.
package final class TestStore: Store {
    private enum Change {
        case put(Slot, [UInt8], Entry)
        case remove(Slot, [UInt8])
        case append(Slot, LogEntry)
        case removeLogEntry(Slot, Version)
        case removeAll(Slot)
        case setMeta(MetaKey, [UInt8]?)
    }

    private struct State {
        var tables: [Slot: [[UInt8]: Entry]] = [:]
        var logs: [Slot: [Version: LogEntry]] = [:]
        var meta: [MetaKey: [UInt8]] = [:]

        mutating func apply(_ change: Change) {
            switch change {
            case .put(let slot, let key, let entry): tables[slot, default: [:]][key] = entry
            case .remove(let slot, let key): tables[slot]?[key] = nil
            case .append(let slot, let entry): logs[slot, default: [:]][entry.version] = entry
            case .removeLogEntry(let slot, let version): logs[slot]?[version] = nil
            case .removeAll(let slot):
                tables[slot] = nil
                logs[slot] = nil
            case .setMeta(let key, let value): meta[key] = value
            }
        }
    }

    package let isPersistent: Bool
    /// The names that are cold while the table is being loaded; nil if it is loaded.
    package var unloaded: Set<[UInt8]>?
    /// While it is set, no fetch of cold keys ends.
    package var holdsFetches = false
    /// Like `-fsync everysec`: a batch counts as durable as soon as it is committed.
    package var isDurableAtOnce = false
    package var shortage: Shortage?
    /// As if each look had to ask a disk.
    package var isOnDiskOnly = false
    package var isBehind = false
    /// Nothing that is prepared comes.
    package var isSlowToRead = false
    package private(set) var prepared: [[UInt8]] = []
    /// Keys whose entries fail their checksums, in whichever slot.
    package var corrupt = Set<[UInt8]>()
    private var live = State()
    private var safe = State()
    private var open: [Change] = []
    private var waiting: [(ticket: Ticket, changes: [Change], due: Instant)] = []
    private var lastTicket: Ticket = 0
    package private(set) var durable: Ticket = 0
    /// The last ticket that `safe` has.
    package private(set) var position: UInt64 = 0
    package private(set) var failure: StoreError?
    /// How long the next batch takes, and what time it is: set by the world.
    package var now = Instant.zero
    package var syncTime: () -> Duration = { .milliseconds(1) }

    package init(isPersistent: Bool = true) { self.isPersistent = isPersistent }

    /// When the next batch becomes durable.
    package var nextDue: Instant? { waiting.first?.due }

    package func entry(in slot: Slot, key: [UInt8]) -> Entry? { live.tables[slot]?[key] }

    package func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool {
        if unloaded?.contains(Array(key)) == true { return false }
        guard !isOnDiskOnly else { return false }
        guard let entry = entry(in: slot, key: Array(key)) else {
            body(nil)
            return true
        }
        EntryRun(CollectionOfOne(KeyedEntry(key: Array(key), entry: entry))).forEach(body)
        return true
    }

    package func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) -> StoreChunk {
        let sorted = (live.tables[slot] ?? [:]).sorted { $0.key.lexicographicallyPrecedes($1.key) }
        let rest = sorted.filter { item in key.map { $0.lexicographicallyPrecedes(item.key) } ?? true }
        var taken: [(key: [UInt8], entry: Entry)] = []
        var bytes = 0
        for item in rest {
            if !taken.isEmpty, bytes + item.key.count + item.value.value.count > bytesMax { break }
            bytes += item.key.count + item.value.value.count
            taken.append((item.key, item.value))
        }
        return StoreChunk(entries: taken, isLast: taken.count == rest.count)
    }

    package func prepare(_ keys: [[UInt8]], in slot: Slot) { prepared += keys }
    package func isPreparing(where matches: (Slot) -> Bool) -> Bool { isSlowToRead }
    package func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool { !isSlowToRead }

    package func expiries(in slot: Slot, from: Timestamp, countMax: Int) -> [Expiry] {
        unloaded != nil ? [] : Expiry.all(of: live.tables[slot] ?? [:], from: from, countMax: countMax)
    }

    package func expiryCount(in slot: Slot, through time: Timestamp) -> Int {
        (live.tables[slot] ?? [:]).values.count { $0.isExpired(at: time) }
    }

    /// What it has of the slot, but for the log; nil: no record.
    package func asStored(_ slot: Slot) -> Replica? {
        Replica.asStored(slot.shard, record: live.meta[.shard(slot.shard)], progress: live.meta[.progress(slot.shard)])
    }

    package func latestVersion(in slot: Slot) -> Version? { live.tables[slot]?.values.map(\.version).max() }

    package func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
        for (key, value) in live.meta { try each(key, value) }
    }

    package func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) throws(StoreError) {
        for (slot, log) in live.logs {
            for version in log.keys.sorted() {
                if let entry = log[version] { try each(slot.shard, entry) }
            }
        }
    }

    private func change(_ change: Change) {
        live.apply(change)
        open.append(change)
    }

    package func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        !corrupt.isEmpty && corrupt.contains(Array(key)) && entry(in: slot, key: Array(key)) != nil
    }

    package func renewChecksum(of key: [UInt8], in slot: Slot) { corrupt.remove(key) }

    /// Changes an entry's value without a write.
    package func rot(_ key: [UInt8], in slot: Slot, to value: [UInt8]) {
        guard let old = entry(in: slot, key: key) else { return }
        live.apply(.put(slot, key, Entry(value: value, version: old.version, timestamp: old.timestamp, expiry: old.expiry)))
        corrupt.insert(key)
    }

    package func put(_ entry: Entry, key: [UInt8], in slot: Slot) {
        corrupt.remove(key)
        change(.put(slot, key, entry))
    }

    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool {
        guard !isOnDiskOnly, !entry.isLarge else { return false }
        let content: Content = entry.isCollection ? .collection(Array(entry.value)) : .plain(Array(entry.value))
        _ = look(in: slot, at: key) { if let old = $0 { before(old, EntryHash.sum(of: old)) } }
        put(Entry(content, version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry), key: Array(key), in: slot)
        return look(in: slot, at: key) { if let new = $0 { after(new, EntryHash.sum(of: new)) } }
    }

    package func remove(key: [UInt8], in slot: Slot) { change(.remove(slot, key)) }
    package func append(_ entry: LogEntry, to shard: ShardID) { change(.append(shard.firstSlot, entry)) }
    package func removeLogEntry(_ version: Version, of shard: ShardID) { change(.removeLogEntry(shard.firstSlot, version)) }
    package func removeAll(in slot: Slot) { change(.removeAll(slot)) }
    package func setMeta(_ key: MetaKey, to value: [UInt8]?) { change(.setMeta(key, value)) }

    package func commit(mustSync: Bool) -> Ticket {
        lastTicket += 1
        guard !isDurableAtOnce else {
            open.forEach { safe.apply($0) }
            open = []
            durable = lastTicket
            position = lastTicket
            return lastTicket
        }
        let due = max(waiting.last?.due ?? now, now + syncTime())
        waiting.append((lastTicket, open, due))
        open = []
        return lastTicket
    }

    package func advance(to now: Instant) {
        self.now = now
        while let first = waiting.first, first.due <= now {
            first.changes.forEach { safe.apply($0) }
            durable = first.ticket
            position = first.ticket
            waiting.removeFirst()
        }
    }

    /// - Parameter surviving: how many of the batches that are not durable are there all the same.
    package func crash(surviving: (Int) -> Int) {
        for batch in waiting.prefix(surviving(waiting.count)) {
            batch.changes.forEach { safe.apply($0) }
            position = batch.ticket
        }
        waiting = []
        open = []
        live = safe
        durable = lastTicket
    }

    /// What a copy of the folder has that is made now.
    package func copy() -> TestStore {
        let copy = TestStore(isPersistent: isPersistent)
        copy.safe = safe
        copy.live = safe
        copy.position = position
        copy.lastTicket = position
        copy.durable = position
        return copy
    }

    package func table(of slot: Slot) -> [[UInt8]: Entry] { live.tables[slot] ?? [:] }
}

extension TestStore: ColdStore {
    package var isBeyondMemory: Bool { unloaded != nil }
    package var loadedSlotCount: Int { unloaded == nil ? Slot.count : 0 }
    package var isOverloaded: Bool { false }
    package func fetch(_ keys: [[UInt8]], in slot: Slot) -> UInt64? { 1 }
    package func takeFetched() -> UInt64 { holdsFetches ? 0 : 1 }
    package func coldExpiryCount(in slot: Slot) -> Int { 0 }
    package func soonestColdExpiry(in slot: Slot) -> Timestamp? { nil }
    package func fetchExpired(in slot: Slot, through time: Timestamp, countMax: Int) {}
    package func isFetchingExpired(in slot: Slot) -> Bool { false }
}
