import TorcMembership
import TorcModel
import TorcWire

/// Carries out what membership decides.
extension RingNode {
    func carryOutEffects() {
        guard let membership else { return }
        while true {
            let effects = membership.drainEffects()
            guard !effects.isEmpty else { return }
            for effect in effects { carryOut(effect, membership) }
        }
    }

    private func carryOut(_ effect: MembershipEffect, _ membership: Membership) {
        switch effect {
        case .send(let bytes, _, let address):
            host.sendPacket(bytes, to: address)
        case .livenessChanged(let node, let liveness):
            host.note(.info("node \(node) is \(liveness.name)"))
        case .recordChanged(let record):
            onRecord(record)
        case .askStreamProbe(let node):
            // Whoever is there says something on every link a few times a second.
            send(.keepAlive, to: node)
        case .pushPull(let node):
            send(.records(membership.exchangeOpening()), to: node)
        case .raiseIncarnation(let incarnation):
            raise(to: incarnation, membership)
        case .selfRefuted:
            host.note(.info("other nodes had lost contact with this node; it has told them that it is up"))
        case .identityConflict(let record):
            onConflict(record)
        case .outdated(let record):
            comeBackAnew(because: "it has been started \(record.incarnation) times, not \(incarnation)")
        case .forgotten:
            guard phase != .left else { return }
            end(failing: "the ring has forgotten this node; start with an empty -data folder to join anew")
        }
    }

    func onRecord(_ record: RingRecord) {
        let known = ring.record(of: record.node)
        guard ring.merge(record) else { return }
        isRingDirty = true
        if !settings.isGateway { hub.broadcast(.records([record])) }
        // Nobody is left to hear anything from.
        if record.status == .gone, isAlone { hasExchanged = true }
        guard record.node != me else { return }
        if record.isReader { ownClock.forget(record.node) }
        if record.status == .gone {
            ownClock.forget(record.node)
            host.forgetLink(to: record.node)
        } else {
            host.keepLink(to: record.node, at: record.address)
        }
        if known?.status != record.status || known?.member != record.member {
            host.note(.info("node \(record.node) at \(record.address) \(Self.news(of: record.status))"))
        }
    }

    private static func news(of status: RingRecord.Status) -> String {
        switch status {
        case .joining: "is joining the ring"
        case .active: "is a member of the ring"
        case .down: "has been down too long; the others hold its slots until it returns"
        case .leaving: "is leaving the ring"
        case .gone: "is no longer a member of the ring"
        }
    }

    private func raise(to wanted: UInt64, _ membership: Membership) {
        guard let ringID, raiseIncarnation(above: wanted - 1, in: ringID) else { return }
        membership.onIncarnationDurable(incarnation, now: now)
    }

    private func onConflict(_ record: RingRecord) {
        let words = "id \(record.node) is in use by another node at \(record.address)"
        if phase == .catchingUp {
            end(failing: "\(words); choose another -id")
        } else {
            host.note(.error("\(words): one of the two must be stopped"))
        }
    }

    var isAlone: Bool { isAlone(among: ring.records) }

    /// Whether nobody else of these has a say.
    func isAlone(among records: [RingRecord]) -> Bool {
        settings.weight > 0 && records.allSatisfy { $0.node == me || $0.status == .gone || $0.isReader }
    }

    // MARK: Decisions about other nodes

    func evictTheLongDead() {
        guard let membership, !settings.isReader, phase.isActive else { return }
        for node in membership.evictionCandidates(now: now, after: settings.evictAfter) {
            host.note(
                .warning(
                    "node \(node) has been dead for \(settings.evictAfter)"
                        + (ring.record(of: node)?.isReader == true ? "" : ": its slots go to others")))
            membership.evict(node, now: now)
        }
    }

    /// Puts the disk of `node` out of the ring for ever.
    package func forget(_ node: NodeID) {
        membership?.forget(node, now: now)
        carryOutEffects()
    }

    /// Whether the targets were computed with the knowledge that `member` takes part, or no longer does.
    func areTargetsCurrent(for member: Member) -> Bool {
        guard let record = ring.record(of: member.node) else { return false }
        guard record.member == member, record.status <= .active else { return true }
        return replicator.targets.members.contains(member) || record.isReader
    }

    // MARK: Exchanges

    func take(_ exchange: RecordExchange, from node: NodeID) {
        guard let membership else { return join(by: exchange, from: node) }
        let answer = membership.onExchange(exchange, from: node, now: now)
        carryOutEffects()
        if membership.hasExchanged { hasExchanged = true }
        if let answer { send(.records(answer), to: node) }
    }
}
