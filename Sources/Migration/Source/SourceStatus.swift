import TorcModel

/// What a Redis says in INFO about its replication.
struct SourceStatus {
    struct Replica {
        let address: NodeAddress
        let isOnline: Bool
        let lagSeconds: Int

        /// An import announces no port.
        var isImport: Bool { address.port == 0 }
    }

    /// Names the history that its data belongs to.
    let replicationID: String
    /// How many bytes its replication stream has had.
    let offset: Int64
    private let fields: [String: String]

    init?(_ fields: [String: String]) {
        guard let id = fields["master_replid"], let offset = fields["master_repl_offset"].flatMap({ Int64($0) }) else {
            return nil
        }
        (replicationID, self.offset, self.fields) = (id, offset, fields)
    }

    private func number(_ name: String) -> Int64? { fields[name].flatMap { Int64($0) } }

    /// Nil if it is a master itself.
    var master: NodeAddress? {
        fields["master_host"].map { NodeAddress(host: $0, port: UInt16(clamping: number("master_port") ?? 0)) }
    }

    var hasLostMaster: Bool { fields["master_link_status"] == "down" }
    var isFailingOver: Bool { fields["master_failover_state"] ?? "no-failover" != "no-failover" }
    var isShuttingDown: Bool { fields["shutdown_in_milliseconds"] != nil }
    var uptime: Duration { .seconds(number("uptime_in_seconds") ?? 0) }
    /// Nil unless `min-replicas-to-write` is set.
    var goodReplicaCount: Int? { fields["min_slaves_good_slaves"].flatMap { UInt16($0) }.map { Int($0) } }

    /// How many keys and fields it has removed on its own.
    var removalCount: Int64 {
        ["expired_keys", "evicted_keys", "expired_subkeys", "expired_fields"].compactMap(number).reduce(0, &+)
    }

    var replicas: [Replica] {
        fields.compactMap { name, line in
            guard name.hasPrefix("slave"), Int(name.dropFirst("slave".count)) != nil else { return nil }
            func value(_ label: String) -> String {
                String(line.split(separator: ",").first { $0.hasPrefix(label) }?.dropFirst(label.count) ?? "")
            }
            return Replica(
                address: NodeAddress(host: value("ip="), port: UInt16(value("port=")) ?? 0),
                isOnline: value("state=") == "online", lagSeconds: Int(value("lag=")) ?? 0)
        }
    }

    /// The offset up to which it has the writes of a history, or nil if it does not know that history. A server starts a new one
    /// when it is promoted or loads a dump, and remembers where it left the previous one.
    func sharedOffset(with id: String) -> Int64? {
        if id == replicationID { return offset }
        return id == fields["master_replid2"] ? number("second_repl_offset").map { max($0, 0) - 1 } : nil
    }

    /// Whether PSYNC would continue from there without a snapshot.
    func canContinue(_ id: String, after offset: Int64) -> Bool {
        sharedOffset(with: id) ?? -1 >= offset && number("repl_backlog_first_byte_offset") ?? 0 <= offset + 1
    }
}
