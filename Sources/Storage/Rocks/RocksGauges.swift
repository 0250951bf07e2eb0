import TorcBase

/// The main gauges of RocksDB at one moment.
struct RocksGauges: Sendable {
    let tableFileBytes: UInt64
    private let memtableBytes: UInt64
    private let cacheBytes: UInt64
    private let unmergedFiles: Int
    private let pendingMergeBytes: UInt64
    private let merges: UInt64
    private let errors: UInt64

    /// Takes RocksDB's lock, whose holder may be waiting for the disk.
    init(of database: RocksDatabase) {
        func sum(_ property: String) -> UInt64 { RocksFamily.allCases.reduce(0) { $0 + database.number(property, of: $1) } }
        tableFileBytes = sum("rocksdb.total-sst-files-size")
        memtableBytes = sum("rocksdb.cur-size-all-mem-tables")
        cacheBytes = database.number("rocksdb.block-cache-usage", of: .data)
        unmergedFiles = RocksFamily.allCases.reduce(0) { $0 + database.unmergedFiles(of: $1) }
        pendingMergeBytes = sum("rocksdb.estimate-pending-compaction-bytes")
        merges = database.number("rocksdb.num-running-compactions", of: .data)
        errors = database.number("rocksdb.background-errors", of: .data)
    }

    func measure(_ text: inout MetricsText) {
        text.add("torc_rocksdb_files_bytes", .gauge, "Table files.", tableFileBytes)
        text.add("torc_rocksdb_memtable_bytes", .gauge, "Tables in memory.", memtableBytes)
        text.add("torc_rocksdb_cache_bytes", .gauge, "The cache of blocks.", cacheBytes)
        text.add(
            "torc_rocksdb_unmerged_files", .gauge, "Table files of level 0, which a look-up has to search one by one.",
            unmergedFiles)
        text.add("torc_rocksdb_pending_merge_bytes", .gauge, "Estimated bytes pending compaction.", pendingMergeBytes)
        text.add("torc_rocksdb_merges", .gauge, "Running compactions.", merges)
        text.add("torc_rocksdb_errors_total", .counter, "RocksDB's background errors.", errors)
    }
}
