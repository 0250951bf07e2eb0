import TorcModel
import TorcProtocol

/// What a port says of itself in ROLE and INFO replication. A ring has no single stream of writes, so all offsets are 0.
package enum ReplicationRole: Equatable, Sendable {
    /// The data port of any node, since every node takes writes.
    case master(replicas: [NodeAddress])
    /// The read-only port.
    case replica(of: NodeAddress, id: String)
    /// Either port of a node that cannot serve. Balancers and Sentinel clients avoid a replica without a master.
    case disconnected

    package func fields(ownID: String) -> [(String, String)] {
        var (fields, id): ([(String, String)], String) = ([], ownID)
        switch self {
        case .master(let replicas):
            fields = [("role", "master"), ("connected_slaves", "\(replicas.count)")]
            for (index, replica) in replicas.enumerated() {
                fields.append(("slave\(index)", "ip=\(replica.host),port=\(replica.port),state=online,offset=0,lag=0"))
            }
        case .replica(let master, let masterID):
            id = masterID
            fields = [
                ("role", "slave"), ("master_host", master.host), ("master_port", "\(master.port)"), ("master_link_status", "up"),
                ("master_last_io_seconds_ago", "0"), ("master_sync_in_progress", "0"), ("slave_read_repl_offset", "0"),
                ("slave_repl_offset", "0"), ("slave_priority", "100"), ("slave_read_only", "1"), ("replica_announced", "1"),
                ("connected_slaves", "0"),
            ]
        case .disconnected: fields = [("role", "slave"), ("master_link_status", "down"), ("connected_slaves", "0")]
        }
        return fields + [
            ("master_failover_state", "no-failover"), ("master_replid", id),
            ("master_replid2", String(repeating: "0", count: 40)),
            ("master_repl_offset", "0"), ("second_repl_offset", "-1"), ("repl_backlog_active", "0"),
            ("repl_backlog_size", "0"), ("repl_backlog_first_byte_offset", "0"), ("repl_backlog_histlen", "0"),
        ]
    }

    /// The reply to ROLE.
    package func write(to writer: inout RESPWriter) {
        switch self {
        case .master(let replicas):
            writer.array(3)
            writer.bulk("master")
            writer.integer(0)
            writer.array(replicas.count)
            for replica in replicas { writer.bulks([replica.host, "\(replica.port)", "0"]) }
        case .replica(let master, _): writeReplica(of: master, to: &writer)
        case .disconnected: writeReplica(of: nil, to: &writer)
        }
    }

    private func writeReplica(of master: NodeAddress?, to writer: inout RESPWriter) {
        writer.array(5)
        writer.bulk("slave")
        writer.bulk(master?.host ?? "")
        writer.integer(Int(master?.port ?? 0))
        writer.bulk(master == nil ? "connect" : "connected")
        writer.integer(master == nil ? -1 : 0)
    }
}
