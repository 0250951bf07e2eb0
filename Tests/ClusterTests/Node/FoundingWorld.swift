import TorcBase
import TorcModel
import TorcWire

@testable import TorcCluster

/// Nodes that do nothing but find out who makes the first ring, in virtual time, on a network that loses and delays words
/// as a seed decides. Node `n` is at port `n`, under several names.
struct FoundingWorld {
    private static let patience = Duration.seconds(2)

    private struct Node {
        let list: [NodeAddress]
        var member: Member
        var founding: Founding?
        var isInRing = false
        /// Counts its starts: what was asked in an earlier one is not answered in this.
        var life = 0
        /// By place in the list: the question under way.
        var attempts: [Int]
    }

    private enum Event {
        case start(Int, emptiesDisk: Bool)
        case dial(Int, life: Int, place: Int)
        case question(Int, life: Int, place: Int, attempt: Int, asked: Instant, wantsPromise: Bool)
        /// Nil: nobody was there.
        case answer(Int, life: Int, place: Int, attempt: Int, asked: Instant, Respondent?)
    }

    private var nodes: [Node]
    private var events: [(time: Instant, order: Int, event: Event)] = []
    private var order = 0
    private var random: Random
    private(set) var now = Instant(microseconds: 1_000_000)
    /// Who has made a ring, each time.
    private(set) var founders: [Int] = []
    var lossPercent: UInt64 = 0
    /// Nodes that cannot make a ring.
    var readers: Set<Int> = []
    var delayMax = Duration.milliseconds(20)

    init(lists: [[NodeAddress]], seed: UInt64) {
        random = Random(seed: seed)
        nodes = lists.enumerated().map { number, list in
            Node(list: list, member: FoundingWorld.member(number, disk: 1), attempts: list.map { _ in 0 })
        }
    }

    static func address(of node: Int, alias: Int) -> NodeAddress { NodeAddress(host: "name\(alias)", port: UInt16(node)) }

    private static func member(_ number: Int, disk: UInt64) -> Member {
        guard let node = NodeID("node\(number)") else { preconditionFailure("a name") }
        return Member(node: node, disk: DiskID(rawValue: disk))
    }

    var nodesInRing: Int { nodes.count { $0.isInRing } }

    func state(of node: Int) -> Founding.State { nodes[node].founding?.state(now: now) ?? .joins }

    mutating func start(_ node: Int, at time: Duration) { add(.start(node, emptiesDisk: false), after: time) }

    mutating func restart(_ node: Int, at time: Duration, withEmptyDisk emptiesDisk: Bool) {
        add(.start(node, emptiesDisk: emptiesDisk), after: time)
    }

    mutating func putIntoRing(_ node: Int) { nodes[node].isInRing = true }

    mutating func run(for span: Duration) {
        let end = now + span
        while let index = events.indices.min(by: { (events[$0].time, events[$0].order) < (events[$1].time, events[$1].order) }),
            events[index].time <= end
        {
            let next = events.remove(at: index)
            now = max(now, next.time)
            handle(next.event)
        }
        now = end
    }

    private mutating func add(_ event: Event, after delay: Duration) {
        order += 1
        events.append((now + delay, order, event))
    }

    private mutating func delay() -> Duration {
        .microseconds(Int(random.next() % UInt64(max(1, delayMax.wholeMicroseconds))))
    }

    private mutating func isLost() -> Bool { random.next() % 100 < lossPercent }

    private mutating func handle(_ event: Event) {
        switch event {
        case .start(let node, let emptiesDisk): begin(node, emptiesDisk: emptiesDisk)
        case .dial(let node, let life, let place): dial(node, life, place)
        case .question(let node, let life, let place, let attempt, let asked, let wantsPromise):
            let found = answer(of: nodes[node].list[place], to: node, wantsPromise: wantsPromise)
            if !isLost() {
                add(.answer(node, life: life, place: place, attempt: attempt, asked: asked, found), after: delay())
            }
        case .answer(let node, let life, let place, let attempt, let asked, let respondent):
            take(respondent, node, life, place, attempt, asked)
        }
    }

    private mutating func begin(_ node: Int, emptiesDisk: Bool) {
        nodes[node].life += 1
        // Who has made or joined the ring keeps it: else there would be nothing to lose.
        guard !nodes[node].isInRing else { return nodes[node].founding = nil }
        if emptiesDisk { nodes[node].member = FoundingWorld.member(node, disk: random.next()) }
        nodes[node].founding = Founding(
            nodes[node].member, list: nodes[node].list, mayFound: !readers.contains(node))
        for place in nodes[node].list.indices { add(.dial(node, life: nodes[node].life, place: place), after: .zero) }
    }

    private mutating func dial(_ node: Int, _ life: Int, _ place: Int) {
        guard nodes[node].life == life, !nodes[node].isInRing else { return }
        let wantsPromise = nodes[node].founding?.onDial(now: now) ?? false
        nodes[node].attempts[place] += 1
        let attempt = nodes[node].attempts[place]
        if !isLost() {
            add(
                .question(
                    node, life: life, place: place, attempt: attempt, asked: now, wantsPromise: wantsPromise),
                after: delay())
        }
        // Given up: as if nobody were there.
        add(.answer(node, life: life, place: place, attempt: attempt, asked: now, nil), after: FoundingWorld.patience)
    }

    private mutating func answer(of address: NodeAddress, to asker: Int, wantsPromise: Bool) -> Respondent? {
        let target = Int(address.port)
        guard nodes[target].life > 0 else { return nil }
        if nodes[target].isInRing { return Respondent(member: nodes[target].member, stand: .inRing) }
        let member = nodes[target].member
        guard target != asker else { return Respondent(member: member, stand: .waits) }
        let asking = nodes[asker].member
        return nodes[target].founding?.answer(to: asking, wantsPromise: wantsPromise, now: now)
    }

    private mutating func take(
        _ respondent: Respondent?, _ node: Int, _ life: Int, _ place: Int, _ attempt: Int, _ asked: Instant
    ) {
        guard nodes[node].life == life, nodes[node].attempts[place] == attempt, !nodes[node].isInRing else { return }
        // Whatever comes for this attempt now is too late.
        nodes[node].attempts[place] += 1
        if respondent?.stand == .inRing { return nodes[node].isInRing = true }
        let address = nodes[node].list[place]
        nodes[node].founding?.onAnswer(respondent.map { [$0] } ?? [], from: address, askedAt: asked)
        if nodes[node].founding?.state(now: now) == .founds {
            founders.append(node)
            nodes[node].isInRing = true
        }
        add(.dial(node, life: life, place: place), after: .milliseconds(Int(50 + random.next() % 950)))
    }
}
