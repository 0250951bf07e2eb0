import TorcAdmin
import TorcConnections
import TorcCoordination
import TorcInterface
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcUV

/// The sections of INFO about data and commands.
extension RedisNode {
    func memoryFields() -> [(String, String)] {
        let resident: UInt64 = UInt64(Process.residentBytes)
        // Dashboards divide `used_memory` by `maxmemory`.
        let bounded: UInt64? = boundedBytes
        let used: UInt64 = bounded ?? resident
        let peak = max(UInt64(Process.usage(of: .process).residentBytesMax), used)
        let data = min(bounded ?? ring?.counts.bytes ?? 0, used)
        let parameters: Parameters = ring?.ringParameters ?? Parameters()
        func share(_ part: UInt64, _ whole: UInt64) -> String { decimal(100 * Double(part) / Double(max(whole, 1))) + "%" }

        return amount("used_memory", used) + amount("used_memory_rss", resident) + amount("used_memory_peak", peak) + [
            ("used_memory_peak_perc", share(used, peak)), ("used_memory_overhead", "\(used - data)"),
            ("used_memory_startup", "\(startupBytes)"), ("used_memory_dataset", "\(data)"),
            ("used_memory_dataset_perc", share(data, used)),
            ("allocator_allocated", "\(used)"), ("allocator_active", "\(used)"), ("allocator_resident", "\(used)"),
        ] + amount("total_system_memory", Process.machineBytes) + scriptFields
            + none(["used_memory_vm_functions"]) + amount("maxmemory", parameters.maxmemory) + [
                ("maxmemory_policy", parameters.policy.name), ("allocator_frag_ratio", "1.00"), ("allocator_frag_bytes", "0"),
                ("allocator_rss_ratio", "1.00"), ("allocator_rss_bytes", "0"), ("rss_overhead_ratio", "1.00"),
                ("rss_overhead_bytes", "0"), ("mem_fragmentation_ratio", "1.00"),
                ("mem_clients_normal", "\(clients.memoryBytes)"), ("mem_allocator", "libc"),
            ]
            + none([
                "mem_fragmentation_bytes", "mem_not_counted_for_evict", "mem_replication_backlog",
                "mem_total_replication_buffers", "mem_clients_slaves", "mem_cluster_links", "mem_aof_buffer",
                "active_defrag_running", "lazyfree_pending_objects", "lazyfreed_objects",
            ])
    }

    private func amount(_ name: String, _ bytes: UInt64) -> [(String, String)] {
        [(name, "\(bytes)"), (name + "_human", readable(bytes))]
    }

    private var scriptFields: [(String, String)] {
        let (lua, texts) = (UInt64(runner.memoryBytes), UInt64(scripts.bytes))
        let counts = [
            ("used_memory_vm_eval", "\(lua)"), ("used_memory_scripts_eval", "\(texts)"),
            ("number_of_cached_scripts", "\(scripts.count)"), ("number_of_functions", "\(functions.latest.functionCount)"),
            ("number_of_libraries", "\(functions.latest.libraries.count)"),
            ("used_memory_functions", "\(functions.latest.libraries.reduce(0) { $0 + $1.text.count })"),
        ]
        return amount("used_memory_lua", lua) + amount("used_memory_vm_total", lua) + amount("used_memory_scripts", texts)
            + counts
    }

    /// Zeros for fields that do not apply to Torc.
    private func none(_ names: [String]) -> [(String, String)] { names.map { ($0, "0") } }

    /// Every acknowledged write is in the log, so no change counts as unsaved.
    func persistenceFields() -> [(String, String)] {
        let hasLog: String = isOnDisk ? "1" : "0"
        func seconds(_ time: Duration?) -> String { "\(time?.components.seconds ?? -1)" }
        return [
            ("loading", "0"), ("async_loading", "0"), ("current_cow_peak", "0"), ("current_cow_size", "0"),
            ("current_cow_size_age", "0"), ("current_fork_perc", "0.00"), ("current_save_keys_processed", "0"),
            ("current_save_keys_total", "0"),
            ("rdb_changes_since_last_save", "\((ring?.appliedWriteCount ?? 0).less(saves.savedWriteCount))"),
            ("rdb_bgsave_in_progress", saves.runningTime == nil ? "0" : "1"), ("rdb_last_save_time", "\(lastSaveSeconds)"),
            ("rdb_last_bgsave_status", saves.hasLastFailed ? "err" : "ok"),
            ("rdb_last_bgsave_time_sec", seconds(saves.lastDuration)),
            ("rdb_current_bgsave_time_sec", seconds(saves.runningTime)), ("rdb_saves", "\(saves.count)"),
            ("rdb_last_cow_size", "0"),
            ("rdb_last_load_keys_expired", "0"), ("rdb_last_load_keys_loaded", "0"), ("aof_enabled", hasLog),
            ("aof_rewrite_in_progress", "0"), ("aof_rewrite_scheduled", "0"), ("aof_last_rewrite_time_sec", "-1"),
            ("aof_current_rewrite_time_sec", "-1"), ("aof_last_bgrewrite_status", "ok"), ("aof_rewrites", "0"),
            ("aof_rewrites_consecutive_failures", "0"), ("aof_last_write_status", "ok"), ("aof_last_cow_size", "0"),
            ("module_fork_in_progress", "0"), ("module_fork_last_cow_size", "0"),
        ]
    }

    func statisticFields() -> [(String, String)] {
        let missing = [
            "total_net_repl_input_bytes", "total_net_repl_output_bytes", "instantaneous_input_repl_kbps",
            "instantaneous_output_repl_kbps", "dump_payload_sanitizations",
            "io_threaded_reads_processed", "io_threaded_writes_processed", "reply_buffer_shrinks", "reply_buffer_expands",
            "sync_full", "sync_partial_ok", "sync_partial_err", "expired_stale_perc", "expired_time_cap_reached_count",
            "expire_cycle_cpu_milliseconds", "evicted_clients", "total_eviction_exceeded_time",
            "current_eviction_exceeded_time", "latest_fork_usec",
            "total_forks", "migrate_cached_sockets", "slave_expires_tracked_keys", "active_defrag_hits",
            "active_defrag_misses", "active_defrag_key_hits", "active_defrag_key_misses", "total_active_defrag_time",
            "current_active_defrag_time", "unexpected_error_replies", "eventloop_cycles", "eventloop_duration_sum",
            "eventloop_duration_cmd_sum", "instantaneous_eventloop_cycles_per_sec", "instantaneous_eventloop_duration_usec",
        ]
        return [
            ("total_connections_received", "\(connections)"), ("total_commands_processed", "\(counters.total)"),
            ("instantaneous_ops_per_sec", "\(rate.update(counters.total))"),
            ("rejected_connections", "\(clients.refusedCount)"),
            ("expired_keys", "\((ring?.expiredKeys ?? 0) &- expiredKeysBefore)"),
            ("evicted_keys", "\(evictedKeys)"),
            ("keyspace_hits", "\(counters.hits)"), ("keyspace_misses", "\(counters.misses)"),
            ("tracking_total_keys", "\(tracking.keys.count)"), ("tracking_total_items", "\(tracking.keys.itemCount)"),
            ("tracking_total_prefixes", "\(tracking.broadcasts.count)"),
            ("total_error_replies", "\(counters.errors.total)"),
        ] + trafficFields + crossSlotFields + denialFields + none(missing)
    }

    private var denialFields: [(String, String)] {
        let reasons: [(String, Denial.Reason)] = [
            ("auth", .wrongPassword), ("cmd", .command), ("key", .key), ("channel", .channel),
        ]
        return reasons.map { ("acl_access_denied_\($0)", "\(clients.access.log.counts[$1] ?? 0)") }
    }

    private var crossSlotFields: [(String, String)] {
        let counts: CrossSlotCounts = ring?.crossSlotCounts ?? CrossSlotCounts()
        return [
            ("cross_slot_transactions", "\(counts.completed)"), ("cross_slot_retries", "\(counts.retries)"),
            ("cross_slot_runs", "\(counts.runs)"),
        ]
    }

    private var trafficFields: [(String, String)] {
        let traffic: ClientTraffic = clients.traffic
        let input: UInt64 = inputRate.update(UInt64(clamping: traffic.inputBytes))
        let output: UInt64 = outputRate.update(UInt64(clamping: traffic.outputBytes))
        return [
            ("total_net_input_bytes", "\(traffic.inputBytes)"), ("total_net_output_bytes", "\(traffic.outputBytes)"),
            ("instantaneous_input_kbps", decimal(Double(input) / 1_024)),
            ("instantaneous_output_kbps", decimal(Double(output) / 1_024)),
            ("total_reads_processed", "\(traffic.reads)"), ("total_writes_processed", "\(traffic.writes)"),
        ]
    }

    func commandFields() -> [(String, String)] {
        counters.named.map { name, counts in
            (
                "cmdstat_" + name,
                "calls=\(counts.calls),usec=\(UInt64(counts.times.mean * Double(counts.calls))),usec_per_call=\(decimal(counts.times.mean)),"
                    + "rejected_calls=\(counts.rejected),failed_calls=\(counts.failed)"
            )
        }
    }

    func errorFields() -> [(String, String)] {
        counters.errors.byCode.map { ("errorstat_" + $0.code, "count=\($0.count)") }
    }

    func role(asReplica: Bool) -> ReplicationRole {
        let role: ReplicationRole = ring?.role(asReplica: asReplica) ?? .master(replicas: [])
        // CLUSTER names no replicas either.
        if redirects, case .master = role { return .master(replicas: []) }
        return role
    }

    func ringFields() -> [(String, String)] {
        guard let ring else { return [] }
        let counts = ring.counts
        let keysLed: UInt64 = ring.databasesLed.reduce(ring.keysLed.keys) { $0 + $1.counts.keys }
        return [
            ("slots_held", "\(counts.held)"), ("slots_led", "\(counts.open)"), ("slots_targeted", "\(ring.slotsTargeted)"),
            ("keys_held", "\(counts.keys)"), ("keys_led", "\(keysLed)"), ("bytes_held", "\(counts.bytes)"),
            ("slots_unsettled", "\(ring.slotsUnsettled)"), ("ring_nodes", "\(ring.nodes.count)"),
            ("ring_nodes_alive", "\(ring.nodes.count { ring.isAlive($0.node) })"), ("ring_replicas", "\(ring.replicas)"),
            ("keyspace_complete", redirects || census.countsAllSlots ? "1" : "0"),
        ]
    }

    /// A cluster client's DBSIZE. A write may be answered before this node's table has it.
    func countingOwnKeys() -> any RedisJob {
        let count: (inout RESPWriter) -> Void = { [unowned self] in $0.integer(Int64(clamping: ring?.keysLed.keys ?? 0)) }
        func wait(_ conversation: RedisConversation) {
            guard let ring = conversation.clients.ring else { return conversation.finish(count) }
            ring.afterCommits { [weak conversation] isComplete in
                guard !isComplete else { return conversation?.finish(count) ?? () }
                conversation?.fail(RedisFault(.busy("writes of this node wait for their majority")))
            }
        }
        return ClosureJob(wait, inTransaction: count)
    }

    /// Covers the slots that this node leads, so the sum over all nodes counts each key once.
    var keyspaceRows: [ReplyRow] {
        guard let ring else { return [] }
        return ([(database: .zero, counts: ring.keysLed)] + ring.databasesLed).filter { $0.counts.keys > 0 }.map {
            KeyspaceRows.row(
                of: $0.database, $0.counts, averageTTL: $0.counts.expiring > 0 ? ring.averageTTL(of: $0.database) : 0)
        }
    }

    func keyspaceFields() -> [(String, String)] { KeyspaceRows.fields(keyspaceRows + (redirects ? [] : census.keyspaceRows)) }
}
