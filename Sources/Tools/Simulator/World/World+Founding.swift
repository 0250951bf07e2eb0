import TorcBase
import TorcModel

/// The start of a world whose members found their ring from one `-join` list.
extension World {
    private static let foundingMax: Duration = .seconds(120)

    private enum Mishap: CaseIterable {
        case none
        /// Nodes crash or lose power at random points.
        case crashes
        /// The founder loses its disk as soon as one other node has joined.
        case founderWiped
        /// A node crashes before it joins, and is still down when clients and faults begin.
        case latecomer
    }

    var founders: ArraySlice<SimulatedNode> { nodes.prefix(plan.members) }

    /// The other addresses of the list while the ring is being founded; nil afterwards, and in other worlds.
    func foundingList(for node: SimulatedNode) -> [NodeAddress]? {
        guard isFounding else { return nil }
        return founders.filter { $0 !== node }.map(\.address)
    }

    func foundFromList() {
        var random = Random(seed: plan.seed, purpose: 40)
        let survivesLoss: Bool = settings.replicas >= 3 && plan.members >= 3
        let mishap: Mishap = Mishap.allCases[Int.random(in: 0..<(survivesLoss ? 4 : 2), using: &random)]
        isFounding = true
        defer { isFounding = false }
        for node in founders.shuffled(using: &random) {
            node.start()
            run(for: random.duration(in: .zero ... .milliseconds(100)))
        }
        var absent: SimulatedNode?
        switch mishap {
        case .none: break
        case .crashes: crashFounders(&random)
        case .founderWiped: wipeFounder()
        case .latecomer: absent = crashLatecomer()
        }
        if let reader = settings.reader { nodes[reader].start() }
        let isUp: Bool = run(upTo: World.foundingMax) {
            for node in nodes where node.hasJoined && node !== absent { node.start() }
            guard absent != nil else { return checks.unsettled(in: self) == nil }
            return founders.allSatisfy { $0 === absent || $0.process?.phase == .ready }
        }
        if !isUp { fail(.startup, checks.unsettled(in: self) ?? "") }
        // After a mishap an eviction may shrink a slot.
        checkFoundingCopies(inAllEpochs: mishap == .none)
    }

    private var joined: [SimulatedNode] { founders.filter { $0.disk.ring != nil } }

    /// Runs in steps that are short enough to stop between two nodes' joins.
    private func run(untilJoined count: Int) {
        let end: Instant = now + World.foundingMax
        while joined.count < count, now < end, failure == nil { run(for: .microseconds(500)) }
    }

    private func crashFounders(_ random: inout Random) {
        for _ in 0..<Int.random(in: 1...12, using: &random) {
            // The first node has the lowest id, so it is the founder.
            let victim: SimulatedNode = nodes[random.chance(permille: 400) ? 0 : Int.random(in: 0..<plan.members, using: &random)]
            if victim.isRunning { victim.effectsLeft = Int.random(in: 0...12, using: &random) }
            run(for: random.duration(in: .zero ... .milliseconds(150)))
            if random.chance(permille: 500) { victim.end(isMachine: true, isSilent: false) }
            for node in founders { node.start() }
        }
        for node in founders where node.effectsLeft != nil { node.end(isMachine: false, isSilent: false) }
    }

    private func wipeFounder() {
        run(untilJoined: 1)
        guard let founder = joined.first else { return }
        run(untilJoined: 2)
        founder.end(isMachine: false, isSilent: false)
        let member: Member = founder.member
        founder.wipe()
        checks.wiped(founder, was: member)
    }

    private func crashLatecomer() -> SimulatedNode? {
        run(untilJoined: 1)
        let node: SimulatedNode? = founders.last { $0.disk.ring == nil }
        node?.end(isMachine: false, isSilent: false)
        return node
    }

    private func checkFoundingCopies(inAllEpochs: Bool) {
        let wanted: Int = min(settings.replicas, plan.members)
        for model in checks.models {
            for (epoch, configuration) in model.configurations.sorted(by: { $0.key < $1.key })
            where configuration.members.count < wanted && (epoch == 1 || inAllEpochs) {
                fail(.founding, "slot \(model.slot) has \(configuration.words), not \(wanted) members")
            }
        }
    }
}
