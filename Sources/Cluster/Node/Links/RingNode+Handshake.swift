import TorcModel
import TorcWire

/// Both sides of the handshake. `HandshakeRules` and `DiskGuard` decide who gets a link.
extension RingNode {
    /// How this node introduces itself where it dials.
    /// - Parameter node: who is expected there; nil: whoever answers.
    package func hello(to node: NodeID?) -> Hello {
        Hello(
            isGateway: settings.isGateway, ring: ringID, replicas: UInt8(clamping: replicas),
            record: presentRecord, dialled: node,
            start: NodeStart(life: ownDisk.life, takesPart: membership != nil), settings: sharedSettings?.number ?? 0,
            purpose: node == nil ? purposeOfDialling() : .link, layout: ringID == nil ? settings.layout : .sharded)
    }

    /// What this node answers to an introduction.
    package func judge(_ hello: Hello) -> Welcome {
        guard !settings.isGateway else {
            let isItself: Bool = hello.record.member == settings.member
            return .refused(
                reason: isItself ? KnownRefusal.itself.rawValue : "it is a gateway: -join a node of the ring", isFinal: false)
        }
        guard !hello.isGateway else { return judge(gateway: hello) }
        onClaim(hello, mayFollow: true)
        let welcome = decide(on: hello)
        guard case .refused(let reason, let isFinal, _) = welcome else { return welcome }
        return .refused(reason: reason, isFinal: isFinal, respondent: respondent(to: hello))
    }

    private func judge(gateway hello: Hello) -> Welcome {
        guard let ringID, let membership, phase != .left else { return .refused(reason: "it is in no ring yet", isFinal: false) }
        let rules: HandshakeRules = HandshakeRules(own: membership.ownRecord, ring: ringID, replicas: replicas)
        let others: Int = linkedGateways.count { $0 != hello.record.node }
        if let objection = rules.objection(toGateway: hello, namesake: ring.record(of: hello.record.node), others: others) {
            return .refused(reason: objection.reason, isFinal: objection.isFinal)
        }
        return .accepted(ring: ringID, replicas: UInt8(clamping: replicas), record: membership.ownRecord)
    }

    private func decide(on hello: Hello) -> Welcome {
        guard hello.purpose != .look else { return .refused(reason: "it is here", isFinal: false) }
        if let isolation, isolation.claim != nil { return .refused(reason: isolation.reason, isFinal: false) }
        if let answer = diskGuard.refusal(ofRival: hello) { return answer }
        let welcome = judgeOnly(hello)
        if case .accepted = welcome { diskGuard.onAccepted(hello) }
        return welcome
    }

    private func judgeOnly(_ hello: Hello) -> Welcome {
        guard hello.record.member != settings.member else {
            return .refused(reason: KnownRefusal.itself.rawValue, isFinal: false)
        }
        // One that comes back itself does not take in new ones, but those that come back with it find each other.
        guard let ringID, phase != .left, membership != nil || diskGuard.isOnTrial && hello.ring == ringID else {
            return .refused(reason: "it is in no ring yet", isFinal: false)
        }
        let rules = HandshakeRules(own: presentRecord, ring: ringID, replicas: replicas, settings: sharedSettings?.number ?? 0)
        if let objection = rules.objection(to: hello, known: diskGuard.acquaintance(hello.record.node)) {
            return .refused(reason: objection.reason, isFinal: objection.isFinal)
        }
        return .accepted(
            ring: ringID, replicas: UInt8(clamping: replicas), record: presentRecord)
    }

    /// Why this node does not want a connection that the other side has accepted; nil: it does.
    package func objection(to ring: RingID, of record: RingRecord) -> String? {
        if let own = ringID ?? (linkedNodes.isEmpty ? nil : joiningRing), own != ring {
            return "\(record.node) is of ring \(ring), this node of ring \(own)"
        }
        if isDiscardingFounding { return "this node is still discarding a ring that it had begun to found" }
        if ringID == nil, joiningRing != ring {
            foundingPlan = nil
            // They were those of a ring that did not take this node in after all.
            replicatedUsers.reset(to: nil)
            replicatedSettings.reset(to: nil)
        }
        if membership == nil { joiningRing = ring }
        return nil
    }

    /// The other side will not have this node.
    /// - Parameters:
    ///   - whom: its id or address, for the operator.
    ///   - reason: its words.
    ///   - isFinal: trying again will not help.
    ///   - incarnation: with which this node introduced itself.
    package func onRefusal(
        by whom: String, because reason: String, isFinal: Bool, introducedAs incarnation: UInt64
    ) {
        // Even a final refusal is only a partition then, which ends when that node is upgraded.
        if let other = OtherProtocol(ofRefusal: reason) {
            // Until the trial ends, the ring has no records by which to name a seed.
            guard !diskGuard.isOnTrial else { return }
            let peer: String = ring.records.first { $0.address.description == whom }?.node.text ?? whom
            if let news = protocolRefusals.onRefusal(by: peer, speaking: other, now: now) { host.note(.warning(news)) }
            return
        }
        // It may have joined, or refuted its death, since it introduced itself, and the other side have heard of
        // that first: then it was taken for an older copy of itself, and is judged anew when it dials again.
        guard incarnation == presentRecord.incarnation else { return }
        // Who dials itself has a seed too many, and nothing else.
        guard KnownRefusal(reason) != .itself else { return diskGuard.onSeedAnswered() }
        if diskGuard.onRefusal(KnownRefusal(reason), isFinal: isFinal, by: whom, hasRing: ringID != nil) { return }
        let words: String = "\(whom) refused this node: \(reason)"
        if isFinal, phase == .joining || phase == .returning || phase == .catchingUp {
            end(failing: words)
        } else if words != lastRefusal {
            lastRefusal = words
            host.note(.warning(words))
        }
    }

    private var presentRecord: RingRecord {
        membership?.ownRecord ?? record(status: phase == .returning ? .active : .joining)
    }
}
