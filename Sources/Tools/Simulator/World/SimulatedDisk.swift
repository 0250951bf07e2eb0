import TorcBase
import TorcModel
import TorcStore

/// A store that knows what the end of its machine would leave. Batches become durable in order some time
/// after they were committed; the end of the process keeps all that were committed, the end of the machine
/// those that are durable and any number of those that follow: a lost one takes what came after it with it.
package final class SimulatedDisk: Store {
    private struct Batch {
        let ticket: Ticket
        let changes: [DiskState.Change]
        let due: Instant
    }

    package let isPersistent = true
    /// What the process sees.
    private(set) var live = DiskState()
    /// What is synced.
    private(set) var safe = DiskState()
    private var open: [DiskState.Change] = []
    private var waiting: [Batch] = []
    private(set) var lastTicket: Ticket = 0
    package private(set) var durable: Ticket = 0
    package private(set) var failure: StoreError?

    /// Who is told of each thing the process does to the disk, before it is done; false: the process has ended.
    var mayAct: () -> Bool = { true }
    var now = Instant.zero
    var drawSyncTime: () -> Duration = { .milliseconds(1) }
    /// No sync ends before.
    private(set) var stalledUntil = Instant.zero
    /// Nil: everything is in memory.
    var memory: SimulatedMemory?
    /// Set if this process is cold only until it has loaded its table.
    private(set) var loadedAt: Instant?
    /// There is no room for more data before.
    private var fullUntil = Instant.zero
    private var fullSince = Instant.zero

    // What the data folder's own file holds.
    private(set) var ring: RingID?
    private(set) var incarnation: UInt64 = 0
    private(set) var diskID: DiskID
    /// The last ticket that `safe` has: what a disk that is put back to an earlier state goes on from.
    package private(set) var position: UInt64 = 0
    /// What was appended to logs since somebody looked.
    private var appended: [(slot: Slot, entry: LogEntry)] = []

    init(id: DiskID) { diskID = id }

    // MARK: The store's contract

    package func entry(in slot: Slot, key: [UInt8]) -> Entry? { live.tables[slot]?[key] }

    package func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool {
        guard !isCold(Array(key), in: slot) else { return false }
        guard let entry = entry(in: slot, key: Array(key)) else {
            body(nil)
            return true
        }
        entry.show(under: Array(key), to: body)
        return true
    }

    package func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        live.corrupt[slot]?.contains(Array(key)) ?? false
    }

    package func renewChecksum(of key: [UInt8], in slot: Slot) { live.corrupt[slot]?.remove(key) }

    package func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) -> StoreChunk {
        let rest = (live.tables[slot] ?? [:])
            .filter { item in key.map { precedes($0, item.key) } ?? true }
            .sorted { precedes($0.key, $1.key) }
        var taken: [(key: [UInt8], entry: Entry)] = []
        var bytes = 0
        for item in rest {
            bytes += item.key.count + item.value.value.count
            if !taken.isEmpty, bytes > bytesMax { break }
            taken.append((item.key, item.value))
        }
        return StoreChunk(entries: taken, isLast: taken.count == rest.count)
    }

    /// Picks the key that `Store`'s default picks, without encoding the entries before it.
    package func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) -> [UInt8]? {
        let index: Int = draw(max(count, 1))
        guard let table = live.tables[slot], !table.isEmpty else { return nil }
        return table.keys.sorted(by: precedes)[index % table.count]
    }

    /// Several times quicker than `lexicographicallyPrecedes` on keys with a common prefix.
    private func precedes(_ one: [UInt8], _ other: [UInt8]) -> Bool {
        one.withUnsafeBytes { one in other.withUnsafeBytes { one.compared(to: $0) < 0 } }
    }

    // Reads ahead take as long as the syncs under way, or a stall.
    package var isBehind: Bool { !waiting.isEmpty }
    package func isPreparing(where matches: (Slot) -> Bool) -> Bool { !waiting.isEmpty }
    package func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool { now >= stalledUntil }

    package func expiries(in slot: Slot, from: Timestamp, countMax: Int) -> [Expiry] {
        Expiry.all(of: warmTable(of: slot), from: from, countMax: countMax)
    }

    package func expiryCount(in slot: Slot, through time: Timestamp) -> Int {
        warmTable(of: slot).values.count { $0.isExpired(at: time) }
    }

    package func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError) {
        for item in live.sortedMeta { try each(item.key, item.value) }
    }

    package func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) throws(StoreError) {
        for slot in live.logs.keys.sorted() {
            for entry in live.log(of: slot) { try each(ShardID(startingAt: slot), entry) }
        }
    }

    package func put(_ entry: Entry, key: [UInt8], in slot: Slot) {
        memory?.warm(key, in: slot, at: now)
        change(.put(slot, key, entry))
    }

    /// Declines one version in eight, as a real store does when the old entry is on disk only: both paths are taken.
    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool {
        guard !(entry.version.rawValue &+ diskID.rawValue).isMultiple(of: 8) else { return false }
        let (name, value) = (Array(key), Array(entry.value))
        let content = entry.large.map(Content.digested) ?? (entry.isCollection ? .collection(value) : .plain(value))
        let new = Entry(content, version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry)
        live.tables[slot]?[name]?.show(under: name) { before($0, EntryHash.sum(of: $0)) }
        put(new, key: name, in: slot)
        new.show(under: name) { after($0, EntryHash.sum(of: $0)) }
        return true
    }

    package func remove(key: [UInt8], in slot: Slot) { change(.remove(slot, key)) }
    package func append(_ entry: LogEntry, to shard: ShardID) {
        change(.append(shard.firstSlot, entry.logged))
        appended.append((shard.firstSlot, entry))
    }
    package func removeLogEntry(_ version: Version, of shard: ShardID) { change(.removeLogEntry(shard.firstSlot, version)) }
    package func removeAll(in slot: Slot) { change(.removeAll(slot)) }
    package func setMeta(_ key: MetaKey, to value: [UInt8]?) { change(.setMeta(key, value)) }

    private func change(_ change: DiskState.Change) {
        live.apply(change)
        open.append(change)
    }

    package func commit(mustSync: Bool) -> Ticket {
        lastTicket += 1
        guard mayAct(), failure == nil else { return lastTicket }
        let due = max(waiting.last?.due ?? now, max(stalledUntil, now) + drawSyncTime())
        waiting.append(Batch(ticket: lastTicket, changes: open, due: due))
        open.removeAll()
        return lastTicket
    }

    // MARK: Time

    var waitingCount: Int { waiting.count }

    /// When the next batch becomes durable, or the next fetch ends.
    var nextDue: Instant? {
        failure == nil ? [waiting.first?.due, memory?.nextDue(after: now)].compactMap { $0 }.min() : nil
    }

    func advance(to now: Instant) {
        self.now = now
        guard failure == nil else { return }
        while let first = waiting.first, first.due <= now {
            for change in first.changes { safe.apply(change) }
            durable = first.ticket
            position = first.ticket
            waiting.removeFirst()
        }
    }

    // MARK: What goes wrong

    func stall(until: Instant) { stalledUntil = max(stalledUntil, until) }

    func fill(until: Instant) {
        if now >= fullUntil { fullSince = now }
        fullUntil = max(fullUntil, until)
    }

    /// Half of the time the end is near.
    package var shortage: Shortage? {
        guard now < fullUntil else { return nil }
        return now.since(fullSince) < fullUntil.since(now) ? .disk : .endOfDisk
    }

    func fail(_ what: String) { failure = failure ?? StoreError(what) }

    /// The process has ended: what it had not committed is gone, the rest is on its way to the disk, and lost
    /// when the machine ends before somebody opens the store again.
    func endProcess() {
        open.removeAll()
        failure = nil
    }

    /// A process opens the store: it syncs what it finds.
    func begin() {
        for batch in waiting { keep(batch) }
        restoreLive()
        loadedAt = memory != nil && position % 2 == 1 ? now + .milliseconds(Int64(position * 397 % 3_000)) : nil
    }

    /// The machine has ended.
    /// - Parameter surviving: how many of that many batches that are not durable are there all the same.
    func endMachine(surviving: (Int) -> Int) {
        open.removeAll()
        failure = nil
        for batch in waiting.prefix(surviving(waiting.count)) { keep(batch) }
        restoreLive()
    }

    private func keep(_ batch: Batch) {
        for change in batch.changes { safe.apply(change) }
        position = batch.ticket
    }

    private func restoreLive() {
        waiting.removeAll()
        memory?.forget()
        live = safe
        durable = lastTicket
        stalledUntil = .zero
    }

    /// Flips one bit of an entry that is synced.
    /// - Parameter draw: says which bit.
    /// - Returns: the entry as it was and as it is; nil if nothing was done.
    func rot(_ slot: Slot, _ key: [UInt8], draw: UInt64) -> (original: Entry, corrupt: Entry)? {
        guard let entry = live.tables[slot]?[key], safe.tables[slot]?[key] == entry else { return nil }
        let corrupt = entry.withFlippedBit(draw)
        live.rot(key, in: slot, to: corrupt)
        safe.rot(key, in: slot, to: corrupt)
        return (entry, corrupt)
    }

    // MARK: The folder's file

    func remember(ring: RingID, incarnation: UInt64) {
        self.ring = ring
        self.incarnation = incarnation
    }

    // MARK: Copies of the folder

    /// What a copy would have that is made now.
    var snapshot: DiskSnapshot {
        DiskSnapshot(state: safe, position: position, ring: ring, incarnation: incarnation, diskID: diskID)
    }

    /// Somebody puts a copy in the place of what is there. Nobody may be using it.
    func putBack(_ snapshot: DiskSnapshot) {
        safe = snapshot.state
        safe.isTouched = true
        position = snapshot.position
        lastTicket = snapshot.position
        ring = snapshot.ring
        incarnation = snapshot.incarnation
        diskID = snapshot.diskID
        restoreLive()
    }

    /// What is there counts as another disk's from now on.
    func replace(by id: DiskID) {
        diskID = id
        incarnation = 0
    }

    func appended(to slot: Slot) -> [LogEntry] { appended.filter { $0.slot == slot }.map(\.entry) }
    func forgetAppended() { appended.removeAll(keepingCapacity: true) }

    /// Whether the durable state has changed since the last call.
    func takeTouched() -> Bool {
        defer { safe.isTouched = false }
        return safe.isTouched
    }
}

extension Entry {
    /// In the value, or in half of the cases in the expiry if there is one: by a quarter of a second to two seconds.
    fileprivate func withFlippedBit(_ draw: UInt64) -> Entry {
        var (value, time, end) = (value, timestamp, expiry)
        if let expiry, draw & 8 != 0 {
            end = Timestamp(milliseconds: expiry.milliseconds ^ 256 << (draw & 3))
        } else if value.isEmpty {
            time = Timestamp(milliseconds: time.milliseconds ^ 1)
        } else {
            value[Int(draw >> 4 % UInt64(value.count))] ^= 1 << UInt8(draw & 7)
        }
        return Entry(
            isCollection ? .collection(value) : Content(value, digest: digest), version: version, timestamp: time, expiry: end)
    }

    fileprivate func show(under key: [UInt8], to body: (EntryView) -> Void) {
        EntryRun(CollectionOfOne(KeyedEntry(key: key, entry: self))).forEach(body)
    }
}
