import CTorcRocksDB

extension RocksDatabase {
    /// Merging reads and writes all that is there, so it must be worth it: one record of so many is gone.
    private static let mergedPerRemoval: UInt64 = 16
    /// What is remembered beside the data is merged too, unless there is more than this of it.
    private static let metaBytesMax: UInt64 = 256 << 20

    /// Of its table files with entries.
    var dataBytes: Int { Int(clamping: number("rocksdb.total-sst-files-size", of: .data)) }

    /// Has what deletes left behind merged away, down to the last level: may be called on any thread, and takes its
    /// time.
    /// - Parameters:
    ///   - removals: how many records were deleted since this was done last.
    ///   - isUrgent: however few these are.
    ///   - fits: whether the disk has so many bytes free. A merge that fills the disk would end the node.
    /// - Returns: whether that was enough, and there was room.
    func tidy(removals: Int, isUrgent: Bool = false, fits: (Int) -> Bool = { _ in true }) throws(RocksError) -> Bool {
        guard isUrgent || isWorthMerging(removals), fits(mergeSpaceBytes) else { return false }
        let ofData = dataRemovals.load(ordering: .relaxed)
        try flush()
        // Log entries and request ids are deleted with any writes: no reason to write gigabytes of entries anew.
        if isUrgent || dataBytes <= tuning.mergedBytesMax || isWorthMerging(ofData) {
            guard mergeAll(.data, fits) else { return false }
            dataRemovals.subtract(ofData, ordering: .relaxed)
        }
        // Bounded by the backlog.
        guard mergeAll(.log, fits) else { return false }
        return number("rocksdb.total-sst-files-size", of: .meta) > Self.metaBytesMax || mergeAll(.meta, fits)
    }

    private func isWorthMerging(_ removals: Int) -> Bool {
        let (least, overflow) = UInt64(removals).multipliedReportingOverflow(by: Self.mergedPerRemoval)
        return overflow || least >= number("rocksdb.estimate-num-keys", of: .data)
    }

    /// Removes table files that have nothing outside of the range, unread. Other records of it stay, and older ones may show again.
    func removeFiles(_ family: RocksFamily, from start: [UInt8], through end: [UInt8]) throws(RocksError) {
        let (start, end) = (start.map { CChar(truncatingIfNeeded: $0) }, end.map { CChar(truncatingIfNeeded: $0) })
        try RocksError.check { rocksdb_delete_file_in_range_cf(database, handle(family), start, start.count, end, end.count, $0) }
    }

    /// Ends what `tidy` is at, and lets it begin nothing more.
    func stopTidying() {
        isTidyingStopped.store(true, ordering: .relaxed)
        rocksdb_disable_manual_compaction(database)
    }

    /// Writes all that is in memory only to table files, which are synced. One family after another: each has its own
    /// record of how far it is (`DatabaseWriter`).
    func flush() throws(RocksError) {
        let options = rocksdb_flushoptions_create()
        defer { rocksdb_flushoptions_destroy(options) }
        rocksdb_flushoptions_set_wait(options, 1)
        for family in RocksFamily.allCases {
            try RocksError.check { rocksdb_flush_cf(database, options, handle(family), $0) }
        }
    }

    /// Merges all table files of `family`, those of the last level too: deletes get there as well, when nothing lies
    /// below them.
    ///
    /// It goes through the keys in steps. Given all at once, RocksDB would take two small files with deletes that are far apart, and
    /// rewrite all that lies between them in one merge, whatever `max_compaction_bytes` says.
    /// - Returns: false if it has stopped before the end.
    private func mergeAll(_ family: RocksFamily, _ fits: (Int) -> Bool) -> Bool {
        let force: UInt8 = 2
        let options = rocksdb_compactoptions_create()
        defer { rocksdb_compactoptions_destroy(options) }
        rocksdb_compactoptions_set_exclusive_manual_compaction(options, 0)
        rocksdb_compactoptions_set_bottommost_level_compaction(options, force)
        var first: [UInt8]?
        while !isTidyingStopped.load(ordering: .relaxed), fits(mergeSpaceBytes) {
            let last: [UInt8]? = lastKeyOfStep(in: family, from: first ?? [])
            let (start, end): ([CChar]?, [CChar]?) = (
                first?.map(CChar.init(truncatingIfNeeded:)), last?.map(CChar.init(truncatingIfNeeded:))
            )
            rocksdb_compact_range_cf_opt(database, handle(family), options, start, start?.count ?? 0, end, end?.count ?? 0)
            guard let last else { return true }
            first = last + [0]
        }
        return false
    }

    /// The key up to which the files from `first` on have `mergedBytesMax`, or nil if the rest is smaller.
    private func lastKeyOfStep(in family: RocksFamily, from first: [UInt8]) -> [UInt8]? {
        let list: OpaquePointer? = rocksdb_livefiles(database)
        defer { rocksdb_livefiles_destroy(list) }
        var files: [(lastKey: [UInt8], bytes: Int)] = []
        for index in 0..<rocksdb_livefiles_count(list) {
            guard String(cString: rocksdb_livefiles_column_family_name(list, index)) == family.name else { continue }
            var count: Int = 0
            let key: [UInt8] = Array(
                UnsafeRawBufferPointer(start: rocksdb_livefiles_largestkey(list, index, &count), count: count))
            if !key.lexicographicallyPrecedes(first) { files.append((key, rocksdb_livefiles_size(list, index))) }
        }
        var bytes: Int = 0
        for file in files.sorted(by: { $0.lastKey.lexicographicallyPrecedes($1.lastKey) }).dropLast() {
            bytes += file.bytes
            if bytes >= tuning.mergedBytesMax { return file.lastKey }
        }
        return nil
    }
}
