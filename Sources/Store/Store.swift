import TorcBase
import TorcModel

/// The number of a batch of changes; batches become durable in this order.
package typealias Ticket = UInt64

/// A storage failure. It is permanent: the disk's content is unknown after a failed write or sync, so the store never retries.
package struct StoreError: Error, Equatable {
    /// One line for the operator: what failed and what to do.
    package let message: String
    package init(_ message: String) { self.message = message }
}

/// The keys of a node's metadata. The values are opaque to the store.
package enum MetaKey: Hashable, Sendable {
    /// A shard's consensus state: configuration, promises, completeness.
    case shard(ShardID)
    /// A shard's applied position and tally.
    case progress(ShardID)
    /// A recent request id of a slot, under the version of its write.
    case request(ShardID, Version)
    /// The tally of one slot (`TallyRun`).
    case tally(Slot)
    /// What the node knows of the ring.
    case ring
}

/// A piece of a slot in key order.
package struct StoreChunk: Sendable {
    /// Keys ascend bytewise.
    package let entries: [(key: [UInt8], entry: Entry)]
    /// True if the slot has no further entries.
    package let isLast: Bool

    package init(entries: [(key: [UInt8], entry: Entry)], isLast: Bool) {
        self.entries = entries
        self.isLast = isLast
    }
}

/// Where a node keeps its data: for every slot a table of committed entries and a log of writes, and the
/// meta values.
///
/// Changes gather in an open batch, which `commit` closes. Contract:
/// - a read sees every change made before it, committed or not;
/// - batches become durable whole and in order: after a crash a prefix of them is there;
/// - while a caller holds an `EntryView`, it must not change the store or call `entry`: either may move entries of any slot;
/// - no call waits for a sync; `durable` reports the progress.
///
/// All calls are made on the node's loop thread.
package protocol Store: AnyObject {
    /// True if committed data survives a restart. Otherwise the node gets a new disk id at each start.
    var isPersistent: Bool { get }

    /// The resource that has run out, or nil. It is polled on every tick.
    var shortage: Shortage? { get }

    // MARK: Reading

    func entry(in slot: Slot, key: [UInt8]) throws(StoreError) -> Entry?

    /// Passes the key's entry, or nil if it is missing, to `body`. Never reads the disk.
    /// - Returns: false if the key is cold; `body` was not called.
    func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool

    /// Whether the entry under `key` no longer matches the checksum taken when it was put. False if there is no entry, or if it is on disk
    /// only: reading it from there verifies it. It moves no entry, so it may be called while an `EntryView` is shown.
    func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool

    /// Accepts the entry under `key` as it is now: `isCorrupt` compares with that from here on. Nothing is written to disk.
    func renewChecksum(of key: [UInt8], in slot: Slot)

    /// A hint that these records are about to be read or written.
    func prefetch(_ records: UnsafeBufferPointer<RecordName>)

    /// About `bytesMax` of entries after `key` (nil: from the start), in key order. Returns at least one if any is left.
    func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) throws(StoreError) -> StoreChunk

    /// Like `chunk`, in the wire format.
    func run(of slot: Slot, after key: [UInt8]?, bytesMax: Int) throws(StoreError) -> (entries: EntryRun, isLast: Bool)

    /// Passes the entries after `key` (nil: all) to `body` in key order, until it returns false. Stops after `countMax` entries, or
    /// earlier if it has read much from the disk.
    /// - Returns: the key after which to resume, or nil at the end.
    func forEach(
        in slot: Slot, after key: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool
    ) throws(StoreError) -> [UInt8]?

    /// Counts and hashes all entries of the slot.
    func tally(of slot: Slot) throws(StoreError) -> Tally

    /// A random one of the slot's `count` keys. The choice is uniform if all are in memory, and roughly so otherwise.
    /// - Parameter draw: returns a random number from 0 up to its argument.
    func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) throws(StoreError) -> [UInt8]?

    /// The name of a random entry of those that are in memory; nil if none was found quickly.
    func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]?

    /// The entries of `slot` that expire, soonest first from `from` on, at most `countMax`.
    func expiries(in slot: Slot, from: Timestamp, countMax: Int) throws(StoreError) -> [Expiry]

    /// How many entries of `slot` expire at `time` or before.
    func expiryCount(in slot: Slot, through time: Timestamp) -> Int

    // MARK: Reading ahead. These calls only affect speed; a turn follows each finished fetch

    /// Fetches the cold ones among keys that are about to change. `append` does so by itself.
    func prepare(_ keys: [[UInt8]], in slot: Slot)

    /// True while such a fetch runs for a key of a matching slot.
    func isPreparing(where matches: (Slot) -> Bool) -> Bool

    /// Reads ahead for a scan that has reached `key`.
    /// - Returns: false while the next chunk is being read. A caller that can wait should ask again later.
    func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool

    /// True if the write-back lags so far that background writes should pause.
    var isBehind: Bool { get }

    // MARK: Recovery, before the first change. A store that is not persistent has nothing to load

    /// Everything under the meta keys, in no order.
    func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError)

    /// Every log entry; those of one slot in the order of their versions.
    func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) throws(StoreError)

    /// The highest version among the slot's entries, or nil if it has none.
    func latestVersion(in slot: Slot) -> Version?

    // MARK: Changing, in the open batch

    func put(_ entry: Entry, key: [UInt8], in slot: Slot)
    func remove(key: [UInt8], in slot: Slot)
    /// Like `put`, but only if the key is not cold.
    /// - Parameters:
    ///   - before: receives the old entry, if there is one, and its `EntryHash.sum`. That may date from when it was put.
    ///   - after: receives the new entry and its hash. Neither closure may call the store or keep its view.
    /// - Returns: false if nothing was stored; neither closure was called.
    func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool
    /// Puts all entries of a chunk that was copied from another node.
    func putAll(_ run: EntryRun, in slot: Slot)

    /// - Parameter entry: its version must not be in the log yet.
    func append(_ entry: LogEntry, to shard: ShardID)
    /// Runs `changes`, which must make exactly the changes of `entry`, or leave out a patch that does not fit. The store may then log a
    /// reference to the entry instead of the records.
    /// - Parameter keepsRequest: also do what `keepRequest` does.
    /// - Precondition: the entry is in the shard's log.
    func apply(_ entry: LogEntry, of shard: ShardID, keepsRequest: Bool, by changes: () -> Void)
    /// Removes the log entry of that version, if there is one.
    func removeLogEntry(_ version: Version, of shard: ShardID)

    /// Removes all entries and log entries of the slot. Metadata stays.
    func removeAll(in slot: Slot)

    /// Does deferred work: frees some memory of removed entries, and syncs unawaited batches.
    func onTick()

    /// Whether `onTick` has memory to free.
    var hasDeferredWork: Bool { get }

    /// Sets the value under `key`, or removes it when nil.
    func setMeta(_ key: MetaKey, to value: [UInt8]?)

    /// Sets or removes the value under each slot's `MetaKey.tally`.
    func setTallies(_ run: TallyRun)

    // MARK: Durability

    /// Closes the open batch, which may be empty.
    /// - Parameter mustSync: the batch is synced whatever the store's sync policy says.
    /// - Returns: the ticket of the batch, above every earlier one.
    func commit(mustSync: Bool) -> Ticket

    /// As `commit`, of a batch that nothing waits for. It may become durable only with a later batch, or after the next `onTick`.
    func commitUnawaited() -> Ticket

    /// All batches up to this ticket are durable in the sense of the store's sync policy.
    var durable: Ticket { get }

    /// The number of the last synced batch. Unlike a ticket, it keeps counting across restarts.
    var position: UInt64 { get }

    /// The first failure. After it, `durable` no longer advances.
    var failure: StoreError? { get }
}

/// Defaults for stores that have no faster implementation.
extension Store {
    package var shortage: Shortage? { nil }

    package var position: UInt64 { 0 }

    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool { false }

    package func apply(_ entry: LogEntry, of shard: ShardID, keepsRequest: Bool, by changes: () -> Void) {
        changes()
        if keepsRequest { keepRequest(of: entry, in: shard) }
    }

    /// Stores `entry.remembered` under its `MetaKey.request`.
    package func keepRequest(of entry: LogEntry, in shard: ShardID) {
        var writer: ByteWriter = ByteWriter()
        writer.write(entry.remembered)
        setMeta(.request(shard, entry.version), to: writer.bytes)
    }

    package func setTallies(_ run: TallyRun) {
        run.bytes.withUnsafeBytes { TallyRun.forEach(in: $0) { setMeta(.tally($0), to: $1.isEmpty ? nil : Array($1)) } }
    }

    package func onTick() {}

    package var hasDeferredWork: Bool { false }

    package func commitUnawaited() -> Ticket { commit(mustSync: false) }

    package func prepare(_ keys: [[UInt8]], in slot: Slot) {}

    package func isPreparing(where matches: (Slot) -> Bool) -> Bool { false }

    package func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool { true }

    package var isBehind: Bool { false }

    package func latestVersion(in slot: Slot) -> Version? { nil }

    package func tally(of slot: Slot) throws(StoreError) -> Tally { try tallyInKeyOrder(of: slot) }

    package func tallyInKeyOrder(of slot: Slot) throws(StoreError) -> Tally {
        var (tally, next): (Tally, [UInt8]?) = (Tally(of: slot), nil)
        repeat {
            next = try forEach(in: slot, after: next, countMax: .max) { view in
                tally.add(view)
                return true
            }
        } while next != nil
        return tally
    }

    package func prefetch(_ records: UnsafeBufferPointer<RecordName>) {}

    package func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool { false }

    package func run(
        of slot: Slot, after key: [UInt8]?, bytesMax: Int
    ) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
        let chunk = try chunk(of: slot, after: key, bytesMax: bytesMax)
        return (EntryRun(chunk.entries.lazy.map { KeyedEntry(key: $0.key, entry: $0.entry) }), chunk.isLast)
    }

    package func putAll(_ run: EntryRun, in slot: Slot) {
        for item in run.entries { put(item.entry, key: item.key, in: slot) }
    }

    package func forEach(
        in slot: Slot, after key: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool
    ) throws(StoreError) -> [UInt8]? {
        let run = try run(of: slot, after: key, bytesMax: 64 << 10)
        var walk = EntryWalk(countMax: countMax)
        var last: [UInt8]?
        run.entries.forEach { view in
            guard !walk.isTruncated else { return }
            if walk.visit(view, body) { last = Array(view.key) }
        }
        return walk.next ?? (run.isLast ? nil : last)
    }

    package func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) throws(StoreError) -> [UInt8]? {
        try key(at: draw(max(count, 1)), in: slot, after: nil)
    }

    package func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]? { nil }

    /// The key at `index` among those after `after`, wrapping around at the slot's end.
    package func key(at index: Int, in slot: Slot, after: [UInt8]?) throws(StoreError) -> [UInt8]? {
        var from = after
        var left = index + 1
        while true {
            let before = left
            var key: [UInt8] = []
            let next = try forEach(in: slot, after: from, countMax: left) {
                left -= 1
                if left == 0 { key = Array($0.key) }
                return true
            }
            if left == 0 { return key }
            if next == nil, from == nil, left == before { return nil }
            from = next
        }
    }
}
