import TorcBase

/// Draws what goes wrong, and when.
struct FaultMaker {
    private let kinds: [FaultKind]
    private let nodes: Int
    private let span: Duration
    /// When a takeover begins: what happens just then tells most.
    private let failoverAfter: Duration
    private var random: Random
    private var made: [Step] = []

    init(kinds: [FaultKind], nodes: Int, span: Duration, failoverAfter: Duration, seed: UInt64) {
        self.kinds = kinds
        self.nodes = nodes
        self.span = span
        self.failoverAfter = failoverAfter
        random = Random(seed: seed)
    }

    func steps() -> [Step] {
        var maker = self
        maker.draw()
        return maker.made.sorted { $0.at < $1.at }
    }

    private mutating func draw() {
        let happening = kinds.filter {
            ![
                .loss, .script, .collection, .relocation, .founding, .pubsub, .flush, .long, .async, .cold, .cache, .tracking,
                .across, .aged, .shard, .spread, .single, .feed,
            ]
            .contains($0)
        }
        guard !happening.isEmpty else { return }
        // From one fault in a few seconds to many in one.
        let most = [100, 300, 1_000, 3_000][Int.random(in: 0..<4, using: &random)]
        var at = Duration.zero
        while true {
            at += random.duration(in: .zero ... .milliseconds(most))
            guard at < span else { break }
            draw(happening[Int.random(in: 0..<happening.count, using: &random)], at)
            mend(at)
        }
    }

    private var mayRestart: Bool {
        let kinds: Set<FaultKind> = [.crash, .power, .disk, .wipe, .leave, .stop, .forget, .move]
        return !kinds.isDisjoint(with: self.kinds)
    }

    private mutating func add(_ fault: Fault, _ at: Duration) { made.append(Step(at: at, fault: fault)) }

    private mutating func node() -> Int { Int.random(in: 0..<nodes, using: &random) }

    private mutating func delay() -> Duration {
        // Often back before anybody has noticed, or in the midst of a takeover.
        switch Int.random(in: 0..<10, using: &random) {
        case 0..<3: random.duration(in: .zero ... .milliseconds(50))
        case 3..<6: failoverAfter + random.duration(in: .zero ... .milliseconds(300))
        case 6: random.duration(in: .seconds(6) ... .seconds(20))
        default: random.duration(in: .zero ... .seconds(6))
        }
    }

    /// Its disk hangs or is full, its network is slow or loses packets, it runs only part of the time, or it is drained.
    private mutating func degrade(_ node: Int, _ at: Duration) {
        let length: Duration = min(random.duration(in: .seconds(3) ... .seconds(10)), span - at)
        switch Int.random(in: 0..<8, using: &random) {
        case 0: add(.stallDisk(node, for: length), at)
        case 4: add(.fillDisk(node, for: length), at)
        case 5: add(.losePackets(node, for: length), at)
        case 6: add(.loseLargePackets(node, for: length), at)
        case 7:
            add(.drain(node, isDrained: true, by: node), at)
            add(.drain(node, isDrained: false, by: (node + 1) % nodes), at + length)
        case 1:
            for other in 0..<nodes where other != node {
                add(.slowWay(from: node, to: other, factor: 150), at)
                add(.slowWay(from: node, to: other, factor: 1), at + length)
            }
        case let choice:
            let (pause, period): (Duration, Duration) =
                choice == 2 ? (.milliseconds(350), .milliseconds(500)) : (.seconds(2), .seconds(4))
            for count in 0..<Int(length / period) { add(.pause(node, for: pause), at + period * count) }
        }
    }

    private mutating func draw(_ kind: FaultKind, _ at: Duration) {
        let one = node()
        let other = (one + Int.random(in: 1..<max(2, nodes), using: &random)) % nodes
        switch kind {
        case .crash:
            let isBetween = random.chance(permille: 300)
            add(.crash(one, afterEffects: isBetween ? nil : Int.random(in: 1...12, using: &random)), at)
            add(.restart(one), at + delay())
        case .power:
            if random.chance(permille: 250) {
                add(.powerAll, at)
                add(.restartAll, at + random.duration(in: .zero ... .milliseconds(500)))
            } else {
                add(.power(one, isSilent: random.chance(permille: 500)), at)
                add(.restart(one), at + delay())
            }
        case .pause: add(.pause(one, for: .milliseconds(20) + delay()), at)
        case .partition: cut(one, other, at)
        case .breaks: add(.breakConnection(one, other), at)
        case .loss, .script, .collection, .relocation, .founding, .pubsub, .flush, .long, .async, .cold, .cache, .tracking,
            .across, .aged, .shard, .spread, .single, .feed:
            break
        case .slow: add(.slowWay(from: one, to: other, factor: Int.random(in: 2...200, using: &random)), at)
        case .clock:
            if random.chance(permille: 500) {
                let by = random.duration(in: .zero ... .seconds(5))
                add(.jumpClock(one, by: by, isBack: random.chance(permille: 500)), at)
            } else {
                add(.drift(one, partsPerMillion: Int.random(in: -20_000...20_000, using: &random)), at)
            }
        case .misset:
            let by = [Duration.seconds(3_600), .seconds(86_400), .seconds(31_536_000)][Int.random(in: 0..<3, using: &random)]
            // Two that have both just started go by the earlier clock until they hear a third.
            add(.missetClock(one, by: by, isBack: !mayRestart && random.chance(permille: 500)), at)
        case .disk:
            if random.chance(permille: 150) {
                add(.failDisk(one), at)
                add(.restart(one), at + delay())
            } else {
                add(.stallDisk(one, for: random.duration(in: .milliseconds(10) ... .seconds(2))), at)
            }
        case .fill: add(.fillDisk(one, for: random.duration(in: .milliseconds(100) ... .seconds(8))), at)
        case .wipe:
            add(.wipe(one), at)
            add(.restart(one), at + delay())
        case .restore:
            if random.chance(permille: 500) {
                add(.backUp(one), at)
                add(.putBack(one), at + delay())
            } else {
                outvote(one, other, at)
            }
        case .degrade: degrade(one, at)
        case .lease: strand(one, at)
        case .clone: add(.clone(one), at)
        case .join: add(.join(one), at)
        case .reader:
            let reader = nodes - 1
            switch Int.random(in: 0..<3, using: &random) {
            case 0: add(.pause(reader, for: .milliseconds(20) + delay()), at)
            case 1: add(.breakConnection(reader, one), at)
            default:
                // With a primary that does not know that others have taken over.
                add(.split(side: [one, reader], bridge: nil), at)
                add(.healAll, at + failoverAfter + .seconds(3) + delay())
            }
        case .leave:
            add(.leave(one), at)
            if random.chance(permille: 500) {
                add(.renew(one), at + random.duration(in: .seconds(2) ... .seconds(8)))
                add(.join(one), at + random.duration(in: .seconds(2) ... .seconds(8)))
            }
        case .stop:
            add(.stop(one), at)
            add(.restart(one), at + delay())
        case .forget:
            add(.crash(one, afterEffects: nil), at)
            add(.forget(one, by: other), at + random.duration(in: .seconds(1) ... .seconds(5)))
        case .convert: add(.convert(by: one), at)
        case .rot: add(.rot(one, draw: random.next()), at)
        case .settings:
            if random.chance(permille: 500) {
                let slot = Int.random(in: 0..<6, using: &random)
                return add(.pin(slot: slot, to: random.chance(permille: 700) ? other : nil, by: one), at)
            }
            // Where disks are lost there are always enough copies, and a wrong clock is never alone with a slot.
            let losesCopies = kinds.contains { [.wipe, .restore, .forget, .maim, .rot].contains($0) }
            let fewest = losesCopies ? 3 : kinds.contains(.misset) ? 2 : 1
            add(.replicas(Int.random(in: fewest...5, using: &random), by: one), at)
            if random.chance(permille: 300) { add(.replicas(Int.random(in: fewest...5, using: &random), by: other), at) }
        case .move:
            add(.crash(one, afterEffects: nil), at)
            add(.move(one), at + .milliseconds(1))
            add(.restart(one), at + .milliseconds(2) + delay())
        case .maim:
            add(.maim(slot: Int.random(in: 0..<6, using: &random), from: one, by: other), at)
        }
    }

    private mutating func cut(_ one: Int, _ other: Int, _ at: Duration) {
        switch Int.random(in: 0..<5, using: &random) {
        case 0: trap(one, other, at)
        case 1:
            add(.clog(from: one, to: other), at)
            add(.unclog(from: one, to: other), at + delay())
        case 2:
            // One by one, and healing in another order.
            for node in 0..<nodes where node != one && random.chance(permille: 600) {
                add(.clog(from: one, to: node), at + random.duration(in: .zero ... .seconds(1)))
                add(.clog(from: node, to: one), at + random.duration(in: .zero ... .seconds(1)))
                add(.unclog(from: one, to: node), at + .seconds(1) + delay())
                add(.unclog(from: node, to: one), at + .seconds(1) + delay())
            }
        case 3: add(.isolate(one), at)
        default:
            let side = (0..<nodes).filter { _ in random.chance(permille: 500) }
            add(.split(side: side, bridge: random.chance(permille: 300) ? other : nil), at)
        }
        if random.chance(permille: 700) { add(.healAll, at + .milliseconds(500) + delay()) }
    }

    /// The worst case for leases: a leader with a slow clock is cut off from members with fast ones.
    private mutating func strand(_ leader: Int, _ at: Duration) {
        for node in 0..<nodes { add(.drift(node, partsPerMillion: node == leader ? -20_000 : 20_000), at) }
        add(.isolate(leader), at)
        add(.healAll, at + failoverAfter + .seconds(2) + delay())
    }

    /// One node is cut off until the others take over from it; then it reaches one of them again, and the
    /// rest only later. Slow disks give it time.
    private mutating func trap(_ one: Int, _ other: Int, _ at: Duration) {
        add(.isolate(one), at)
        let begin = at + failoverAfter
        if random.chance(permille: 500) {
            for node in 0..<nodes where node != one {
                add(.stallDisk(node, for: random.duration(in: .zero ... .milliseconds(700))), begin)
            }
        }
        let back = begin + random.duration(in: .zero ... .milliseconds(700))
        add(.unclog(from: one, to: other), back)
        add(.unclog(from: other, to: one), back)
        add(.healAll, back + random.duration(in: .zero ... .seconds(3)))
    }

    /// An old disk comes back to those who have missed the latest writes, just when the others who have them are out of reach:
    /// as many as a majority, they could go on without those writes.
    private mutating func outvote(_ one: Int, _ witness: Int, _ at: Duration) {
        add(.backUp(one), at)
        let back = at + random.duration(in: .milliseconds(400) ... .seconds(3))
        let late = (0..<nodes).filter { $0 != one && $0 != witness }
        for node in late {
            for other in [one, witness] {
                add(.clog(from: node, to: other), back - .milliseconds(250))
                add(.clog(from: other, to: node), back - .milliseconds(250))
            }
        }
        add(.putBack(one), back)
        for node in late {
            add(.unclog(from: node, to: one), back)
            add(.unclog(from: one, to: node), back)
        }
        add(.isolate(witness), back)
        add(.healAll, back + failoverAfter + random.duration(in: .milliseconds(500) ... .seconds(3)))
    }

    /// So that there is something left to break.
    private mutating func mend(_ at: Duration) {
        if random.chance(permille: 60) { add(.restartAll, at) }
        if random.chance(permille: 60) { add(.healAll, at) }
    }
}
