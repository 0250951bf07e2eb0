import TorcAdmin
import TorcBase
import TorcConsensus
import TorcModel
import TorcReplication

/// Draws a plan from a seed. Each seed makes a world of another kind (swarm testing: Groce, Zhang, Eide, Chen,
/// Regehr, ISSTA 2012): which faults there are at all, how often, how small the limits are. A mix of everything
/// at once would hide what needs one kind of fault again and again.
struct PlanMaker {
    /// Kinds that change the nature of a world, and in how many worlds of a thousand each is drawn.
    private static let rareKinds: [(kind: FaultKind, permille: Int)] = [
        (.maim, 100), (.misset, 150), (.script, 200), (.collection, 200), (.relocation, 100), (.restore, 100), (.clone, 100),
        (.fill, 100), (.settings, 100), (.reader, 100), (.pubsub, 150), (.founding, 300), (.lease, 150),
        (.flush, 100), (.long, 150), (.async, 150), (.cold, 150), (.cache, 100), (.tracking, 100), (.across, 150),
        (.aged, 100), (.shard, 70), (.spread, 80), (.convert, 80), (.degrade, 250), (.feed, 250), (.single, 50),
    ]

    /// The first of these kinds that a world has chooses its layout.
    private static let layouts: [(kind: FaultKind, layout: DatabaseLayout)] = [
        (.shard, .oneShard), (.spread, .always), (.convert, .always), (.single, .single),
    ]

    private let request: PlanRequest
    private var random: Random

    init(_ request: PlanRequest) {
        self.request = request
        random = Random(seed: request.seed, purpose: 1)
    }

    static func plan(_ request: PlanRequest) -> Plan {
        var maker = PlanMaker(request)
        return maker.make()
    }

    private mutating func make() -> Plan {
        let members = request.nodes ?? [3, 3, 3, 4, 5, 5, 7][Int.random(in: 0..<7, using: &random)]
        let spare = Int.random(in: 0...2, using: &random)
        let span = request.span ?? random.duration(in: .seconds(10) ... .seconds(40))
        let kinds = drawKinds()
        var settings = drawSettings(kinds, members: members)
        if kinds.contains(.misset) { prepareMissetClock(&settings) }
        settings.replication.setDefect(request.defect)
        settings.watchesReach = request.seed.isMultiple(of: 2)
        (settings.gateways, settings.gatewaysFail) = (request.gateways, request.seed % 3 != 0)
        let machines = members + spare + (kinds.contains(.reader) ? 1 : 0)
        if kinds.contains(.reader) { settings.reader = machines - 1 }
        let steps = FaultMaker(
            kinds: kinds, nodes: machines, span: span,
            failoverAfter: settings.replication.failoverAfter, seed: random.next()
        ).steps()
        let clients = ClientMaker(settings: settings, span: span, seed: random.next()).clients()
        return Plan(
            seed: request.seed, nodes: machines, members: members, span: span, settings: settings,
            steps: steps, clients: clients)
    }

    /// In a fixed order.
    private mutating func drawKinds() -> [FaultKind] {
        if let faults = request.faults { return possible(FaultKind.allCases.filter(faults.contains)) }
        // In one world in four everything happens; in the others some of it.
        let permille = random.chance(permille: 250) ? 1_000 : Int.random(in: 150...600, using: &random)
        var kinds = FaultKind.allCases.filter { kind in
            !Self.rareKinds.contains { $0.kind == kind } && random.chance(permille: permille)
        }
        var other = Random(seed: request.seed, purpose: 3)
        kinds += Self.rareKinds.filter { other.chance(permille: $0.permille) }.map(\.kind)
        return possible(kinds)
    }

    /// Removes the kinds that do not go with the others.
    private func possible(_ kinds: [FaultKind]) -> [FaultKind] {
        // Where a repair leaves one node of a slot there are no others whose clocks could count.
        var excluded: Set<FaultKind> = kinds.contains(.misset) ? [.maim] : []
        if kinds.contains(.shard) { excluded.insert(.convert) }
        // These workloads need keys of database 0 in slots of their choice.
        if Self.layouts.first(where: { kinds.contains($0.kind) })?.kind == .single {
            excluded.formUnion([.across, .async, .cache])
        }
        return kinds.filter { !excluded.contains($0) }
    }

    // MARK: Settings

    private mutating func drawSettings(_ kinds: [FaultKind], members: Int) -> WorldSettings {
        var settings = WorldSettings()
        settings.replicas = random.chance(permille: 850) ? 3 : [1, 2, 4, 5][Int.random(in: 0..<4, using: &random)]
        settings.slots = Int.random(in: 1...6, using: &random)
        settings.keysPerSlot = Int.random(in: 1...3, using: &random)
        settings.evictAfter = random.duration(in: .seconds(3) ... .seconds(40))
        if random.chance(permille: 500) {
            // Dead soon, and evicted soon after.
            settings.membership.suspicionMin = random.duration(in: .milliseconds(300) ... .milliseconds(800))
            settings.evictAfter = random.duration(in: .milliseconds(500) ... .seconds(3))
        }
        drawNetwork(kinds, &settings)
        if random.chance(permille: 500) { shrinkLimits(&settings.replication) }
        // Where an answer takes longer than is waited for it, nothing ever comes about.
        let isFast = settings.latency.upperBound < .milliseconds(5) && settings.syncTime.upperBound < .milliseconds(6)
        if isFast, random.chance(permille: 500) { shortenPatience(&settings.replication) }
        settings.isFoundedFromList = kinds.contains(.founding) && members > 1
        settings.hasScripts = kinds.contains(.script)
        settings.hasCollections = kinds.contains(.collection)
        settings.hasRelocations = kinds.contains(.relocation)
        settings.hasColdEntries = kinds.contains(.cold)
        settings.hasChannels = kinds.contains(.pubsub)
        settings.hasTracking = kinds.contains(.tracking)
        settings.hasCrossSlot = kinds.contains(.across)
        settings.layout = Self.layouts.first { kinds.contains($0.kind) }?.layout ?? .auto
        settings.replication.mergeAfter = .milliseconds([0, 200, 2_000][Int(request.seed % 3)])
        settings.hasFollower = kinds.contains(.feed)
        settings.watchesHealth = kinds.contains(.degrade)
        settings.hasFlushes = kinds.contains(.flush)
        settings.serving.flushedKeysPerWriteMax = request.seed % 2 == 0 ? 1 : 4
        settings.serving.garbagePagesMax = 2
        settings.serving.feedLease = .seconds(10)
        if request.seed % 5 == 0 { (settings.serving.feedBytesMax, settings.serving.feedBurstBytesMax) = (20_000, 20_000) }
        // Beyond that, only the follower's bookmark keeps entries.
        if request.seed % 5 == 2 { settings.serving.feedBytesMax = 20_000 }
        // The workloads' values are short.
        if request.seed % 4 < 2 { settings.serving.patchBytesMin = 1 }
        settings.serving.walkEntriesMax = request.seed % 2 == 0 ? 3 : 100
        settings.hasSettings = kinds.contains(.settings) || kinds.contains(.cache) || kinds.contains(.convert)
        if kinds.contains(.cache) { settings.cachePolicy = EvictionPolicy(rawValue: UInt8(1 + request.seed % 7)) }
        if kinds.contains(.clock) { settings.skewMax = .seconds(5) }
        settings.replication.antiEntropyInterval = .seconds(1)
        settings.replication.scrubInterval = random.duration(in: .seconds(1) ... .seconds(10))
        drawVigilance(&settings.replication)
        if kinds.contains(.lease) { drawLeases(&settings.replication) }
        if kinds.contains(.long) { drawSlices(&settings) }
        if kinds.contains(.async) { prepareAsyncDatabase(&settings) }
        if settings.layout == .single { settings.slots = settings.hasScripts ? min(settings.slots, 2) : 1 }
        if kinds.contains(.aged) { drawAge(&settings) }
        // With so few changes in a log entry, the effects on lists are staged.
        if kinds.contains(.across), request.seed % 2 == 0 { settings.serving.stagedChangesMax = 3 }
        if kinds.contains(.across), request.seed % 3 == 0 { settings.serving.voteChangesMax = 2 }
        return settings
    }

    /// Close enough to the limits that epochs are renewed, or tickets wrap, in the midst of the faults.
    private func drawAge(_ settings: inout WorldSettings) {
        var random: Random = Random(seed: request.seed, purpose: 90)
        // This leaves room for some twenty forced reconfigurations.
        settings.replication.firstEpoch = EpochBudget.lastEpoch - 1 << 21
        settings.firstSequence = EpochBudget.writesMax - UInt64.random(in: 1...200, using: &random)
        settings.firstTicket =
            EpochBudget.ticketsMax * (random.chance(permille: 200) ? 2 : 1) - UInt64.random(in: 2...50, using: &random)
    }

    /// From scripts of some milliseconds to those that outlast a request's timeout and make others hear `BUSY`.
    private func drawSlices(_ settings: inout WorldSettings) {
        var random: Random = Random(seed: request.seed, purpose: 40)
        settings.hasLongCommands = true
        settings.serving.slice = .passes(Int.random(in: 1...8, using: &random))
        settings.serving.slicePause = .milliseconds([1, 5, 20, 100][Int.random(in: 0..<4, using: &random)])
        settings.serving.stagedChangesMax = Int.random(in: 2...5, using: &random)
        settings.serving.busyAfter = .seconds(1)
    }

    /// Where the other clients use database 1, database 0 is the async one, and they have no key in it.
    private func prepareAsyncDatabase(_ settings: inout WorldSettings) {
        settings.serving.alwaysAsync = settings.hasScripts ? .zero : AsyncWorkload.oneSlotDatabase
        // Cross-slot clients have their keys in database 0, and count on every acknowledged write.
        if settings.hasScripts { (settings.slots, settings.hasCrossSlot) = (1, false) }
    }

    /// Mostly longer than a failover waits, or no vote would ever meet a lease.
    private mutating func drawLeases(_ settings: inout ReplicatorSettings) {
        settings.alwaysUsesLeases = true
        if random.chance(permille: 700) { settings.leaseTime = random.duration(in: .seconds(1) ... .seconds(3)) }
    }

    /// In half of the worlds what has rotted goes unnoticed for a while, as in a real ring.
    private func drawVigilance(_ settings: inout ReplicatorSettings) {
        var random = Random(seed: request.seed, purpose: 4)
        guard random.chance(permille: 500) else { return }
        settings.antiEntropyInterval = random.duration(in: .seconds(5) ... .seconds(20))
        settings.scrubInterval = random.duration(in: .seconds(10) ... .seconds(40))
    }

    /// A node that is alone with a slot, and cut off after a start, has nobody to ask. Else the ring's time is off by the way of
    /// an answer at most, until there is one.
    private func prepareMissetClock(_ settings: inout WorldSettings) {
        settings.missetsClock = true
        settings.replicas = max(2, settings.replicas)
        settings.skewMax += .seconds(12)
    }

    private mutating func drawNetwork(_ kinds: [FaultKind], _ settings: inout WorldSettings) {
        let slowest = [1, 4, 20][Int.random(in: 0..<3, using: &random)]
        settings.latency = .microseconds(30) ... .milliseconds(slowest)
        settings.syncTime = .microseconds(50) ... .milliseconds([1, 5, 30][Int.random(in: 0..<3, using: &random)])
        settings.turnDelay = .zero ... .microseconds([0, 200, 5_000][Int.random(in: 0..<3, using: &random)])
        if kinds.contains(.loss) {
            settings.packetLossPermille = Int.random(in: 1...200, using: &random)
            settings.packetTwicePermille = Int.random(in: 0...100, using: &random)
        }
    }

    /// Copies instead of logs, everything in many pieces, one at a time.
    private mutating func shrinkLimits(_ settings: inout ReplicatorSettings) {
        if random.chance(permille: 500) { settings.backlogBytesMax = Int.random(in: 0...2_000, using: &random) }
        if random.chance(permille: 500) {
            settings.chunkBytesMax = 1
            settings.supplyBytesPerTurnMax = 1
            settings.transferRate = 5_000
        }
        if random.chance(permille: 500) { settings.appendBytesMax = 1 }
        if random.chance(permille: 300) { settings.pullsMax = 1 }
        if random.chance(permille: 300) {
            settings.closingMax = 1
            settings.changeRate = 200
        }
        if random.chance(permille: 300) {
            settings.proposalsMax = 1
            settings.startsPerTurnMax = 1
        }
    }

    private mutating func shortenPatience(_ settings: inout ReplicatorSettings) {
        if random.chance(permille: 300) { settings.failoverAfter = .milliseconds(300) }
        if random.chance(permille: 300) { settings.sealedPatience = .milliseconds(5) }
        // Proposers that get in each other's way.
        if random.chance(permille: 300) { settings.failoverRankDelay = .milliseconds(5) }
        if random.chance(permille: 300) { settings.proposalTimeout = .milliseconds(50) }
        if random.chance(permille: 200) { settings.pullTimeout = .milliseconds(60) }
        if random.chance(permille: 200) { settings.closingTimeout = .milliseconds(50) }
    }
}
