import TorcAdmin
import TorcCluster
import TorcModel

/// Clients that write far more into one database than its `maxmemory`, beside the other clients of the world, whose databases have no
/// bound. `SlotModel` judges every removal; this checks that an `allkeys` cache never refuses, and that it ends within its bound.
final class CacheWorkload: SideWorkload {
    static let database: Database = Database(number: 9)
    private static let maxmemory: UInt64 = 4_000
    private static let writers: Int = 3
    /// A key of database 0 in the cache's slot.
    private static let neighbor: String = "{db9}neighbor"

    private let policy: EvictionPolicy
    private let slot: Slot

    init(_ world: World, policy: EvictionPolicy) {
        self.policy = policy
        slot = Self.database.slot(of: [])
        super.init(world, number: 9)
    }

    /// What every node's configuration says.
    static func parameters(_ policy: EvictionPolicy) -> Parameters {
        Parameters([
            Parameter(.init(.maxmemory, of: database.number), maxmemory),
            Parameter(.init(.policy, of: database.number), UInt64(policy.rawValue)),
        ])
    }

    func start() {
        for _ in 0..<Self.writers { work() }
    }

    private func draw(_ bound: Int) -> Int { Int.random(in: 0..<bound, using: &clients.random) }

    private func work() {
        let value: String = String(repeating: "v", count: 50 + draw(200))
        switch draw(12) {
        case 0: ask([["set", Self.neighbor, value]], in: .zero)
        case 1:
            let (key, fields): (String, [String]) = ("hash\(draw(3))", (0..<40).flatMap { ["f\($0)", String(value.prefix(30))] })
            ask([["hset", key] + fields, ["pexpire", key, "5000"]])
        case 2: ask([["set", "kept\(draw(2))", value, "px", "5000"]])
        case 3: ask([["persist", "kept\(draw(2))"]])
        case 4, 5: ask([["get", "key\(draw(8))"]], isWrite: false)
        // The flush and the writes behind it fill the cache again at once.
        case 6 where draw(8) == 0: ask([["flushdb"]] + (0..<30).map { ["set", "new\($0)", value, "px", "5000"] })
        default: ask([["set", "key\(draw(40))", value] + (policy.isVolatile ? ["px", "5000"] : [])])
        }
    }

    private func ask(_ commands: [[String]], in database: Database = database, isWrite: Bool = true) {
        clients.ask(commands, in: database, slot, isWrite: isWrite, pause: .milliseconds(100)) { [unowned self] reply in
            if !policy.isVolatile || database == .zero, reply?.contains(where: { $0.hasSuffix("'maxmemory'.") }) == true {
                world.fail(.cache, "\(commands[0][0]) in database \(database.number) was refused")
            }
            work()
        }
    }

    /// What is not yet as it should be; nil: all is.
    var unsettled: String? {
        guard clients.isStopped, isIntact(slot) else { return nil }
        for node in world.nodes where node.isUp {
            let table: [[UInt8]: Entry] = node.disk.live.tables[slot] ?? [:]
            if node.hasRecords(of: [.garbage], in: slot) { return "\(node) has garbage" }
            let bytes: Int = table.reduce(0) { sum, item in
                let space: Space? = Space(of: item.key, in: slot)
                return space == .database || space == .pages ? sum + item.key.count + item.value.value.count : sum
            }
            if bytes > Self.maxmemory { return "\(node) has \(bytes) bytes in the cache" }
        }
        return nil
    }
}
