import TorcBase
import TorcModel
import TorcWire

/// Applies rumors: records merge as a CRDT, and liveness follows SWIM's rules.
extension Membership {
    /// Applies one rumor from any source.
    func apply(_ rumor: Rumor) {
        guard let number = peers.number(of: rumor.node) else { return adopt(rumor) }
        guard number != PeerTable.ownNumber else { return applyToSelf(rumor) }
        let known = peers[number].record
        if rumor.record.supersedes(known) {
            replaceRecord(of: number, by: rumor)
        } else if rumor.record.incarnation == known.incarnation, rumor.record.member == known.member {
            applyLiveness(of: number, from: rumor)
        }
    }

    /// Queues the state of node `number` for gossip.
    func spread(_ number: Int) { rumors.add(number) }

    /// What this node would tell others of node `number`.
    func rumor(of number: Int) -> Rumor {
        let peer = peers[number]
        return Rumor(
            record: peer.record, liveness: peer.liveness,
            accuser: peer.suspicion.flatMap { accuserToName(of: $0) })
    }

    /// An accuser names itself. Other nodes name a random accuser, so that all accusers become known.
    private func accuserToName(of suspicion: Suspicion) -> NodeID? {
        let own = peers.own.node
        return suspicion.accusers.contains(own) ? own : suspicion.accusers.randomElement(using: &random)
    }

    private func adopt(_ rumor: Rumor) {
        let number = peers.append(rumor.record)
        order.insert(number, random: &random)
        effects.append(.recordChanged(rumor.record))
        spread(number)
        applyLiveness(of: number, from: rumor)
        exchangeSoon()
    }

    private func replaceRecord(of number: Int, by rumor: Rumor) {
        let known = peers[number].record
        let isNewIncarnation =
            rumor.record.incarnation > known.incarnation || rumor.record.member != known.member
        peers.replaceRecord(of: number, by: rumor.record)
        effects.append(.recordChanged(rumor.record))
        spread(number)
        if isNewIncarnation, peers[number].isInRing, peers[number].liveness != .alive { revive(number) }
        applyLiveness(of: number, from: rumor)
    }

    /// Liveness within one incarnation: it only grows.
    private func applyLiveness(of number: Int, from rumor: Rumor) {
        guard peers[number].isInRing else { return declareDead(number) }
        switch (peers[number].liveness, rumor.liveness) {
        case (_, .alive), (.dead, _): break
        case (.alive, .suspect), (.suspect, .suspect):
            if let accuser = rumor.accuser { applyAccusation(of: number, by: accuser) }
        case (.alive, .dead), (.suspect, .dead): declareDead(number)
        }
    }

    private func applyAccusation(of number: Int, by accuser: NodeID) {
        // This node's own accusation has come back, and adds nothing.
        guard accuser != peers.own.node else { return }
        let isNews = peers[number].liveness == .alive
        suspect(number, accuser: accuser, since: clock, firstSequence: lastSequence &+ 1)
        if isNews, Int.random(in: 0..<peers.inRingCount, using: &random) < settings.suspicionCheckers {
            order.prioritize(number)
        }
    }

    /// - Parameters:
    ///   - start: since when the suspect is known to be silent.
    ///   - firstSequence: of the first ping whose answer would show that it is not.
    func suspect(_ number: Int, accuser: NodeID, since start: Instant, firstSequence: UInt32) {
        switch peers[number].liveness {
        case .alive:
            counters.suspicions += 1
            let suspicion = Suspicion(start: start, accuser: accuser, firstSequence: firstSequence)
            peers.setLiveness(of: number, to: .suspect, suspicion: suspicion)
            effects.append(.livenessChanged(peers[number].record.node, .suspect))
            spread(number)
        case .suspect:
            let isNew = peers.confirmSuspicion(
                of: number, by: accuser, countingUpTo: settings.suspicionConfirmations)
            if isNew { spread(number) }
        case .dead: break
        }
    }

    private func declareDead(_ number: Int) {
        guard peers[number].liveness != .dead else { return }
        counters.deaths += 1
        peers.setLiveness(of: number, to: .dead, deadSince: clock)
        effects.append(.livenessChanged(peers[number].record.node, .dead))
        spread(number)
    }

    private func revive(_ number: Int) {
        // A node that returns may mean that a partition has healed.
        if peers[number].liveness == .dead { exchangeSoon() }
        peers.setLiveness(of: number, to: .alive)
        effects.append(.livenessChanged(peers[number].record.node, .alive))
    }

    func expireSuspicions() {
        // Every other live node could confirm a suspicion.
        let confirmers = peers.aliveCount - 1
        for number in peers.suspects {
            guard let suspicion = peers[number].suspicion else { continue }
            let timeout = suspicion.timeout(
                settings: settings, nodes: peers.inRingCount, confirmers: confirmers)
            expireIfDue(number, suspicion, deadline: suspicion.start + timeout)
        }
    }

    private func expireIfDue(_ number: Int, _ suspicion: Suspicion, deadline: Instant) {
        // The final ping leaves two ping timeouts early, so that its ack can arrive before the deadline.
        guard clock + settings.pingTimeout * 2 >= deadline else { return }
        if peers[number].lastAnswer > suspicion.start {
            peers.restartSuspicion(of: number, at: peers[number].lastAnswer)
        } else if let finalPingAt = suspicion.finalPingAt {
            if clock >= deadline, clock >= finalPingAt + settings.pingTimeout { declareDead(number) }
        } else {
            peers.noteFinalPing(of: number, at: clock)
            send(.ping(sequence: nextSequence()), to: number)
        }
    }
}
