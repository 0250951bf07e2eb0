import TorcModel
import TorcStore

/// The store of `-storage memory`: nothing outlives the process, so a batch is durable once it is closed.
///
/// Invariant: it keeps what can be asked of it, the entries, and nothing else. Logs and meta values are asked for at
/// a start only, when there are none: they live in the node's own memory (`Replica`), not here as well.
package final class MemoryStore: Store {
    let table = Table()
    let bytesMax: Int
    private var isFull = false

    package private(set) var durable: Ticket = 0
    package let isPersistent = false
    package let failure: StoreError? = nil

    /// - Parameter bytesMax: what the table may take before there is no room for more data; 0: no limit.
    package init(bytesMax: Int = 0) { self.bytesMax = bytesMax > 0 ? bytesMax : .max }

    /// There is room again once a sixteenth is free.
    package var shortage: Shortage? {
        isFull = table.bytes > (isFull ? bytesMax / 16 * 15 : bytesMax)
        return isFull ? .memory : nil
    }

    package func entry(in slot: Slot, key: [UInt8]) -> Entry? { table.entry(in: slot, key: key) }

    package func look(in slot: Slot, at key: UnsafeRawBufferPointer, _ body: (EntryView?) -> Void) -> Bool {
        if case .entry(let view) = table.find(key, in: slot) { body(view) } else { body(nil) }
        return true
    }

    package func isCorrupt(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool { table.isCorrupt(key, in: slot) }

    package func renewChecksum(of key: [UInt8], in slot: Slot) { table.renewChecksum(of: key, in: slot) }

    package func prefetch(_ records: UnsafeBufferPointer<RecordName>) { table.prefetch(records) }

    package func chunk(of slot: Slot, after key: [UInt8]?, bytesMax: Int) -> StoreChunk {
        table.chunk(of: slot, after: key, bytesMax: bytesMax)
    }

    package func run(of slot: Slot, after key: [UInt8]?, bytesMax: Int) -> (entries: EntryRun, isLast: Bool) {
        table.run(of: slot, after: key, bytesMax: bytesMax)
    }

    package func forEach(
        in slot: Slot, after key: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool
    ) -> [UInt8]? { table.forEach(in: slot, after: key, countMax: countMax, body) }

    package func randomKey(in slot: Slot, count: Int, _ draw: (Int) -> Int) -> [UInt8]? { table.randomKey(in: slot, draw) }

    package func randomKeyInMemory(in slot: Slot, _ draw: (Int) -> Int) -> [UInt8]? { table.randomKey(in: slot, draw) }

    package func expiries(in slot: Slot, from: Timestamp, countMax: Int) -> [Expiry] {
        table.expiries(in: slot, from: from, countMax: countMax)
    }

    package func expiryCount(in slot: Slot, through time: Timestamp) -> Int { table.expiryCount(in: slot, through: time) }

    package func loadMeta(_ each: (MetaKey, [UInt8]) throws(StoreError) -> Void) {}
    package func loadLogs(_ each: (ShardID, LogEntry) throws(StoreError) -> Void) {}

    package func put(_ entry: Entry, key: [UInt8], in slot: Slot) { table.put(entry, key: key, in: slot) }
    package func exchange(
        _ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot,
        before: (EntryView, _ hash: UInt64) -> Void, after: (EntryView, _ hash: UInt64) -> Void
    ) -> Bool {
        table.exchange(entry, key: key, in: slot, before: before, after: after)
        return true
    }

    package func remove(key: [UInt8], in slot: Slot) { table.remove(key: key, in: slot) }
    package func putAll(_ run: EntryRun, in slot: Slot) { table.putAll(run, in: slot) }
    package func onTick() { table.tidy() }

    package var hasDeferredWork: Bool { !table.isTidy }

    package func removeAll(in slot: Slot) { table.removeAll(in: slot) }

    package func append(_ entry: LogEntry, to shard: ShardID) {}
    package func removeLogEntry(_ version: Version, of shard: ShardID) {}
    package func setMeta(_ key: MetaKey, to value: [UInt8]?) {}

    package func commit(mustSync: Bool) -> Ticket {
        durable += 1
        return durable
    }
}
