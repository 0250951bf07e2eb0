import TorcBase
import TorcModel
import TorcWire

/// Tracks the ring's nodes and their liveness: SWIM (Das, Gupta, Motivala, DSN 2002) with the extensions of Lifeguard (Dadgar,
/// Phillips, Currey, DSN 2018). It does no I/O: time is an argument, and randomness comes from a seed.
///
/// The driver gives it every packet, a tick each 50 to 100 ms, and what the stream connections hear, and
/// after each of these carries out `drainEffects()` in order.
///
/// Where it departs from the papers:
/// - The subject of gossip is the ring record, a CRDT; liveness rides on it and belongs to its incarnation.
/// - Every packet carries its sender's record; so the first packet of a node introduces it.
/// - A packet to a suspect or dead node says so first, and dead nodes are still pinged now and then. So the sides of a healed
///   partition find each other and refute.
/// - A death reported in a full exchange counts only as a suspicion: after a partition, each side wrongly holds the other dead.
/// - Besides the round-robin target, each node probes its two neighbours on a shared circle in every interval. In plain SWIM,
///   the time until a dead node is first probed has a long tail.
/// - An unanswered ping is repeated once before the indirect probes, since a single packet may be lost.
/// - A suspicion starts at the second unanswered ping, not at the end of the probe.
/// - A random few of the nodes that hear of a suspicion probe the suspect at once, which speeds up confirmations.
/// - A node that has heard from a suspect restarts its timer. It also pings the suspect once more before declaring it dead.
/// - After a local pause, all deadlines are postponed by its length.
/// - An incarnation is durable before it is used, so a refutation leaves one disk sync after its cause.
///
/// Invariants: liveness within one incarnation only grows; only the node itself raises its incarnation
/// (but see `forget`); the node's own record is never anything but what it decided itself.
package final class Membership {
    let ring: RingID
    let settings: MembershipSettings
    var random: Random
    /// The time of the latest input.
    var clock: Instant

    var peers: PeerTable
    var rumors = RumorQueue()
    var order = ProbeOrder()
    var health: LocalHealth
    var schedule: Schedule
    var probes: [Probe] = []
    /// The neighbour to probe next, counted from 1; 0 stands for the round-robin target.
    var turn = 0
    var indirectPings: [IndirectPing] = []
    var lastSequence: UInt32
    var identity: OwnIdentity
    var effects: [MembershipEffect] = []
    package internal(set) var counters = MembershipCounters()
    /// True once an exchange with another node has completed.
    package internal(set) var hasExchanged = false

    /// - Parameters:
    ///   - record: of this node, with an incarnation that is durable and was never used before.
    ///   - seed: different for each node and start.
    package init(
        record: RingRecord, ring: RingID, settings: MembershipSettings = MembershipSettings(),
        seed: UInt64, now: Instant
    ) {
        self.ring = ring
        self.settings = settings
        var random = Random(seed: seed)
        clock = now
        peers = PeerTable(own: record)
        health = LocalHealth(factorMax: settings.healthFactorMax)
        // Jitter keeps nodes that start together out of lockstep.
        schedule = Schedule(
            probe: now + settings.probeInterval.jitter(using: &random),
            gossip: now,
            redial: now + settings.redialInterval.jitter(using: &random),
            exchange: now + settings.exchangeInterval.jitter(using: &random))
        lastSequence = UInt32.random(in: 0 ... .max, using: &random)
        self.random = random
        identity = OwnIdentity(wanted: record)
        rumors.add(PeerTable.ownNumber)
    }

    /// Returns the effects since the last call.
    package func drainEffects() -> [MembershipEffect] {
        effects.isEmpty ? [] : exchange(&effects, with: [])
    }

    // MARK: Inputs

    /// True if no rumor has to be spread, and no node is in doubt.
    package var isIdle: Bool {
        (rumors.isEmpty || peers.inRingCount == 1) && peers.suspects.isEmpty && indirectPings.isEmpty
            && probes.allSatisfy { $0.stage == .pinged }
    }

    /// Runs the timers. Call it at least every 100 ms, unless `isIdle`.
    /// - Parameter isIdle: the driver hears every peer on its link, and will report one that falls silent. So few probes are needed.
    package func onTick(now: Instant, isIdle: Bool = false) {
        advance(to: now)
        continueProbes()
        if isIdle { startIdleProbe() } else { startProbes() }
        expireIndirectPings()
        expireSuspicions()
        gossipIfDue()
        redialIfDue()
        exchangeIfDue()
    }

    /// Any message on the link to `node` proves that it is alive. Unknown nodes are ignored.
    package func onContact(_ node: NodeID, now: Instant) {
        advance(to: now)
        guard let number = peers.number(of: node), number != PeerTable.ownNumber else { return }
        noteAnswer(of: number)
    }

    /// The stream connection to `node` broke or fell silent: it is probed before all others.
    package func onDisconnect(_ node: NodeID, now: Instant) {
        advance(to: now)
        guard let number = peers.number(of: node), number != PeerTable.ownNumber else { return }
        order.prioritize(number)
    }

    /// Merges records that the ring already knows, such as those from this node's disk. Their nodes start as alive.
    package func merge(_ records: [RingRecord], now: Instant) {
        merge(records.map { Rumor(record: $0, liveness: .alive) }, from: nil, now: now)
    }

    /// Merges the rumors that `peer` sent in a full exchange or at a join.
    package func merge(_ rumors: [Rumor], from peer: NodeID?, now: Instant) {
        advance(to: now)
        let known = peers.count
        for rumor in rumors { apply(downgradingDeath(rumor, from: peer)) }
        let newNodes = known..<peers.count
        // A node that learns most of the ring at once has just joined, so few others need these rumors. It still sends them a
        // few times: when many nodes join together, the late ones would otherwise stay unknown for too long.
        if newNodes.count * 2 > peers.count {
            let times = peer == nil ? 0 : settings.joinRetransmits
            self.rumors.capTransmits(newNodes, toBeSent: times, limit: transmitsMax)
        }
    }

    /// Turns a death that is new to this node into a suspicion, with `peer` as the accuser.
    private func downgradingDeath(_ rumor: Rumor, from peer: NodeID?) -> Rumor {
        guard rumor.liveness == .dead, let peer, let number = peers.number(of: rumor.node) else {
            return rumor
        }
        guard number == PeerTable.ownNumber || peers[number].liveness != .dead else { return rumor }
        return Rumor(record: rumor.record, liveness: .suspect, accuser: peer)
    }

    // MARK: Time

    /// Advances the clock. After a local pause, postpones every deadline, since the answers may be waiting in the socket.
    func advance(to now: Instant) {
        let gap = now.since(clock)
        clock = max(clock, now)
        guard gap >= settings.pauseMin else { return }
        counters.pauses += 1
        health.worsen()
        schedule.shift(by: gap)
        for index in probes.indices { probes[index].shift(by: gap) }
        for index in indirectPings.indices {
            indirectPings[index].nackAt = indirectPings[index].nackAt.map { $0 + gap }
            indirectPings[index].expireAt = indirectPings[index].expireAt + gap
        }
        peers.shift(by: gap)
    }
}

extension Duration {
    /// A random duration between zero and this one.
    func jitter(using random: inout Random) -> Duration {
        .microseconds(Int64(UInt64.random(in: 0...wholeMicroseconds, using: &random)))
    }
}
