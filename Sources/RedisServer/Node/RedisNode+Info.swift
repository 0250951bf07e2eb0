import TorcBase
import TorcRedis
import TorcRequests
import TorcUV

/// INFO: the sections and fields of Redis 7.2, which dashboards and exporters read, and a section for Torc. It describes this
/// node, except for the counts of clients and keys and the `ring_` fields. Fields that do not apply have Redis's empty value.
extension RedisNode {
    func information(_ command: RESPCommand, asReplica: Bool = false) -> String {
        InfoSection.asked(by: command, among: sections(asReplica: asReplica)).map(\.text).joined(separator: "\r\n")
    }

    func showsOtherNodes(_ command: RESPCommand) -> Bool {
        let asked: [InfoSection] = InfoSection.asked(by: command, among: sections(asReplica: false))
        return asked.contains { ["Clients", "Keyspace", "Torc"].contains($0.name) } || showsEviction(asked)
    }

    private func sections(asReplica: Bool) -> [InfoSection] {
        [
            InfoSection(name: "Server") { self.serverFields(port: asReplica ? self.ring?.readOnlyPort : nil) },
            InfoSection(name: "Clients", fields: clientFields),
            InfoSection(name: "Memory", fields: memoryFields), InfoSection(name: "Persistence", fields: persistenceFields),
            InfoSection(name: "Stats") { self.statisticFields() + self.channelFields() },
            InfoSection(name: "Replication") { self.role(asReplica: asReplica).fields(ownID: self.ring?.member.clusterID ?? "") },
            InfoSection(name: "CPU", fields: processorFields),
            InfoSection(name: "Modules", otherName: "module_list") { [] },
            InfoSection(name: "Commandstats", isDefault: false, fields: commandFields),
            InfoSection(name: "Errorstats", fields: errorFields),
            InfoSection(name: "Latencystats", isDefault: false, fields: latencyFields),
            InfoSection(name: "Cluster") { [("cluster_enabled", self.redirects ? "1" : "0")] },
            InfoSection(name: "Torc", fields: ringFields), InfoSection(name: "Keyspace", fields: keyspaceFields),
        ]
    }

    /// The arguments replace the values of the data port.
    func serverFields(port: UInt16?, mode: String? = nil) -> [(String, String)] {
        let uptime = (ContinuousClock.now - begin).components.seconds
        let time = clients.loop.walltime
        return [
            ("redis_version", RedisVersion.text), ("redis_git_sha1", "00000000"), ("redis_git_dirty", "0"),
            ("redis_build_id", "0"), ("torc_version", Product.version), ("torc_commit", Product.commit ?? "unknown"),
            ("redis_mode", mode ?? (redirects ? "cluster" : "standalone")), ("os", Process.system),
            ("arch_bits", "\(Int.bitWidth)"),
            ("monotonic_clock", "POSIX clock_gettime"), ("multiplexing_api", "epoll"), ("atomicvar_api", "none"),
            ("gcc_version", "0.0.0"), ("node_id", node.text),
            ("process_id", "\(Process.id)"), ("process_supervised", "no"), ("run_id", ring?.member.clusterID ?? ""),
            ("tcp_port", port?.description ?? parameter("port") ?? "0"), ("server_time_usec", "\(time * 1_000)"),
            ("uptime_in_seconds", "\(uptime)"), ("uptime_in_days", "\(uptime / 86_400)"), ("hz", "20"),
            ("configured_hz", "20"), ("lru_clock", "\(time / 1_000 & 0xFF_FFFF)"), ("executable", Process.path),
            ("config_file", ""), ("io_threads_active", "0"),
            ("listener0", "name=tcp,bind=\(parameter("bind") ?? "*"),port=\(parameter("port") ?? "0")"),
        ]
    }

    /// This node's connected, blocked and subscribed clients.
    var clientCounts: ReplyRow {
        ReplyRow(
            [clients.count, clients.waitingCount, conversations.count { $0.type == "pubsub" }].map { Int64($0) })
    }

    private func clientFields() -> [(String, String)] {
        let conversations = conversations
        let own: ReplyRow = clientCounts
        let all: [ReplyRow] = [own] + (redirects ? [] : census.rows)
        return [
            ("connected_clients", "\(all.sum(0))"), ("cluster_connections", "\(ring?.linkedNodes.count ?? 0)"),
            ("maxclients", "\(clients.clientsMax)"),
            ("client_recent_max_input_buffer", "\(conversations.map(\.pendingBytes).max() ?? 0)"),
            ("client_recent_max_output_buffer", "\(conversations.map(\.answerBytes).max() ?? 0)"),
            ("blocked_clients", "\(all.sum(1))"), ("tracking_clients", "\(tracking.trackers.count)"),
            ("clients_in_timeout_table", "0"), ("total_blocking_keys", "0"), ("total_blocking_keys_on_nokey", "0"),
            ("pubsub_clients", "\(all.sum(2))"),
            ("clients_connected_here", "\(own[0])"), ("clients_blocked_here", "\(own[1])"),
            ("clients_subscribed_here", "\(own[2])"),
        ]
    }

    func processorFields() -> [(String, String)] {
        [("", Process.Whose.process), ("_children", .children), ("_main_thread", .thread)].flatMap { ending, whose in
            let usage = Process.usage(of: whose)
            return [
                ("used_cpu_sys" + ending, decimal(Double(usage.systemTime) / 1e6, digits: 6)),
                ("used_cpu_user" + ending, decimal(Double(usage.userTime) / 1e6, digits: 6)),
            ]
        }
    }

    func parameter(_ name: String) -> String? { ring?.parameters.first { $0.name == name }?.value }
}
