import TorcBase

/// The main gauges of RocksDB, by its own properties.
extension RocksDatabase {
    var tableFileBytes: UInt64 { sum("rocksdb.total-sst-files-size") }

    func measure(_ text: inout MetricsText) {
        text.add("torc_rocksdb_files_bytes", .gauge, "Table files.", tableFileBytes)
        text.add("torc_rocksdb_memtable_bytes", .gauge, "Tables in memory.", sum("rocksdb.cur-size-all-mem-tables"))
        text.add("torc_rocksdb_cache_bytes", .gauge, "The cache of blocks.", number("rocksdb.block-cache-usage", of: .data))
        text.add(
            "torc_rocksdb_unmerged_files", .gauge, "Table files of level 0, which a look-up has to search one by one.",
            RocksFamily.allCases.reduce(0) { $0 + unmergedFiles(of: $1) })
        text.add(
            "torc_rocksdb_pending_merge_bytes", .gauge, "Estimated bytes pending compaction.",
            sum("rocksdb.estimate-pending-compaction-bytes"))
        text.add("torc_rocksdb_merges", .gauge, "Running compactions.", number("rocksdb.num-running-compactions", of: .data))
        text.add(
            "torc_rocksdb_errors_total", .counter, "RocksDB's background errors.", number("rocksdb.background-errors", of: .data))
    }

    private func sum(_ property: String) -> UInt64 {
        RocksFamily.allCases.reduce(0) { $0 + number(property, of: $1) }
    }
}
