import CTorcRocksDB

/// How much memory and how many files RocksDB may take.
struct RocksTuning: Sendable {
    /// Writes that are not in table files yet, over all column families.
    var writeBufferBytes = 32 << 20
    /// Blocks, indexes and filters of table files. Entries are read from the table in memory.
    var blockCacheBytes = 16 << 20
    var openFilesMax: Int32 = 256
    /// Records come about in the order of their keys: RocksDB is to look for the place of one from that of the one before,
    /// not from the top. It uses the same hint for ranges to delete, which are in another list: there must be none.
    var hasHint = true
    /// With so many files of a family that are not merged yet (level 0) RocksDB is behind: `WriteBack` gives it no more.
    var unmergedFilesMax = 64
    /// Of one table file.
    var tableBytes = 64 << 20
    /// How much RocksDB aims to merge at a time, and the most that a table file overlaps in the next level. A merge can be larger:
    /// see `deepMergeBytesMax`.
    var mergedBytesMax: Int = (1 << 30) / 3
    /// When what deletes left behind is merged away.
    var tidying = Tidier.Patience()

    /// A checkpoint with this much data becomes a table file at once. Smaller ones would make too many files.
    var ingestedBytesMin: Int { writeBufferBytes / 4 }

    /// The most that a merge from level 1 or deeper writes. A manual one is the largest. It takes files while they and their overlap
    /// are below `mergedBytesMax`, then one more with its overlap, and all that the next level has in the gap before that one. The gap
    /// lies within one step of `RocksDatabase.tidy`. Three files, of up to twice the usual size, allow for the edges and for preallocation.
    var deepMergeBytesMax: Int { 3 * mergedBytesMax + 6 * tableBytes }

    /// For the `ExpiryDatabase`, whose records are short, unordered, and read only by scans.
    var forExpiries: RocksTuning {
        var tuning: RocksTuning = self
        (tuning.writeBufferBytes, tuning.blockCacheBytes) = (min(writeBufferBytes, 4 << 20), 1 << 20)
        (tuning.openFilesMax, tuning.hasHint, tuning.unmergedFilesMax) = (24, false, 20)
        return tuning
    }

    /// The caller destroys them with `rocksdb_options_destroy`.
    func makeOptions(for family: RocksFamily, cache: OpaquePointer?) throws(RocksError) -> OpaquePointer? {
        let defaults = rocksdb_options_create()
        defer { rocksdb_options_destroy(defaults) }
        guard let options = rocksdb_options_create() else { return nil }
        do throws(RocksError) {
            try RocksError.check { rocksdb_get_options_from_string(defaults, textOptions, options, $0) }
        } catch {
            rocksdb_options_destroy(options)
            throw error
        }
        rocksdb_options_set_create_if_missing(options, 1)
        rocksdb_options_set_create_missing_column_families(options, 1)
        rocksdb_options_set_db_write_buffer_size(options, writeBufferBytes)
        rocksdb_options_set_write_buffer_size(options, writeBufferBytes)
        // With more than 3 RocksDB slows writes down before the last one.
        rocksdb_options_set_max_write_buffer_number(options, 3)
        rocksdb_options_set_max_open_files(options, openFilesMax)
        rocksdb_options_set_max_background_jobs(options, 2)
        rocksdb_options_set_bytes_per_sync(options, 1 << 20)
        rocksdb_options_set_merge_operator(options, RequestMergeOperator.make())
        // A checkpoint is small and has keys from all over, so each merge rewrites the whole next level: it pays to gather many.
        // Large files are merged sooner, by their size. The other families are small, and are read whole at a start.
        if family == .data {
            rocksdb_options_set_level0_file_num_compaction_trigger(options, Int32(max(4, unmergedFilesMax / 5)))
        }
        setPatience(options)
        setReporting(options)
        setTables(options, cache: cache)
        return options
    }

    /// Those that its C interface has no calls for. After a failure nothing is to be written, at the end neither; else it was
    /// flushed before. The hint is one for all records, that of the prefix of no bytes. Files that were merged away are
    /// removed by RocksDB's threads, not by the last who read them, which may be the loop. Open files are counted together: in 64
    /// parts some are closed and opened all the time, long before there are `openFilesMax`. By default a merge takes
    /// along all files above those that it rewrites, however many: above a sparse file that is a whole level.
    private var textOptions: String {
        "avoid_flush_during_shutdown=true" + (hasHint ? ";memtable_insert_with_hint_prefix_extractor=fixed:0" : "")
            + ";avoid_unnecessary_blocking_io=true;table_cache_numshardbits=0"
            + ";target_file_size_base=\(tableBytes);max_bytes_for_level_base=\(4 * tableBytes);max_compaction_bytes=\(mergedBytesMax)"
            + ";ignore_max_compaction_bytes_for_input=false"
    }

    /// RocksDB lets nobody wait for merging, neither who writes nor who flushes: a flush waits as long as another table file
    /// would slow writes down (`FlushOptions::allow_write_stall`, for which its C interface has no call), and a slowed write
    /// sleeps through a stop of the node, at 16 KB a second in the end. The thread that writes back waits itself
    /// (`WriteBack`), where it can be woken. Both still wait for flushes under way, which take as long as the disk does; one
    /// that fails fails them.
    private func setPatience(_ options: OpaquePointer?) {
        let never: Int32 = 1 << 20
        rocksdb_options_set_level0_slowdown_writes_trigger(options, never)
        rocksdb_options_set_level0_stop_writes_trigger(options, never)
        rocksdb_options_set_soft_pending_compaction_bytes_limit(options, 0)
        rocksdb_options_set_hard_pending_compaction_bytes_limit(options, 0)
    }

    /// RocksDB's own log gets the options at opening and nothing after. Debian's library is built with
    /// assertions, and one of them ends the process at the second line that cannot be written to that log:
    /// on a full disk, before anything could be said about it. What the log would say of failures the calls
    /// say as well. No statistics while idle.
    private func setReporting(_ options: OpaquePointer?) {
        let fatal: Int32 = 4
        rocksdb_options_set_info_log_level(options, fatal)
        rocksdb_options_set_max_log_file_size(options, 1 << 20)
        rocksdb_options_set_keep_log_file_num(options, 2)
        rocksdb_options_set_stats_dump_period_sec(options, 0)
        rocksdb_options_set_stats_persist_period_sec(options, 0)
    }

    private func setTables(_ options: OpaquePointer?, cache: OpaquePointer?) {
        let tables = rocksdb_block_based_options_create()
        rocksdb_block_based_options_set_block_cache(tables, cache)
        rocksdb_block_based_options_set_filter_policy(tables, rocksdb_filterpolicy_create_bloom_full(10))
        rocksdb_block_based_options_set_cache_index_and_filter_blocks(tables, 1)
        rocksdb_block_based_options_set_pin_l0_filter_and_index_blocks_in_cache(tables, 1)
        // A block ends before a record that does not fit, however little it has: else a small value is read with the large one
        // behind it. 100 would turn that off.
        rocksdb_block_based_options_set_block_size_deviation(tables, 99)
        setPieces(tables)
        pinFormat(options, tables)
        rocksdb_options_set_block_based_table_factory(options, tables)
        rocksdb_block_based_options_destroy(tables)
    }

    /// On disk: do not change. Whatever RocksDB writes a folder, version 7.8 (Debian 12) must be able to read it, and the
    /// defaults of later versions move on.
    private func pinFormat(_ options: OpaquePointer?, _ tables: OpaquePointer?) {
        let xxh3: CChar = 4
        rocksdb_block_based_options_set_format_version(tables, 5)
        rocksdb_block_based_options_set_checksum(tables, xxh3)
        rocksdb_options_set_compression(options, Int32(rocksdb_snappy_compression))
        rocksdb_options_set_num_levels(options, 7)
    }

    /// Indexes and filters in pieces as small as other blocks. The whole ones of one file take a megabyte: where they do not
    /// fit into the cache together, each read fetches one again, for a hundred times what it takes else.
    private func setPieces(_ tables: OpaquePointer?) {
        rocksdb_block_based_options_set_index_type(
            tables, Int32(rocksdb_block_based_table_index_type_two_level_index_search))
        rocksdb_block_based_options_set_partition_filters(tables, 1)
        rocksdb_block_based_options_set_pin_top_level_index_and_filter(tables, 1)
    }

    /// In one part: a part of many has no room for a filter as older files have them. The caller destroys it.
    func makeCache() -> OpaquePointer? {
        let options = rocksdb_lru_cache_options_create()
        defer { rocksdb_lru_cache_options_destroy(options) }
        rocksdb_lru_cache_options_set_capacity(options, blockCacheBytes)
        rocksdb_lru_cache_options_set_num_shard_bits(options, 0)
        return rocksdb_cache_create_lru_opts(options)
    }
}
