import TorcBase
import TorcCluster
import TorcModel
import TorcRequests

/// What a transaction that writes to random slots costs in a ring without faults. Every message takes 1 ms, and nothing else takes time.
package struct TransactionCosts {
    package static let slotCount: Int = 256
    private static let span: Duration = .seconds(2)

    package let transactions: Int
    /// For each transaction. The messages of an idle ring are not counted.
    package let messages: Double
    /// How long its client waited, in message delays.
    package let delays: Double
    /// How often one of its steps found its slot held, and how often it had to start again.
    package let waits: Double
    package let retries: Double

    /// - Parameters:
    ///   - slots: how many of `slotCount` slots each transaction writes to.
    ///   - clients: each sends one transaction after the other, to random nodes.
    /// - Returns: nil if the ring broke a law, or refused a transaction.
    package static func measure(nodes: Int, slots: Int, clients: Int, seed: UInt64) -> TransactionCosts? {
        let world: World = World(
            Plan(seed: seed, nodes: nodes, members: nodes, span: span, settings: settings, steps: [], clients: []))
        world.begin()
        world.run(for: span)
        let idleMessages: Int = countMessages(in: world) { world.run(for: span) }
        let load: Load = Load(world, slots: slots)
        let beganAt: Instant = world.now
        let messages: Int = countMessages(in: world) {
            for _ in 0..<clients { load.transact() }
            world.run(for: span)
            load.clients.isStopped = true
            _ = world.run(upTo: span) { load.clients.pendingCount == 0 }
        }
        guard world.failure == nil, !load.hasFailed, load.count > 0 else { return nil }
        let count: Double = Double(load.count)
        let processes: [RingNode] = world.nodes.compactMap(\.process)
        return TransactionCosts(
            transactions: load.count,
            messages: (Double(messages) - Double(idleMessages) * (world.now.since(beganAt) / span)) / count,
            delays: load.time / .milliseconds(1) / count,
            waits: Double(processes.reduce(0) { $0 + $1.service.reservations.contention.waits }) / count,
            retries: Double(processes.reduce(0) { $0 + $1.coordinator.crossSlot.counts.retries }) / count)
    }

    private static var settings: WorldSettings {
        var settings: WorldSettings = WorldSettings()
        (settings.slots, settings.keysPerSlot) = (slotCount, 1)
        settings.latency = .milliseconds(1) ... .milliseconds(1)
        (settings.syncTime, settings.turnDelay) = (.zero ... .zero, .zero ... .zero)
        return settings
    }

    private static func countMessages(in world: World, during body: () -> Void) -> Int {
        let before: Int = world.counters.messages
        body()
        return world.counters.messages - before
    }

    private final class Load {
        private unowned let world: World
        private let slots: Int
        let clients: SideClients
        private(set) var count: Int = 0
        private(set) var time: Duration = .zero
        private(set) var hasFailed: Bool = false

        init(_ world: World, slots: Int) {
            (self.world, self.slots, clients) = (world, slots, SideClients(world, number: 46))
            world.measuringClients = clients
        }

        func transact() {
            let keys: [[UInt8]] = Array(world.keys.shuffled(using: &clients.random).prefix(slots))
            let command: RESPCommand = RESPCommand([Array("mset".utf8)] + keys.flatMap { [$0, [1]] })
            var procedure: Procedure = Procedure([command], in: .zero, .two, isWrite: true)
            procedure.spansSlots = slots > 1
            let sentAt: Instant = world.now
            clients.send(pause: .zero) { node, token in
                node.process?.coordinator.submit(
                    .procedure(procedure), key: [], slot: Slot(key: keys[0]), consistency: .quorum, token: token)
            } hear: { [unowned self] outcome in
                guard case .written = outcome else { return hasFailed = true }
                (count, time) = (count + 1, time + world.now.since(sentAt))
                transact()
            }
        }
    }
}
