import TorcModel

/// The number of a batch of changes; batches become durable in this order.
package typealias Ticket = UInt64

/// Why a store could not do what was asked. A store that failed once stays failed: what a disk holds after
/// a failed write or sync is unknown, so it is never tried again.
package struct StoreError: Error, Equatable {
    /// One line for the operator: what failed and what to do.
    package let message: String
    package init(_ message: String) { self.message = message }
}

/// What a node must remember beside entries and logs, each under a key of its own. The values are opaque
/// to the store.
package enum MetaKey: Hashable, Sendable {
    /// What section "how a slot changes hands" must remember: configuration, promises, completeness.
    case shard(ShardID)
    /// How far the table of a slot is, and what it counts.
    case progress(ShardID)
    /// A recent request id of a slot, under the version of its write.
    case request(ShardID, Version)
    /// What the node knows of the ring.
    case ring
}

/// A piece of a slot in key order.
package struct StoreChunk: Sendable {
    /// Keys ascend bytewise.
    package let entries: [(key: [UInt8], entry: Entry)]
    /// Whether nothing of the slot lies beyond the last of them.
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
/// - who is shown an `EntryView` neither changes the store nor calls `entry` meanwhile: either may move entries of any slot;
/// - nothing here waits for a disk to sync; `durable` tells how far that has come.
///
/// All calls are made on the node's loop thread.
package protocol Store: AnyObject {
    /// Whether what is committed outlives the process. Where not, its members get a new disk id at each start.
    var isPersistent: Bool { get }

    /// What there is no room for any more, of what data takes; nil: there is room. Asked in every tick.
    var shortage: Shortage? { get }

    // MARK: Reading

    func entry(in slot: Slot, key: [UInt8]) throws(StoreError) -> Entry?

    /// Shows `body` what is under the key, within the call, where no disk has to be asked for it.
    /// - Returns: whether it has been shown, or that there is nothing.
    func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool

    /// Whether the entry under `key` no longer matches the checksum taken when it was put. False if there is no entry, or if it is on disk
    /// only: reading it from there verifies it. It moves no entry, so it may be called while an `EntryView` is shown.
    func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool

    /// Accepts the entry under `key` as it is now: `isCorrupt` compares with that from here on. Nothing is written to disk.
    func renewChecksum(of key: [UInt8], in slot: Slot)

    /// The keys of these requests will be looked at, or written, in a moment. Nothing happens but that it may be quicker then.
    func prefetch(_ requests: UnsafeBufferPointer<RequestView>)

    /// Entries of `slot` after `key` (nil: from the start), in key order: at least one where there is one,
    /// about `bytesMax` in all.
    func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) throws(StoreError) -> StoreChunk

    /// As `chunk`, in the form in which it is sent.
    func run(of slot: Slot, after key: [UInt8]?, bytesMax: Int) throws(StoreError) -> (entries: EntryRun, isLast: Bool)

    /// Shows `body` the entries of `slot` behind `key` (nil: all) in key order, each within its call, until it returns
    /// false: at most `countMax`, and fewer where a disk has to be asked for much.
    /// - Returns: behind which key to go on; nil: there is no more.
    func forEach(
        in slot: Slot, after key: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool
    ) throws(StoreError) -> [UInt8]?

    /// Some key of the slot, which has `count`: each as likely where all are in memory, about so where some are on disk only.
    /// - Parameter draw: a number from 0 on, below another one.
    func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) throws(StoreError) -> [UInt8]?

    /// The name of a random entry of those that are in memory; nil if none was found quickly.
    func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]?

    /// The entries of `slot` that expire, soonest first from `from` on, at most `countMax`.
    func expiries(in slot: Slot, from: Timestamp, countMax: Int) throws(StoreError) -> [Expiry]

    /// How many entries of `slot` expire at `time` or before.
    func expiryCount(in slot: Slot, through time: Timestamp) -> Int

    // MARK: Sparing the loop a wait for the disk. Nothing depends on these but speed; a turn follows when something is fetched

    /// These keys are about to be changed: what is under them on disk only is fetched. `append` does the same by itself.
    func prepare(_ keys: [[UInt8]], in slot: Slot)

    /// Whether that is under way for a key of the slot.
    func isPreparing(_ slot: Slot) -> Bool

    /// Somebody goes through the slot chunk by chunk, and has come to `key`.
    /// - Returns: false: the next chunk is on its way from the disk; who can wait asks again later.
    func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool

    /// Whether so much is still to be written that changes for which no client waits should wait.
    var isBehind: Bool { get }

    // MARK: Reading at a start, before the first change: what an earlier process committed; of a store that is not
    // persistent nothing

    /// Everything under the meta keys, in no order.
    func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) throws(StoreError)

    /// Every log entry; those of one slot in the order of their versions.
    func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) throws(StoreError)

    /// The highest version of an entry of the slot; nil: there is none.
    func latestVersion(in slot: Slot) -> Version?

    // MARK: Changing, in the open batch

    func put(_ entry: Entry, key: [UInt8], in slot: Slot)
    func remove(key: [UInt8], in slot: Slot)
    /// As `put`, where no disk has to be asked for what is there.
    /// - Parameters:
    ///   - before: is shown what is under the key, if there is anything.
    ///   - after: is shown what is there now, with its `EntryHash.sum`. Neither must ask the store, and what they see is valid within
    ///     the call.
    /// - Returns: whether it was put; else neither was called.
    func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool
    /// As `put` of each of them: a piece of a copy.
    func putAll(_ run: EntryRun, in slot: Slot)

    /// - Parameter entry: of a version that is not in the log.
    func append(_ entry: LogEntry, to shard: ShardID)
    /// Takes the entry of that version out of the log; nothing happens where there is none.
    func removeLogEntry(_ version: Version, of shard: ShardID)

    /// Takes every entry and every log entry of the slot away; meta values stay.
    func removeAll(in slot: Slot)

    /// Does what was put off: gives back some of the memory that removed entries have left, and syncs unawaited batches.
    func onTick()

    /// Sets the value under `key`, or removes it when nil.
    func setMeta(_ key: MetaKey, to value: [UInt8]?)

    // MARK: Making it last

    /// Closes the open batch, which may be empty.
    /// - Parameter mustSync: the batch is synced whatever the store's sync policy says.
    /// - Returns: the ticket of the batch, above every earlier one.
    func commit(mustSync: Bool) -> Ticket

    /// As `commit`, of a batch that nothing waits for. It may become durable only with a later batch, or after the next `onTick`.
    func commitUnawaited() -> Ticket

    /// All batches up to this ticket are durable in the sense of the store's sync policy.
    var durable: Ticket { get }

    /// How far what is synced reaches, in numbers that go on from one start to the next.
    var position: UInt64 { get }

    /// What went wrong, once something did: from then on `durable` stays where it is.
    var failure: StoreError? { get }
}

/// For stores without a quicker way.
extension Store {

    package var shortage: Shortage? { nil }

    package var position: UInt64 { 0 }

    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool { false }

    package func onTick() {}

    package func commitUnawaited() -> Ticket { commit(mustSync: false) }

    package func prepare(_ keys: [[UInt8]], in slot: Slot) {}

    package func isPreparing(_ slot: Slot) -> Bool { false }

    package func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool { true }

    package var isBehind: Bool { false }

    package func latestVersion(in slot: Slot) -> Version? { nil }

    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) {}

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
            guard !walk.isCut else { return }
            if walk.take(view, body) { last = Array(view.key) }
        }
        return walk.next ?? (run.isLast ? nil : last)
    }

    package func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) throws(StoreError) -> [UInt8]? {
        try key(at: draw(max(count, 1)), in: slot, after: nil)
    }

    package func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]? { nil }

    /// The key that has so many before it of those behind `after`; behind the last comes the first.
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
