import CTorcRocksDB

/// Adds sorted records as a table file, which spares RocksDB inserting each into its memory and flushing it.
extension RocksDatabase {
    /// Where the file is written. RocksDB links it under a name of its own, so one that a crash has left must be unlinked, not overwritten.
    var ingestedPath: String { "\(path)/checkpoint.tmp" }

    /// Adds all records or none, durably, and after all that was written before.
    /// - Parameter fill: passes at least one record to its argument, by ascending key. A nil value is a delete.
    func ingest(
        into family: RocksFamily,
        _ fill: ((_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) throws(RocksError) -> Void) throws(RocksError)
            -> Void
    ) throws(RocksError) {
        FileSystem.remove(ingestedPath)
        defer { FileSystem.remove(ingestedPath) }
        let (options, environment): (OpaquePointer?, OpaquePointer?) = (
            try tuning.makeOptions(for: family, cache: cache), rocksdb_envoptions_create()
        )
        let writer: OpaquePointer? = rocksdb_sstfilewriter_create(environment, options)
        defer {
            rocksdb_sstfilewriter_destroy(writer)
            rocksdb_envoptions_destroy(environment)
            rocksdb_options_destroy(options)
        }
        var removals: Int = 0
        try RocksError.check { rocksdb_sstfilewriter_open(writer, ingestedPath, $0) }
        try fill { key, value throws(RocksError) in
            if let value {
                try RocksError.check { rocksdb_sstfilewriter_put(writer, key.chars, key.count, value.chars, value.count, $0) }
            } else {
                try RocksError.check { rocksdb_sstfilewriter_delete(writer, key.chars, key.count, $0) }
                removals += 1
            }
        }
        try RocksError.check { rocksdb_sstfilewriter_finish(writer, $0) }
        // The writer has dropped the file from the page cache, and it has the records that are most likely to be read next.
        FileSystem.readAhead(ingestedPath)
        try addFile(to: family)
        if family == .data { dataRemovals.add(removals, ordering: .relaxed) }
    }

    private func addFile(to family: RocksFamily) throws(RocksError) {
        let options: OpaquePointer? = rocksdb_ingestexternalfileoptions_create()
        defer { rocksdb_ingestexternalfileoptions_destroy(options) }
        rocksdb_ingestexternalfileoptions_set_move_files(options, 1)
        try RocksError.check { error in
            ingestedPath.withCString { rocksdb_ingest_external_file_cf(database, handle(family), [$0], 1, options, error) }
        }
    }
}
