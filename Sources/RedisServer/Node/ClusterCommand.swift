import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// CLUSTER: the table of slots in the forms that clients of Redis Cluster read.
struct ClusterCommand {
    let ring: any RingView
    /// True in cluster mode.
    let redirects: Bool

    func take(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) -> RedisNode.Taken {
        let name: String = command.slice(1).text.lowercased()
        switch (name, command.count) {
        case ("slots", 2): writeSlots(&writer)
        case ("shards", 2): writeShards(&writer)
        case ("nodes", 2): writer.text(lines(master: onlyMaster))
        case ("leaders", 2): writer.text(lines(master: nil))
        case ("info", 2): writer.text(summary)
        case ("myid", 2), ("myshardid", 2): writer.bulk(ring.member.clusterID)
        case ("links", 2): writeLinks(&writer)
        case ("keyslot", 3): writer.integer(Slot(key: command[2]).index)
        case ("countkeysinslot", 3):
            guard let slot = Slot(Int(clamping: try command.integer(2))) else { throw RedisFault("ERR Invalid slot") }
            return .job(SlotKeysJob(slot, countMax: nil))
        case ("getkeysinslot", 4):
            let number: Int64 = try command.integer(2)
            let count: Int64 = try command.integer(3)
            guard count >= 0, let slot = Slot(Int(clamping: number)) else {
                throw RedisFault("ERR Invalid slot or number of keys")
            }
            return .job(SlotKeysJob(slot, countMax: Int(min(count, 1_000_000))))
        case ("slots", _), ("shards", _), ("nodes", _), ("info", _), ("myid", _), ("links", _), ("keyslot", _),
            ("countkeysinslot", _), ("getkeysinslot", _):
            throw .arity("cluster|\(name)")
        default: throw .unknownSubcommand(command.slice(1), of: "CLUSTER")
        }
        return .answered
    }

    /// Nil in cluster mode. Otherwise every node answers for the whole ring, so a client that adds up the masters must find only one.
    private var onlyMaster: Member? {
        redirects ? nil : ring.configuration(of: Slot(key: []))?.primary
    }

    private var leaders: SlotLeaders {
        onlyMaster.map(SlotLeaders.init(only:)) ?? SlotLeaders(ring)
    }

    private func writeSlots(_ writer: inout RESPWriter) {
        // Only each range's leader is listed: every node leads some slots, and clients keep one role per address.
        let records: [Member: RingRecord] = recordsByMember
        let ranges = leaders.ranges.filter { records[$0.primary] != nil }
        writer.array(ranges.count)
        for range in ranges {
            writer.array(3)
            writer.integer(range.first)
            writer.integer(range.last)
            writer.array(4)
            writer.bulk(records[range.primary]?.address.host ?? "")
            writer.integer(Int(records[range.primary]?.address.port ?? 0))
            writer.bulk(range.primary.clusterID)
            writer.map(0)
        }
    }

    private func writeShards(_ writer: inout RESPWriter) {
        let (table, master): (SlotLeaders, Member?) = (leaders, onlyMaster)
        let shards: [RingRecord] = ring.nodes.filter { master == nil || $0.member == master }
        writer.array(shards.count)
        for record in shards {
            let led = table.led(by: record.member)
            writer.map(2)
            writer.bulk("slots")
            writer.array(led.count * 2)
            for range in led {
                writer.integer(range.first)
                writer.integer(range.last)
            }
            writer.bulk("nodes")
            writer.array(1)
            writer.map(7)
            for (name, value) in [
                ("id", record.member.clusterID), ("ip", record.address.host), ("endpoint", record.address.host),
                ("role", "master"), ("health", ring.isAlive(record.node) ? "online" : "fail"),
            ] {
                writer.bulk(name)
                writer.bulk(value)
            }
            writer.bulk("port")
            writer.integer(Int(record.address.port))
            writer.bulk("replication-offset")
            writer.integer(0)
        }
    }

    private func lines(master: Member?) -> String {
        let table: SlotLeaders = master.map(SlotLeaders.init(only:)) ?? SlotLeaders(ring)
        return ring.nodes.map { record in
            let address: String = "\(record.address.host):\(record.address.port)@\(record.address.port)"
            let followed: Member? = master == record.member ? nil : master
            let flags: String = (record.member == ring.member ? "myself," : "") + (followed == nil ? "master" : "slave")
            let isAlive: Bool = ring.isAlive(record.node)
            let slots: [String] = table.led(by: record.member).map { range in
                range.first == range.last ? "\(range.first)" : "\(range.first)-\(range.last)"
            }
            return
                ([
                    record.member.clusterID, address, isAlive ? flags : flags + ",fail", followed?.clusterID ?? "-", "0", "0",
                    "\(record.incarnation)", isAlive ? "connected" : "disconnected",
                ] + slots).joined(separator: " ") + "\n"
        }.joined()
    }

    private var summary: String {
        let table: SlotLeaders = SlotLeaders(ring)
        let led: Int = table.ranges.filter { ring.isAlive($0.primary.node) }.reduce(0) { $0 + $1.last - $1.first + 1 }
        let fields: [(String, String)] = [
            ("cluster_state", ring.isReady && ring.outage == nil && led == Slot.count ? "ok" : "fail"),
            ("cluster_slots_assigned", "\(table.slots)"), ("cluster_slots_ok", "\(led)"),
            ("cluster_slots_pfail", "0"), ("cluster_slots_fail", "\(table.slots - led)"),
            ("cluster_known_nodes", "\(ring.nodes.count)"),
            ("cluster_size", "\(redirects ? Set(table.ranges.map(\.primary)).count : 1)"),
            ("cluster_current_epoch", "0"), ("cluster_my_epoch", "0"),
        ]
        return fields.map { "\($0):\($1)\r\n" }.joined()
    }

    private func writeLinks(_ writer: inout RESPWriter) {
        let linked: [RingRecord] = ring.nodes.filter { ring.linkedNodes.contains($0.node) }
        writer.array(linked.count)
        for record in linked {
            writer.map(6)
            writer.bulk("direction")
            writer.bulk("to")
            writer.bulk("node")
            writer.bulk(record.member.clusterID)
            writer.bulk("create-time")
            writer.integer(0)
            writer.bulk("events")
            writer.bulk("rw")
            writer.bulk("send-buffer-allocated")
            writer.integer(0)
            writer.bulk("send-buffer-used")
            writer.integer(0)
        }
    }

    private var recordsByMember: [Member: RingRecord] {
        Dictionary(ring.nodes.map { ($0.member, $0) }, uniquingKeysWith: { first, _ in first })
    }
}

extension Member {
    /// 40 hexadecimal digits, as Redis Cluster names its nodes.
    var clusterID: String {
        let hashes: [UInt64] = (0..<3).map { XXH3.hash(Array("\($0) \(node.text) \(disk.rawValue)".utf8)) }
        return String(hashes.map(Hex.padded).joined().prefix(40))
    }
}
