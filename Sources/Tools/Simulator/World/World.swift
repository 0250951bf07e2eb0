import TorcAdmin
import TorcBase
import TorcCluster
import TorcModel
import TorcRequests
import TorcWire

/// A whole ring in one thread: the real decisions of every node, under virtual time, on a network, disks and
/// clocks that a seed decides. The same plan gives the same run, event by event.
package final class World {
    static let ring = RingID(rawValue: 0x70C)
    /// Virtual time of the beginning; not zero, so that nothing mistakes it for "never".
    private static let beginning = Instant(microseconds: 1_000_000)
    /// Some hundred times what a busy ring needs.
    private static let eventsPerSecondMax = 500_000
    /// How far behind a reader may be that answers.
    static let readerLagMax = Duration.seconds(1)

    package let plan: Plan
    var settings: WorldSettings { plan.settings }
    private(set) var now = World.beginning
    private var queue: EventQueue<() -> Void>
    private(set) var nodes: [SimulatedNode] = []
    private(set) lazy var network = SimulatedNetwork(self, seed: plan.seed)
    private(set) lazy var checks = Checks(self)
    private(set) lazy var workload = Workload(self)
    private(set) lazy var collections = settings.hasCollections ? CollectionWorkload(self) : nil
    private(set) lazy var relocations = settings.hasRelocations ? RelocationWorkload(self) : nil
    private(set) lazy var databaseLocks: DatabaseLockWorkload? = settings.hasLongCommands ? DatabaseLockWorkload(self) : nil
    private(set) lazy var moves: MoveWorkload? = settings.hasLongCommands ? MoveWorkload(self) : nil
    private(set) lazy var longCommands: LongWorkload? = settings.hasLongCommands ? LongWorkload(self) : nil
    private(set) lazy var flushes: FlushWorkload? = settings.hasFlushes ? FlushWorkload(self) : nil
    private(set) lazy var early: AsyncWorkload? = settings.serving.alwaysAsync.map { AsyncWorkload(self, in: $0) }
    private(set) lazy var channels = settings.hasChannels ? ChannelWorkload(self) : nil
    private(set) lazy var cache: CacheWorkload? = settings.cachePolicy.map { CacheWorkload(self, policy: $0) }
    private(set) lazy var tracking: TrackingWorkload? = settings.hasTracking ? TrackingWorkload(self) : nil
    private(set) lazy var crossSlot: CrossSlotWorkload? = settings.hasCrossSlot ? CrossSlotWorkload(self) : nil
    /// A ring that never splits has no bundles.
    private(set) lazy var pipelines: PipelineWorkload? =
        settings.layout == .oneShard ? nil : crossSlot.map { PipelineWorkload(self, beside: $0) }
    private(set) lazy var backups: BackupWorkload? = settings.hasCrossSlot || settings.hasRelocations ? BackupWorkload(self) : nil
    private(set) lazy var follower: FeedWorkload? = settings.hasFollower ? FeedWorkload(self) : nil
    /// Those of `TransactionCosts`.
    var measuringClients: SideClients?
    var sideClients: [SideClients] {
        [
            collections?.clients, relocations?.clients, flushes?.clients, longCommands?.clients, databaseLocks?.clients,
            moves?.clients, early?.clients, cache?.clients,
            tracking?.clients, crossSlot?.clients, pipelines?.clients, backups?.clients, follower?.clients, measuringClients,
        ].compactMap { $0 }
    }
    let targets = TargetTables()
    /// The slots that exist, and the keys that clients use, by slot.
    let slots: [Slot]
    let keys: [[UInt8]]
    private var places: [NodeAddress: Int] = [:]
    /// Whose clock has been wrong by hours or years.
    var missetNode: Int?
    /// True while the members found their ring from a list.
    var isFounding: Bool = false
    /// Since when no clog, slow way or pause has delayed messages; it may lie ahead.
    var promptSince = Instant.zero
    private var nextSampleAt = Instant.zero
    private var lastCounted = Instant.zero
    /// Called before each fault. The closure that it returns is called after the fault.
    var beforeFault: ((Fault) -> () -> Void)?
    /// Called with each message that arrives. By default it prints a line of the trace, which is slow.
    var onMessage: ((PeerMessage, _ from: NodeID, _ to: SimulatedNode) -> Void)?
    private(set) var trace = Trace()
    package private(set) var failure: Failure?
    package private(set) var counters = WorldCounters()

    package init(_ plan: Plan, print: ((String) -> Void)? = nil) {
        self.plan = plan
        trace.print = print.map { print in { print(Trace.withoutAddresses($0)) } }
        queue = EventQueue(seed: plan.seed)
        (slots, keys) = World.makeKeys(plan.settings)
        for _ in 0..<plan.nodes { addNode() }
        for _ in 0..<plan.settings.gateways { addNode(isGateway: true) }
        targets.fail = { [unowned self] in fail(.targets, $0) }
        guard print != nil else { return }
        onMessage = { [unowned self] message, from, node in
            if message.isTelling { trace.print?("\(elapsed.wholeMilliseconds) ms      \(from) to \(node): \(message)") }
        }
    }

    /// A process keeps the node that it answers through, and is kept by it.
    deinit { for node in nodes { node.letGo() } }

    /// True if nothing in the plan can split the ring.
    var staysOneShard: Bool {
        settings.layout == .oneShard || settings.layout == .auto && plan.nodes <= settings.replicas && !settings.hasSettings
    }

    /// Every shard that has had the slot.
    func shards(of slot: Slot) -> Set<ShardID> {
        Set(checks.model(of: slot)?.configurations.values.compactMap(\.shard) ?? [])
    }

    private static func makeKeys(_ settings: WorldSettings) -> ([Slot], [[UInt8]]) {
        var slots: Set<Slot> = []
        var keys: [[UInt8]] = []
        var tag = 0
        while slots.count < settings.slots {
            let text: String = settings.serving.alwaysAsync.flatMap { tag == 0 ? "db\($0.number)" : nil } ?? "\(tag)"
            let database: Database = tag == 0 && settings.hasScripts ? Database(number: 1) : settings.layout.zero
            let probe: [UInt8] = database == .zero ? Array("{\(text)}".utf8) : database.simulatedPrefix
            if slots.insert(Slot(ofSimulated: probe)).inserted {
                for number in 0..<settings.keysPerSlot { keys.append(probe + Array("key\(number)".utf8)) }
            }
            tag += 1
        }
        if settings.cachePolicy != nil { slots.insert(CacheWorkload.database.slot(of: [])) }
        if settings.hasSettings { slots.insert(Slot(key: RingHistory.name)) }
        if settings.hasCrossSlot { slots.formUnion(CrossSlotWorkload.slots) }
        if settings.hasRelocations { slots.formUnion(RelocationWorkload.databases.compactMap(\.slot)) }
        if settings.hasFlushes { slots.formUnion(FlushWorkload.databases.compactMap(\.slot)) }
        if settings.hasLongCommands { slots.formUnion(DatabaseLockWorkload.slots + MoveWorkload.slots) }
        if settings.hasLongCommands { slots.insert(LongWorkload.database.slot(of: [])) }
        if settings.hasTracking { slots.insert(TrackingWorkload.database.slot(of: [])) }
        return (slots.sorted(), keys)
    }

    // MARK: Time

    func schedule(at instant: Instant, _ run: @escaping () -> Void) { queue.insert(run, at: max(instant, now)) }
    func schedule(after span: Duration, _ run: @escaping () -> Void) { schedule(at: now + span, run) }

    /// Runs for `span`, or until something fails.
    func run(for span: Duration) {
        let end = now + span
        while failure == nil, let next = queue.popFirst(notAfter: end) {
            now = next.at
            counters.events += 1
            noticeRacing()
            if now >= nextSampleAt {
                nextSampleAt = now + .milliseconds(50)
                sample()
            }
            next.event()
        }
        if failure == nil { now = end }
    }

    /// Nodes that answer each other without end would stop the time.
    private func noticeRacing() {
        guard counters.events % World.eventsPerSecondMax == 0 else { return }
        if now.since(lastCounted) < .seconds(1) {
            fail(.racing, "\(World.eventsPerSecondMax) events in \(now.since(lastCounted).wholeMilliseconds) ms")
        }
        lastCounted = now
    }

    /// Runs until `condition` holds; looks ten times a second.
    /// - Returns: whether it came to hold within `span`.
    func run(upTo span: Duration, until condition: () -> Bool) -> Bool {
        let end = now + span
        while failure == nil, now < end {
            if condition() { return true }
            run(for: .milliseconds(100))
        }
        return failure == nil && condition()
    }

    package var traceHash: UInt64 { trace.hash }
    package var elapsed: Duration { now.since(World.beginning) }

    // MARK: Nodes

    @discardableResult
    func addNode(isGateway: Bool = false) -> SimulatedNode {
        let node = SimulatedNode(number: nodes.count, in: self, isGateway: isGateway)
        network.addNode()
        nodes.append(node)
        placesChanged(node)
        return node
    }

    /// A machine with a copy of that node's folder.
    func addClone(of original: SimulatedNode) -> SimulatedNode {
        let node = SimulatedNode(number: nodes.count, in: self, cloneOf: original)
        network.addNode()
        nodes.append(node)
        placesChanged(node)
        return node
    }

    func placesChanged(_ node: SimulatedNode) { places[node.address] = node.number }

    /// Whose address that is now.
    func node(at address: NodeAddress) -> Int? {
        places[address].flatMap { nodes[$0].address == address ? $0 : nil }
    }

    /// Whose address that is or was.
    func nodeEver(at address: NodeAddress) -> Int? { places[address] }

    func node(named name: NodeID) -> SimulatedNode? { nodes.first { $0.name == name } }

    /// As an operator would give them with `-join`: two nodes that are in the ring.
    func seedAddresses(for node: SimulatedNode) -> [NodeAddress] {
        if let list = foundingList(for: node) { return list }
        return nodes.filter { $0 !== node && $0.disk.ring != nil && !$0.isRetired && !$0.isClone }.prefix(2).map(\.address)
    }

    func processEnded(_ node: SimulatedNode) {
        trace.add(1, now.microseconds, UInt64(node.number))
        checks.processEnded(node)
        workload.processEnded(node)
        for clients in sideClients { clients.processEnded(node) }
    }

    func nodeExited(_ node: SimulatedNode, code: Int32) { checks.exited(node, code: code) }

    // MARK: What is counted

    func countOperation() { counters.operations += 1 }
    func countMaiming() { counters.maimings += 1 }
    func countUnanswered() { counters.unanswered += 1 }
    func countUnavailable() { counters.unavailable += 1 }
    func countFault() { counters.faults += 1 }
    func countConfiguration() { counters.configurations += 1 }
    func countCommit() { counters.committed += 1 }
    func skip(_ reason: WritableKeyPath<SkippedChecks, Int>) { counters.skipped[keyPath: reason] += 1 }

    // MARK: What is seen

    func fail(_ law: Failure.Law, _ text: String) {
        guard failure == nil else { return }
        let new = Failure(law: law, text: text, at: elapsed)
        failure = new
        note("FAILED \(new)", node: 0)
    }

    /// For who reads the trace.
    func note(_ text: @autoclosure () -> String, node: Int) {
        trace.add(2, now.microseconds, UInt64(node))
        trace.print?("\(elapsed.wholeMilliseconds) ms  \(text())")
    }

    func trace(_ message: PeerMessage, from: NodeID, to node: SimulatedNode) {
        counters.messages += 1
        onMessage?(message, from, node)
    }

    func traceBytes(_ bytes: [UInt8], to node: SimulatedNode) {
        trace.add(3, now.microseconds, UInt64(node.number), Trace.fingerprint(bytes))
    }

    func answered(_ token: UInt64, with outcome: Outcome, by server: NodeID, at node: SimulatedNode) {
        var writer: ByteWriter = ByteWriter()
        writer.write(outcome)
        trace.add(4, now.microseconds, UInt64(node.number), token, Trace.fingerprint(writer.bytes))
        workload.answered(token, with: outcome, by: server, at: node)
        for clients in sideClients { clients.answered(token, with: outcome) }
    }
}

extension PeerMessage {
    /// Whether it is worth a line in a trace.
    fileprivate var isTelling: Bool {
        switch self {
        case .keepAlive, .health, .records, .configurationDigest, .confirmRequest, .leaseRequest, .confirmation, .poll,
            .pollAnswer,
            .awaited,
            .statusRequest, .statusReport, .clockQuestion, .clock:
            false
        default: true
        }
    }
}
