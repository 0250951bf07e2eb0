import TorcModel
import TorcProtocol

/// The replies that describe masters, replicas and sentinels. Their fields are those of Redis in its order, since Predis reads them
/// by position. A ring sends no pings of Sentinel's kind, so the ages of those are 0.
extension SentinelView {
    package typealias Fields = [(name: String, value: String)]

    func fields(of master: Master) -> Fields {
        let own: Fields = [
            ("info-refresh", "0"), ("role-reported", "master"), ("role-reported-time", "0"), ("config-epoch", "\(master.epoch)"),
            ("num-slaves", "\(master.replicas.count)"), ("num-other-sentinels", "\(others.count)"),
            ("quorum", "\(master.quorum)"),
            ("failover-timeout", "180000"), ("parallel-syncs", "1"),
        ]
        let flags: String = master.instance.isDown ? "s_down,o_down,master,disconnected" : "master"
        return fields(of: master.instance, name: master.name, flags: flags) + own
    }

    func writeReplicas(of master: Master, to writer: inout RESPWriter) {
        writer.array(master.replicas.count)
        for replica in master.replicas {
            let own: Fields = [
                ("info-refresh", "0"), ("role-reported", "slave"), ("role-reported-time", "0"), ("master-link-down-time", "0"),
                ("master-link-status", replica.isDown ? "err" : "ok"), ("master-host", master.instance.address.host),
                ("master-port", "\(master.instance.address.port)"), ("slave-priority", "100"), ("slave-repl-offset", "0"),
                ("replica-announced", "1"),
            ]
            let flags: String = replica.isDown ? "s_down,slave,disconnected" : "slave"
            writer.map(fields(of: replica, name: replica.address.description, flags: flags) + own)
        }
    }

    /// One master's part of INFO-CACHE: the age and the replication section for it and for each replica.
    func writeInfoCache(of master: Master, to writer: inout RESPWriter) {
        var roles: [ReplicationRole] = [.master(replicas: master.replicas.filter { !$0.isDown }.map(\.address))]
        roles += master.replicas.map { $0.isDown ? .disconnected : .replica(of: master.instance.address, id: master.instance.id) }
        writer.bulk(master.name)
        writer.array(roles.count)
        for role in roles {
            writer.array(2)
            writer.integer(0)
            writer.bulk("# Replication\r\n" + role.fields(ownID: master.instance.id).map { "\($0):\($1)\r\n" }.joined())
        }
    }

    func writeOthers(to writer: inout RESPWriter) {
        writer.array(others.count)
        for other in others {
            let own: Fields = [("last-hello-message", "0"), ("voted-leader", "?"), ("voted-leader-epoch", "0")]
            let flags: String = other.isDown ? "s_down,sentinel,disconnected" : "sentinel"
            writer.map(fields(of: other, name: other.id, flags: flags) + own)
        }
    }

    private func fields(of instance: Instance, name: String, flags: String) -> Fields {
        var fields: Fields = [
            ("name", name), ("ip", instance.address.host), ("port", "\(instance.address.port)"), ("runid", instance.id),
            ("flags", flags), ("link-pending-commands", "0"), ("link-refcount", "1"), ("last-ping-sent", "0"),
            ("last-ok-ping-reply", "0"), ("last-ping-reply", "0"),
        ]
        // rueidis looks for this field, not for the flag.
        if instance.isDown { fields.append(("s-down-time", "0")) }
        return fields + [("down-after-milliseconds", "\(downAfterMilliseconds)")]
    }

    /// The reply to CKQUORUM.
    func checkQuorum(of master: Master) throws(RedisFault) -> String {
        let usable: String = "\(1 + others.count { !$0.isDown }) usable Sentinels."
        guard master.reachable >= master.quorum else {
            throw RedisFault("NOQUORUM \(usable) Not enough available Sentinels to reach the majority and authorize a failover")
        }
        return "OK \(usable) Quorum and failover authorization can be reached"
    }

    /// The section Sentinel of INFO.
    package var informationFields: Fields {
        let counts: Fields = [
            ("sentinel_masters", "\(masters.count)"), ("sentinel_tilt", "0"), ("sentinel_tilt_since_seconds", "-1"),
            ("sentinel_running_scripts", "0"), ("sentinel_scripts_queue_length", "0"), ("sentinel_simulate_failure_flags", "0"),
        ]
        let lines: Fields = masters.enumerated().map { index, master in
            let (status, address): (String, NodeAddress) = (master.instance.isDown ? "odown" : "ok", master.instance.address)
            return (
                "master\(index)",
                "name=\(master.name),status=\(status),address=\(address.host):\(address.port),"
                    + "slaves=\(master.replicas.count),sentinels=\(others.count + 1)"
            )
        }
        return counts + lines
    }
}
