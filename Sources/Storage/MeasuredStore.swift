import TorcBase

/// A store that says what it takes: to Prometheus, and to who asks for large pages.
package protocol MeasuredStore {
    func measure(_ text: inout MetricsText)
    /// The addresses of what it has of memory beside `malloc`'s.
    var ownMemory: [Range<UInt>] { get }
    /// `-memory`.
    var memoryBytesMax: Int { get }
    /// What the entries in memory take.
    var tableBytes: Int { get }
}

extension MemoryStore: MeasuredStore {
    package var memoryBytesMax: Int { bytesMax }
    package var tableBytes: Int { table.bytes }
    package var ownMemory: [Range<UInt>] { table.slabs.ranges }

    package func measure(_ text: inout MetricsText) { table.measure(limit: bytesMax == .max ? 0 : bytesMax, &text) }
}

extension DiskStore: MeasuredStore {
    package var tableBytes: Int { table.bytes }
    package var ownMemory: [Range<UInt>] { table.slabs.ranges }

    package func measure(_ text: inout MetricsText) {
        table.measure(limit: memoryBytesMax, &text)
        text.add(
            "torc_disk_lookups_total", .counter, "Keys that were looked up on disk, since they are not in memory.",
            loopLookUps + writeLookUps.count + readLookUps.count)
        text.add("torc_disk_blocking_lookups_total", .counter, "Disk lookups that blocked the event loop.", loopLookUps)
        text.add("torc_disk_expiring_entries", .gauge, "Entries with a ttl that are on disk only.", expiries.count)
        text.add(
            "torc_log_sync_duration_seconds", "Syncs of the log, each for all writes that waited.", [([], syncTimes)])
        text.add("torc_log_direct_syncs_total", .counter, "Syncs that needed no thread.", directSync?.count ?? 0)
        text.add("torc_log_written_bytes_total", .counter, "Bytes written to the log.", logBytes)
        text.add("torc_log_behind_bytes", .gauge, "Log bytes not yet in RocksDB.", writeBack.behindBytes)
        if let space = FileSystem.space(path) {
            text.add("torc_disk_size_bytes", .gauge, "Size of the file system of the data folder.", space.total)
            text.add("torc_disk_free_bytes", .gauge, "Free space on that file system.", space.free)
        }
        gauges.latest.rocks.measure(&text)
    }
}

extension Table {
    fileprivate func measure(limit: Int, _ text: inout MetricsText) {
        text.add("torc_table_entries", .gauge, "Keys in memory, including tombstones.", count)
        text.add("torc_table_bytes", .gauge, "Memory used by keys.", bytes)
        text.add("torc_table_limit_bytes", .gauge, "The -memory limit; 0: none.", limit)
    }
}
