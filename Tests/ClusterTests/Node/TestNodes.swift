import Synchronization
import TorcBase
import TorcInterface
import TorcModel
import TorcRequests
import TorcTestStore
import TorcTestSupport
import TorcWire

@testable import TorcCluster
@testable import TorcCoordination
@testable import TorcMembership
@testable import TorcStore

/// A few whole nodes in one thread and in virtual time, on a network that loses nothing: a ring of few slots.
final class TestNodes {
    static let ring = RingID(rawValue: 77)
    static let keys = (0..<6).map { Array("key\($0)".utf8) }
    static let slots = Array(Set(keys.map(Slot.init(key:)))).sorted()
    /// What clocks show at the beginning.
    static let epoch: Int64 = 1_800_000_000_000
    private static let stepTime = Duration.milliseconds(10)

    private(set) var hosts: [TestHost] = []
    private(set) var now = Instant(microseconds: 1_000_000)
    private var steps = 0
    private var seed: UInt64 = 0
    private var token: UInt64 = 0
    private var links: [(TestHost, TestHost)] = []
    /// Shared by all tests, since computing a table without optimization takes longer than most of them.
    private static let tables = Mutex<[UInt64: [Targets]]>([:])
    /// Whose words do not arrive.
    var isSilenced: (TestHost) -> Bool = { _ in false }
    /// Returns true for a host whose messages stay on their way for now.
    var isDelayed: (TestHost) -> Bool = { _ in false }
    /// Returns true for a message that it takes off the network.
    var intercept: (PeerMessage) -> Bool = { _ in false }
    /// Whether what new nodes keep outlives them.
    var isPersistent = true

    // MARK: Nodes

    static func settings(
        _ number: Int, disk: UInt64? = nil, replicas: Int = 3, port: Int? = nil
    ) -> NodeSettings {
        let record = RingRecord.sample(
            "node\(number)", disk: disk ?? UInt64(number), port: UInt16(7000 + (port ?? number)))
        var settings = NodeSettings(member: record.member, address: record.address)
        settings.replicas = replicas
        settings.slots = slots
        settings.evictAfter = .seconds(5)
        return settings
    }

    /// The first node of the ring.
    @discardableResult
    func found(_ settings: NodeSettings = settings(1), slots: [Slot] = slots) -> TestHost {
        var settings = settings
        settings.slots = slots
        let host = TestHost(settings, store: TestStore(isPersistent: isPersistent))
        start(host) { $0.found(ring: TestNodes.ring, slots: slots) }
        return host
    }

    /// A node without a ring that dials `seed`.
    @discardableResult
    func join(_ settings: NodeSettings, through seed: TestHost, clockError: Int64 = 0) -> TestHost {
        var settings = settings
        settings.slots = seed.settings.slots
        let host = TestHost(settings, store: TestStore(isPersistent: isPersistent))
        host.clockError = clockError
        host.seeds = [seed.settings.address]
        start(host) { _ in }
        return host
    }

    /// A node without a ring whose `-join` list may name itself.
    func start(_ settings: NodeSettings, list: [NodeAddress], store: TestStore = TestStore()) -> TestHost {
        let host = TestHost(settings, store: store)
        host.seeds = list
        start(host) { try? $0.join(by: list) }
        return host
    }

    private func foundIfAgreed(_ node: RingNode, on host: TestHost) {
        guard node.mayFound else { return }
        node.foundSlots(TestNodes.slots)
        _ = host.store.commit(mustSync: true)
        host.store.advance(to: now + .seconds(1))
        host.store.advance(to: now)
        node.begin(TestNodes.ring)
    }

    /// Another life of a node, with the same disk.
    func restart(_ old: TestHost, _ settings: NodeSettings? = nil) throws(StoreError) -> TestHost {
        let host = TestHost(settings ?? old.settings, store: old.store, remembered: old.remembered)
        host.clockError = old.clockError
        hosts.removeAll { $0 === old }
        var problem: StoreError?
        start(host) { node in
            do throws(StoreError) { try node.resume() } catch { problem = error }
        }
        if let problem { throw problem }
        return host
    }

    /// Starts a node with the folder that `store` and `remembered` are, whoever else has the like.
    @discardableResult
    func start(
        _ settings: NodeSettings, with store: TestStore, _ remembered: (ring: RingID, incarnation: UInt64)?,
        through seeds: [TestHost] = []
    ) throws(StoreError) -> TestHost {
        let host = TestHost(settings, store: store, remembered: remembered)
        host.seeds = seeds.map(\.settings.address)
        var problem: StoreError?
        start(host) { node in
            do throws(StoreError) { try node.resume() } catch { problem = error }
        }
        if let problem { throw problem }
        return host
    }

    /// A ring of `count` nodes that are all ready.
    func makeRing(
        _ count: Int, replicas: Int = 3, slots: [Slot] = slots, _ change: (inout NodeSettings) -> Void = { _ in }
    ) -> [TestHost] {
        func settings(_ number: Int) -> NodeSettings {
            var settings = TestNodes.settings(number, replicas: replicas)
            settings.slots = slots
            change(&settings)
            return settings
        }
        let first = found(settings(1), slots: slots)
        for number in 1..<count { join(settings(number + 1), through: first) }
        run(until: { self.hosts.allSatisfy { $0.node?.phase == .ready && $0.readyIn != nil } })
        return hosts
    }

    private func start(_ host: TestHost, _ begin: (RingNode) -> Void) {
        seed += 1
        host.start(seed: seed, now: now)
        host.makeTargets = { [unowned self] ring, rules in targets(of: ring, rules) }
        hosts.append(host)
        turn(host, begin)
    }

    private func targets(of ring: Ring, _ rules: PlacementRules) -> Targets {
        if let known = Self.tables.withLock({ $0[ring.digest]?.first { $0.areOf(ring, rules) } }) { return known }
        let table = Targets(ring: ring, rules)
        Self.tables.withLock { $0[ring.digest, default: []].append(table) }
        return table
    }

    /// The shard that has the slot, as the first running node knows it.
    func shard(of slot: Slot) -> ShardID {
        hosts.first(where: \.isRunning)?.node?.replicator.shard(of: slot) ?? ShardID(startingAt: slot)
    }

    /// Whether nothing waits at any of them. (The ring has few slots: of the others nobody knows anything.)
    func areAtRest(_ hosts: [TestHost]) -> Bool {
        hosts.allSatisfy { host in
            host.node?.status().waiting.allSatisfy { $0.what.hasPrefix("configuration") } == true
        }
    }

    /// It will not come back: another may have its name.
    func bury(_ host: TestHost) { hosts.removeAll { $0 === host } }

    func kill(_ host: TestHost) {
        host.kill()
        closeLinks(of: host)
    }

    // MARK: Time

    func turn(_ host: TestHost, _ input: (RingNode) -> Void) {
        guard host.isRunning, let node = host.node else { return }
        host.store.advance(to: now)
        node.onTime(now, Timestamp(milliseconds: UInt64(TestNodes.epoch + Int64(now.microseconds / 1_000) + host.clockError)))
        input(node)
        node.endTurn()
    }

    func run(for span: Duration) {
        let end = now + span
        while now < end { step() }
    }

    /// Time passes in which no node runs. Then `host` ticks before it reads anything, as an event loop does.
    func stall(for span: Duration, thenTick host: TestHost) {
        now = now + span
        turn(host) { $0.onTick() }
    }

    /// - Returns: whether that came to pass in time.
    @discardableResult
    func run(until isDone: () -> Bool, within span: Duration = .seconds(30)) -> Bool {
        let end = now + span
        while !isDone() {
            guard now < end else { return false }
            step()
        }
        return true
    }

    private func step() {
        now = now + TestNodes.stepTime
        steps += 1
        for host in hosts { dial(host) }
        for host in hosts where !isDelayed(host) { deliver(from: host) }
        for host in hosts {
            turn(host) { node in
                node.onDurable()
                if self.steps.isMultiple(of: 5) { node.onTick() }
                self.foundIfAgreed(node, on: host)
                guard self.steps.isMultiple(of: 20) else { return }
                for other in node.linkedNodes { host.send(.keepAlive, to: other) }
            }
        }
        for host in hosts where !host.isRunning { closeLinks(of: host) }
    }

    /// Gives `host` a client's request.
    /// - Returns: its token.
    func submit(
        _ host: TestHost, _ operation: Operation, _ key: [UInt8], at consistency: Consistency = .quorum,
        as request: ClientRequest? = nil
    ) -> UInt64 {
        token += 1
        turn(host) { [token] in
            $0.submit(operation, key: key, consistency: consistency, token: token, request: request)
        }
        return token
    }

    /// - Returns: the answer, if there is one in time.
    func ask(
        _ host: TestHost, _ operation: Operation, _ key: [UInt8], at consistency: Consistency = .quorum
    ) -> Outcome? {
        let token = submit(host, operation, key, at: consistency)
        run(until: { host.answers[token] != nil }, within: .seconds(4))
        return host.answers[token]
    }

    // MARK: Network

    private func isLinked(_ one: TestHost, _ other: TestHost) -> Bool {
        links.contains { ($0 === one && $1 === other) || ($0 === other && $1 === one) }
    }

    private func dial(_ host: TestHost) {
        guard host.isRunning, let node = host.node else { return }
        for other in host.wanted.keys.sorted() where !node.linkedNodes.contains(other) {
            if let address = host.wanted[other] { dial(from: host, to: address, intended: other) }
        }
        if node.linkedNodes.isEmpty { for seed in host.seeds { dial(from: host, to: seed, intended: nil) } }
    }

    private func dial(from host: TestHost, to address: NodeAddress, intended: NodeID?) {
        guard let target = hosts.first(where: { $0.settings.address == address && $0.isRunning }) else {
            if let intended { turn(host) { $0.onLinkRefused(by: intended) } }
            return
        }
        guard !isLinked(host, target), let hello = host.node?.hello(to: intended) else { return }
        var welcome: Welcome?
        turn(target) { welcome = $0.judge(hello) }
        switch welcome {
        case .accepted(let ring, _, let record):
            guard host.node?.objection(to: ring, of: record) == nil else { return }
            guard !target.node!.linkedNodes.contains(host.id) else { return }
            links.append((host, target))
            turn(target) { $0.onLinkOpened(with: hello.record, isGateway: hello.isGateway) }
            turn(host) { $0.onLinkOpened(with: record, isGateway: false) }
        case .refused(let reason, let isFinal, let respondent):
            turn(host) {
                if intended == nil, let respondent { $0.onSeedAnswer([respondent], from: address, askedAt: self.now) }
                $0.onRefusal(
                    by: target.id.text, because: reason, isFinal: isFinal,
                    introducedAs: hello.record.incarnation)
            }
        case nil: break
        }
    }

    /// The connections of `host` break; what was on its way is lost.
    func closeLinks(of host: TestHost) {
        host.messages = []
        for other in hosts { other.messages.removeAll { $0.to == host.id } }
        for (one, other) in links where one === host || other === host {
            turn(one) { $0.onLinkClosed(with: other.id) }
            turn(other) { $0.onLinkClosed(with: one.id) }
        }
        links.removeAll { $0 === host || $1 === host }
    }

    /// Log entries arrive in their logged form.
    private static func received(_ message: PeerMessage) -> PeerMessage {
        switch message {
        case .append, .supply:
            var writer = ByteWriter()
            writer.write(message)
            var reader = ByteReader(writer.bytes)
            return (try? reader.read()) ?? message
        default: return message
        }
    }

    private func deliver(from host: TestHost) {
        let messages = host.messages
        let packets = host.packets
        host.messages = []
        host.packets = []
        guard !isSilenced(host) else { return }
        for (message, to) in messages where !intercept(message) {
            guard let target = hosts.first(where: { $0.id == to && isLinked(host, $0) }) else { continue }
            turn(target) { $0.onMessage(Self.received(message), from: host.id) }
        }
        for (bytes, to) in packets {
            guard let target = hosts.first(where: { $0.settings.address == to }) else { continue }
            turn(target) { $0.onPacket(bytes) }
        }
    }
}
