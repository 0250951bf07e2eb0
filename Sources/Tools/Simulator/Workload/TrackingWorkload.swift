import TorcCluster
import TorcModel
import TorcRequests

/// A cache at every node, kept by the node's `ChangeFeed`, and clients that write the cached keys at any node.
///
/// Each key is cached while it is missing and then written once, so no later write can make up for a lost invalidation. At rest no
/// cache may still lack a key whose write was acknowledged. A later fault may empty a stale cache by chance, so the cache at the writer's own
/// node is checked at once: the invalidation must arrive there before the acknowledgement.
final class TrackingWorkload: SideWorkload {
    static let database: Database = Database(number: 22)
    private static let slot: Slot = database.slot(of: [])
    private static let writers: Int = 3

    /// Of one life of a node.
    private final class Cache {
        let node: Int
        let life: Int
        var isConfirmed: Bool = false
        /// An invalidation takes a key out of both, as a server holds it back behind the reply to a read.
        var reading: Set<[UInt8]> = []
        var missing: Set<[UInt8]> = []

        init(at node: SimulatedNode) { (self.node, life) = (node.number, node.life) }

        func take(_ invalidation: Invalidation) {
            guard case .keys(let changes) = invalidation else { return (reading, missing) = ([], []) }
            reading.subtract(changes.map(\.key))
            missing.subtract(changes.map(\.key))
        }
    }

    private var caches: [Int: Cache] = [:]
    private var written: Set<[UInt8]> = []
    private var keyCount: Int = 0

    init(_ world: World) { super.init(world, number: 33) }

    func start() { for _ in 0..<Self.writers { readNewKey() } }

    private func cache(at node: SimulatedNode) -> Cache {
        if let known = caches[node.number], known.life == node.life { return known }
        let cache: Cache = Cache(at: node)
        caches[node.number] = cache
        #if DEFECTS
            node.process?.channels.defect = world.settings.replication.defect
        #endif
        node.process?.channels.changes.onInvalidation = { cache.take($0) }
        node.process?.channels.changes.setTracking(true)
        node.process?.channels.whenAcknowledged { cache.isConfirmed = true }
        return cache
    }

    private func readNewKey() {
        keyCount += 1
        let key: [UInt8] = Array("k\(keyCount)".utf8)
        var reader: Cache?
        clients.send(pause: .milliseconds(100)) { [unowned self] node, token in
            reader = cache(at: node)
            if reader?.isConfirmed == true { reader?.reading.insert(key) }
            submit(.get, key, at: node, token)
        } hear: { [unowned self] outcome in
            if reader?.reading.remove(key) != nil, outcome == .notFound { reader?.missing.insert(key) }
            write(key, atNode: clients.random.chance(permille: 700) ? reader?.node : nil)
        }
    }

    private func write(_ key: [UInt8], atNode number: Int?) {
        var writer: SimulatedNode?
        clients.send(pause: .milliseconds(5), toNode: number) { [unowned self] node, token in
            writer = node
            submit(.set(value: key, ttlMilliseconds: nil), key, at: node, token)
        } hear: { [unowned self] outcome in
            if case .written = outcome, let writer {
                written.insert(key)
                checkCache(at: writer, for: [key])
            }
            readNewKey()
        }
    }

    private func submit(_ operation: Operation, _ key: [UInt8], at node: SimulatedNode, _ token: UInt64) {
        node.process?.coordinator.submit(
            operation, key: Self.database.name(of: key), slot: Self.slot, consistency: .quorum, token: token)
    }

    /// To be called at rest.
    func checkCaches() { for node in world.nodes { checkCache(at: node, for: written) } }

    private func checkCache(at node: SimulatedNode, for written: Set<[UInt8]>) {
        guard node.isUp, !node.isClone, let cache = caches[node.number], cache.life == node.life,
            let key = written.intersection(cache.missing).map({ String(decoding: $0, as: UTF8.self) }).min(),
            world.checks.judge(of: Self.slot) != nil
        else { return }
        world.fail(.tracking, "\(key) has been written, and the cache at \(node) still has it as missing")
    }
}
