import CTorcRocksDB
import Glibc
import Synchronization

/// RocksDB's C interface in Swift's terms; every unsafe pointer to it is in this folder.
///
/// The handle may be used from any thread; the batch buffer makes `write` one thread's, the one that writes back.
final class RocksDatabase: @unchecked Sendable {
    let path: String
    let database: OpaquePointer
    private let families: [OpaquePointer?]
    private let writeOptions: OpaquePointer?
    private let unloggedOptions: OpaquePointer?
    private let readOptions: OpaquePointer?
    private let batch: RocksBatch
    let cache: OpaquePointer?
    let tuning: RocksTuning
    /// Records of the family `data` that were deleted since it was tidied.
    let dataRemovals = Atomic(0)
    let isTidyingStopped: Atomic<Bool> = Atomic(false)

    /// The names of the column families of the database at `path`.
    static func familyNames(at path: String) throws(RocksError) -> [String] {
        let options = rocksdb_options_create()
        defer { rocksdb_options_destroy(options) }
        var count = 0
        let list = try RocksError.check { rocksdb_list_column_families(options, path, &count, $0) }
        defer { rocksdb_list_column_families_destroy(list, count) }
        guard let list else { return [] }
        return (0..<count).compactMap { list[$0].map { String(cString: $0) } }
    }

    /// Opens the database at `path`, or creates it.
    init(path: String, tuning: RocksTuning) throws(RocksError) {
        let cache = tuning.makeCache()
        var isOpen = false
        defer { if !isOpen { rocksdb_cache_destroy(cache) } }
        var familyOptions: [OpaquePointer?] = []
        defer { familyOptions.forEach(rocksdb_options_destroy) }
        for family in RocksFamily.allCases { familyOptions.append(try tuning.makeOptions(for: family, cache: cache)) }
        let names = RocksFamily.allCases.map { strdup($0.name) }
        defer { names.forEach { free($0) } }
        let namePointers = names.map { UnsafePointer<CChar>($0) }
        var handles = [OpaquePointer?](repeating: nil, count: names.count)
        let opened = try RocksError.check {
            rocksdb_open_column_families(
                familyOptions[0], path, Int32(names.count), namePointers, familyOptions, &handles, $0)
        }
        guard let opened else { throw RocksError(text: "RocksDB gave no database") }
        self.path = path
        database = opened
        families = handles
        writeOptions = rocksdb_writeoptions_create()
        unloggedOptions = rocksdb_writeoptions_create()
        readOptions = rocksdb_readoptions_create()
        batch = RocksBatch(families: handles)
        self.cache = cache
        self.tuning = tuning
        isOpen = true
        rocksdb_writeoptions_disable_WAL(unloggedOptions, 1)
        FileSystem.remove(ingestedPath)
    }

    /// The database must not be used any more by any thread.
    func close() {
        rocksdb_readoptions_destroy(readOptions)
        rocksdb_writeoptions_destroy(writeOptions)
        rocksdb_writeoptions_destroy(unloggedOptions)
        families.forEach { rocksdb_column_family_handle_destroy($0) }
        rocksdb_close(database)
        rocksdb_cache_destroy(cache)
    }

    /// - Returns: by how much the cache is larger than at first.
    func growCache(to bytes: Int) -> Int {
        guard bytes > tuning.blockCacheBytes else { return 0 }
        rocksdb_cache_set_capacity(cache, bytes)
        return bytes - tuning.blockCacheBytes
    }

    func get(_ family: RocksFamily, key: [UInt8]) throws(RocksError) -> [UInt8]? {
        let slice = try RocksError.check { error in
            key.withChars { rocksdb_get_pinned_cf(database, readOptions, handle(family), $0, $1, error) }
        }
        guard let slice else { return nil }
        defer { rocksdb_pinnableslice_destroy(slice) }
        var count = 0
        return Array(UnsafeRawBufferPointer(start: rocksdb_pinnableslice_value(slice, &count), count: count))
    }

    /// The record at which a scan is: valid only within the call that it is given to. What is not asked for
    /// is not copied.
    struct Record {
        fileprivate let iterator: OpaquePointer?

        var key: [UInt8] { Array(rawKey) }

        var value: [UInt8] { Array(rawValue) }

        /// Where key and value lie; valid only until the scan goes on.
        var rawKey: UnsafeRawBufferPointer {
            var count = 0
            return UnsafeRawBufferPointer(start: rocksdb_iter_key(iterator, &count), count: count)
        }

        var rawValue: UnsafeRawBufferPointer {
            var count = 0
            return UnsafeRawBufferPointer(start: rocksdb_iter_value(iterator, &count), count: count)
        }
    }

    /// Calls `each` with the records from `from` to before `to` in key order, until it returns false. What it
    /// reads does not drive out of the cache what clients read.
    func scan(
        _ family: RocksFamily, from: [UInt8], to: [UInt8]?,
        _ each: (Record) -> Bool
    ) throws(RocksError) {
        try RocksError.check { error in
            // The bound's bytes must outlive the iterator.
            (to ?? []).withChars { bound, boundCount in
                let options = rocksdb_readoptions_create()
                rocksdb_readoptions_set_fill_cache(options, 0)
                if to != nil { rocksdb_readoptions_set_iterate_upper_bound(options, bound, boundCount) }
                let iterator = rocksdb_create_iterator_cf(database, options, handle(family))
                from.withChars { rocksdb_iter_seek(iterator, $0, $1) }
                while rocksdb_iter_valid(iterator) != 0, each(Record(iterator: iterator)) {
                    rocksdb_iter_next(iterator)
                }
                rocksdb_iter_get_error(iterator, error)
                rocksdb_iter_destroy(iterator)
                rocksdb_readoptions_destroy(options)
            }
        }
    }

    /// Writes the changes as one to RocksDB's tables in memory; syncs nothing.
    /// - Parameter logged: to its log too.
    func write(_ changes: [RocksChange], logged: Bool = true) throws(RocksError) {
        try write(logged: logged) { batch in changes.forEach { batch.add($0) } }
    }

    /// Writes what `fill` puts into the batch.
    func write(logged: Bool, _ fill: (RocksBatch) throws(RocksError) -> Void) throws(RocksError) {
        defer { batch.removeAll() }
        try fill(batch)
        try writeBatch(logged: logged)
    }

    /// Writes what the batch has so far, and empties it. For a `fill` whose changes need not be atomic.
    func writeBatch(logged: Bool) throws(RocksError) {
        defer { batch.removeAll() }
        try RocksError.check { rocksdb_write(database, logged ? writeOptions : unloggedOptions, batch.pointer, $0) }
        dataRemovals.add(batch.dataRemovals, ordering: .relaxed)
    }

    /// Syncs what was written before and logged.
    func sync() throws(RocksError) {
        try RocksError.check { rocksdb_flush_wal(database, 1, $0) }
    }

    /// Whether it is so far behind with merging that it should get no more for a while. After an error it merges no more, and
    /// the next write or flush tells which.
    var isBehind: Bool {
        number("rocksdb.background-errors", of: .data) == 0
            && RocksFamily.allCases.contains { unmergedFiles(of: $0) >= tuning.unmergedFilesMax }
    }

    /// How near it is to that: 0 up to half as many files, then up to 100.
    var percentBehind: Int {
        let files = RocksFamily.allCases.reduce(0) { max($0, unmergedFiles(of: $1)) }
        return min(max(200 * files / tuning.unmergedFilesMax - 100, 0), 100)
    }

    /// The most that the next merge may write before it frees anything. Only one merge runs at a time.
    var mergeSpaceBytes: Int {
        [RocksFamily.data, .log, .meta].reduce(0) { most, family in
            let levels: [Int] = levelBytes(of: family)
            // No setting limits a merge of level 0: it takes all that is there, and level 1 with it.
            return max(most, levels.prefix(2).reduce(0, +), min(levels.reduce(0, +), tuning.deepMergeBytesMax))
        }
    }

    /// The size of each level, rounded to megabytes.
    private func levelBytes(of family: RocksFamily) -> [Int] {
        // Below a heading, a line for each level: its number, how many files it has, and their megabytes.
        property("rocksdb.levelstats", of: family).utf8.split(separator: UInt8(ascii: "\n")).compactMap { line in
            line.split(separator: UInt8(ascii: " ")).last.flatMap { Int(Substring($0)) }.map { $0 << 20 }
        }
    }

    /// The records in the family's table files, obsolete ones included, and their size before compression.
    func totals(of family: RocksFamily) -> (count: Int, bytes: Int) {
        let text: String = property("rocksdb.aggregated-table-properties", of: family)
        // As in "# entries=12; raw key size=340; ".
        let fields: [[Substring]] = text.split(separator: ";").map { $0.split(separator: "=") }
        func number(_ name: String) -> Int {
            fields.first { $0.first?.drop { $0 == " " } == name[...] }?.last.flatMap { Int($0) } ?? 0
        }
        return (number("# entries"), number("raw key size") + number("raw value size"))
    }

    func unmergedFiles(of family: RocksFamily) -> Int { Int(property("rocksdb.num-files-at-level0", of: family)) ?? 0 }

    /// Empty if RocksDB has no such property.
    private func property(_ name: String, of family: RocksFamily) -> String {
        guard let text = rocksdb_property_value_cf(database, handle(family), name) else { return "" }
        defer { rocksdb_free(text) }
        return String(cString: text)
    }

    func number(_ property: String, of family: RocksFamily) -> UInt64 {
        var value: UInt64 = 0
        _ = rocksdb_property_int_cf(database, handle(family), property, &value)
        return value
    }

    func handle(_ family: RocksFamily) -> OpaquePointer? { families[family.rawValue] }
}

extension [UInt8] {
    fileprivate func withChars<Result>(_ body: (UnsafePointer<CChar>?, Int) -> Result) -> Result {
        withUnsafeBytes { body($0.baseAddress?.assumingMemoryBound(to: CChar.self), $0.count) }
    }
}
