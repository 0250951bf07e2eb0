import TorcBase
import TorcModel

/// The failure detector. In each interval every neighbour and one other peer are probed, evenly spread over
/// it.
extension Membership {
    /// The limit on concurrent pings for other nodes.
    private static let indirectPingsMax = 64

    func continueProbes() {
        for probe in probes {
            if clock >= probe.failAt {
                fail(probe)
            } else if probe.stage != .othersAsked, clock >= probe.askOthersAt {
                askOthers(probe)
            } else if probe.stage == .pinged, clock >= probe.pingAgainAt {
                pingAgain(probe)
            }
        }
    }

    /// Leaves the schedule overdue, so that regular probes resume at once.
    func startIdleProbe() {
        guard clock >= schedule.probe + settings.idleProbeInterval else { return }
        schedule.probe = clock
        probeNext()
    }

    func startProbes() {
        let step = health.stretched(settings.probeInterval) / (settings.neighbours + 1)
        for _ in 0...settings.neighbours where clock >= schedule.probe {
            schedule.probe = schedule.probe + step
            probeNext()
        }
        // Missed probes are skipped.
        if clock >= schedule.probe { schedule.probe = clock + step }
    }

    private func probeNext() {
        guard let target = nextTarget() else { return }
        let running = probes.first { $0.target == target }
        let sequence = running?.sequence ?? nextSequence()
        // If this node already suspects the target, only an ack would be news, so a ping is enough.
        if running == nil, !isAccused(target) { startProbe(of: target, sequence) }
        send(.ping(sequence: sequence), to: target)
    }

    private func nextTarget() -> Int? {
        turn = (turn + 1) % (settings.neighbours + 1)
        if let target = order.nextUrgent(isReachable: { peers[$0].isReachable }) { return target }
        if turn > 0 {
            let neighbours = peers.neighbours(turn)
            if neighbours.count == turn { return neighbours[turn - 1] }
        }
        return order.next(random: &random) { peers[$0].isReachable }
    }

    private func isAccused(_ number: Int) -> Bool {
        peers[number].suspicion?.accusers.contains(peers.own.node) ?? false
    }

    private func startProbe(of target: Int, _ sequence: UInt32) {
        counters.probes += 1
        probes.append(
            Probe(
                target: target, sequence: sequence, since: clock, silentSince: clock,
                pingAgainAt: clock + health.stretched(settings.pingTimeout) / 2,
                askOthersAt: clock + health.stretched(settings.pingTimeout),
                failAt: clock + health.stretched(settings.probeTimeout)))
    }

    private func pingAgain(_ probe: Probe) {
        update(probe) {
            $0.stage = .pingedAgain
            $0.silentSince = clock
        }
        send(.ping(sequence: probe.sequence), to: probe.target)
    }

    private func askOthers(_ probe: Probe) {
        let others = randomPeers(settings.indirectProbes) {
            $0 != probe.target && peers[$0].isReachable && peers[$0].liveness == .alive
        }
        update(probe) {
            $0.stage = .othersAsked
            $0.asked = others.count
        }
        let target = peers[probe.target].record.node
        for other in others { send(.pingRequest(sequence: probe.sequence, target: target), to: other) }
        effects.append(.askStreamProbe(target))
    }

    private func update(_ probe: Probe, _ body: (inout Probe) -> Void) {
        guard let index = probes.firstIndex(where: { $0.sequence == probe.sequence }) else { return }
        body(&probes[index])
    }

    private func fail(_ probe: Probe) {
        probes.removeAll { $0.sequence == probe.sequence }
        counters.probesFailed += 1
        // Missing nacks suggest that the fault is local.
        health.worsen(by: probe.asked > 0 ? probe.asked - probe.nacks : 1)
        guard peers[probe.target].isReachable else { return }
        suspect(
            probe.target, accuser: peers.own.node, since: probe.silentSince,
            firstSequence: probe.sequence)
        peers.backdateSuspicion(of: probe.target, to: probe.silentSince)
    }

    /// Records a sign of life from node `number`, and ends its probe.
    func noteAnswer(of number: Int) {
        peers.noteAnswer(of: number, at: clock)
        guard let index = probes.firstIndex(where: { $0.target == number }) else { return }
        probes.remove(at: index)
        health.improve()
    }

    func onAck(sequence: UInt32, of node: NodeID) {
        guard let number = peers.number(of: node) else { return }
        if let probe = probes.first(where: { $0.sequence == sequence && $0.target == number }) {
            counters.probeTimes.note(nanoseconds: clock.since(probe.since).wholeMicroseconds * 1_000)
            noteAnswer(of: number)
        } else if let index = indirectPings.firstIndex(where: { $0.sequence == sequence && $0.target == number }) {
            let ping = indirectPings.remove(at: index)
            send(.ack(sequence: ping.requesterSequence, node: node), to: ping.requester)
        } else if let suspicion = peers[number].suspicion, suspicion.covers(sequence, upTo: lastSequence) {
            noteAnswer(of: number)
        }
    }

    func onNack(sequence: UInt32) {
        guard let index = probes.firstIndex(where: { $0.sequence == sequence }) else { return }
        probes[index].nacks = min(probes[index].nacks + 1, probes[index].asked)
    }

    func onPingRequest(sequence: UInt32, target: NodeID, from requester: Int) {
        guard let number = peers.number(of: target), number != PeerTable.ownNumber else {
            return send(.nack(sequence: sequence), to: requester)
        }
        guard indirectPings.count < Membership.indirectPingsMax else { return }
        let own = nextSequence()
        indirectPings.append(
            IndirectPing(
                sequence: own, target: number, requester: requester, requesterSequence: sequence,
                nackAt: clock + settings.pingTimeout / 2, expireAt: clock + settings.probeTimeout))
        send(.ping(sequence: own), to: number)
    }

    func expireIndirectPings() {
        for index in indirectPings.indices {
            guard let nackAt = indirectPings[index].nackAt, clock >= nackAt else { continue }
            indirectPings[index].nackAt = nil
            send(.nack(sequence: indirectPings[index].requesterSequence), to: indirectPings[index].requester)
        }
        indirectPings.removeAll { clock >= $0.expireAt }
    }

    func redialIfDue() {
        guard clock >= schedule.redial else { return }
        schedule.redial = clock + settings.redialInterval
        let candidates = peers.dead.filter { peers[$0].isInRing }
        guard let number = candidates.randomElement(using: &random) else { return }
        send(.ping(sequence: nextSequence()), to: number)
    }

    func nextSequence() -> UInt32 {
        lastSequence &+= 1
        return lastSequence
    }

    /// Up to `count` distinct random peers that satisfy `isWanted`. Attempts are bounded, so it may miss rare matches.
    func randomPeers(_ count: Int, where isWanted: (Int) -> Bool) -> [Int] {
        guard peers.count > 1 else { return [] }
        var found: [Int] = []
        for _ in 0..<(3 * peers.count) where found.count < count {
            let number = Int.random(in: 1..<peers.count, using: &random)
            if !found.contains(number), isWanted(number) { found.append(number) }
        }
        return found
    }
}
