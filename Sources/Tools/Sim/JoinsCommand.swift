import TorcFlags
import TorcMembership
import TorcModel

/// What the join of a ring's last node moves, and the shards that it leaves, over rings whose nodes have different ids.
enum JoinsCommand {
    struct Options {
        var nodes: Int = 6
        var zones: Int = 1
        var rings: Int = 50
    }

    static var flags: FlagSet<Options> {
        FlagSet(
            program: "\(SimulatorCommand.program) joins", summary: "counts what a join copies, with three copies of each key",
            operands: nil,
            flags: [
                .value("nodes", "N", \.nodes, .integer(in: 4...1_000), "nodes after the join, all of weight 1"),
                .value("zones", "N", \.zones, .integer(in: 1...1_000), "zones, which the nodes join in turn"),
                .value("rings", "N", \.rings, .integer(in: 1...10_000), "how many rings are tried"),
            ])
    }

    static func run(_ options: Options) -> Int32 {
        var (ratios, shardsMax): ([Double], Int) = ([], 0)
        for ring in 0..<options.rings {
            let records: [RingRecord] = (0..<options.nodes).compactMap { record("r\(ring)n\($0)", in: "z\($0 % options.zones)") }
            guard let joiner = records.last else { return 1 }
            let (before, after): (Targets, Targets) = (
                Targets(ring: Ring(records.dropLast()), replicas: 3), Targets(ring: Ring(records), replicas: 3)
            )
            let copies: Int = Slot.all.reduce(0) { sum, slot in sum + after[slot].count { !before.places(slot, at: $0.node) } }
            ratios.append(Double(copies) / Double(after.placesHeld(by: joiner.node)))
            shardsMax = max(shardsMax, after.groupCount)
        }
        let (mean, most): (Double, Double) = (ratios.reduce(0, +) / Double(ratios.count), ratios.max() ?? 0)
        print(
            "up to \(shardsMax) shards; the ring copies \((mean * 100).rounded() / 100) times what the new node holds, "
                + "and at most \((most * 100).rounded() / 100)")
        return 0
    }

    private static func record(_ id: String, in zone: String) -> RingRecord? {
        NodeID(id).map {
            RingRecord(
                member: Member(node: $0, disk: DiskID(rawValue: 1)), address: NodeAddress(host: "127.0.0.1", port: 8081),
                zone: zone,
                weight: 1, incarnation: 1, status: .active)
        }
    }
}
