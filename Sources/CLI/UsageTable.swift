import TorcBase
import TorcClient
import TorcConsole
import TorcModel

/// DATABASES: what each database holds and how it is used, and what that takes of each node.
enum UsageTable {
    static func lines(of status: TorcStatus) -> [String] {
        let header: [String] = ["DATABASE", "LEADER", "POLICY", "DURABILITY", "KEYS", "BYTES", "LIMIT", "HIT RATE", "EVICTED"]
        let leader: String? = status.ring.first { $0.name == "leader" }?.value
        return Columns.lines([header] + status.databases.map { row($0, ringLeader: leader) }, firstNumber: 4) + [""]
            + Columns.lines([["NODE", "MEMORY", "DISK", "DISK FREE", "ERRORS/S"]] + status.nodes.map(row), firstNumber: 1)
    }

    private static func row(_ database: TorcStatus.Database, ringLeader: String?) -> [String] {
        let lookups: Double = Double(database.hits) + Double(database.misses)
        let limit: String = Amount.bytes(database.maxmemory) + (database.sharesMaxmemory ? " shared" : "")
        return [
            "\(database.number)", database.leader ?? ringLeader ?? "all", database.evictionPolicy.rawValue,
            database.durability.rawValue,
            "\(database.keys)", Amount.bytes(database.bytes), database.maxmemory == 0 ? "-" : limit,
            lookups == 0 ? "-" : "\(Int(100 * Double(database.hits) / lookups)) %", "\(database.evictedKeys)",
        ]
    }

    private static func row(_ node: TorcStatus.Node) -> [String] {
        func figure(_ name: String) -> UInt64? { node.figures.first { $0.name == name }.flatMap { UInt64($0.value) } }
        return [node.id] + ["resident_bytes", "disk_bytes", "disk_free_bytes"].map { figure($0).map(Amount.bytes) ?? "-" }
            + [figure("errors_per_second")?.description ?? "-"]
    }
}

extension TorcStatus {
    var isEverySlotLed: Bool { nodes.reduce(0) { $0 + ($1.leads ?? 0) } == Slot.count }
}
