import TorcModel
import TorcWire

/// Leaving by an operator's word, and what others know of it.
///
/// Somebody must stay who takes the slots, also where several nodes are told to leave at once and have not heard of each other. So a
/// node leaves only when another one has said since that it stays (`mayLeave`). Of two that want to leave at the same time the one
/// whose name comes first goes before; the other one has promised to stay, drops what it has heard, and asks anew.
///
/// So the last node never leaves: whoever stays for it would have to ask after that, and it answers no.
extension RingNode {
    func leaveByOrder(_ take: @escaping (PeerAnswer) -> Void) {
        switch phase {
        case .leaving, .left: return take(.done("\(me) leaves already"))
        case .joining, .returning, .stopping, .over:
            return take(.refused("\(me) is about to start or to stop: nothing was done"))
        case .catchingUp, .ready: break
        }
        guard !settings.isReader else {
            leave()
            return take(.done("\(me) is a reader, and leaves at once"))
        }
        guard departureWish == nil else { return take(.refused("\(me) was told so just now: ask again")) }
        let others = otherLiveNodes
        departureWish = .asking
        ask(others.filter(canBeAsked).map { ($0, .mayLeave(me)) }) { [unowned self] answers in
            let isOvertaken = departureWish == .overtaken
            departureWish = nil
            guard !isOvertaken, phase == .catchingUp || phase == .ready else { return leaveByOrder(take) }
            take(leave(countingOn: others, answers))
        }
    }

    private func leave(countingOn others: [NodeID], _ answers: [NodeID: PeerAnswer]) -> PeerAnswer {
        let objections = others.compactMap { objection(of: $0, answers[$0]) }
        guard objections.count < others.count else {
            let reasons = objections.isEmpty ? "" : " (\(objections.joined(separator: "; ")))"
            return .refused("no other node is there that could take its slots\(reasons): nothing was done")
        }
        host.note(.info("an operator has this node leave the ring"))
        leave()
        departure?.isOrdered = true
        // Nobody else is to leave who counts on this one.
        tellAll()
        return .done("\(me) hands its slots over and ends then")
    }

    /// Why a node does not take slots; nil: it does.
    private func objection(of node: NodeID, _ answer: PeerAnswer?) -> String? {
        switch answer {
        case .done: nil
        case .refused(let reason): reason
        // Of an earlier release: it leaves by signals only, and says so.
        default: linkedNodes.contains(node) && !canBeAsked(node) ? nil : silenceReason(of: node)
        }
    }

    /// What this node says to one that wants to leave.
    func mayLeave(_ node: NodeID) -> PeerAnswer {
        switch phase {
        case .catchingUp, .ready:
            if departureWish != nil {
                guard node < me else { return .refused("\(me) is about to leave itself") }
                departureWish = .overtaken
            }
            return .done("\(me) stays")
        case .leaving, .left: return .refused("\(me) leaves itself")
        case .joining, .returning, .stopping, .over: return .refused("\(me) is about to start or to stop")
        }
    }

    func stayByOrder() -> PeerAnswer {
        guard phase == .leaving else { return .refused("\(me) is not about to leave: nothing was done") }
        host.note(.info("an operator has this node stay: it takes its share of the slots again"))
        stay()
        return .done("\(me) stays, and takes its share of the slots again")
    }

    func stay() {
        phase = .catchingUp
        departure = nil
        membership?.update(status: .active, now: now)
        host.nodeStays()
    }

    // MARK: What others know of it

    func keep(_ proof: DepartureProof) -> PeerAnswer {
        guard isLost(proof.member) else { return .refused("\(proof.member.node) has not left") }
        departures.keep(proof)
        return .done("known")
    }

    /// How far `node` has come; nil: the ring has never had it.
    package func departure(of node: NodeID) -> DepartureReport? {
        guard let record = ring.record(of: node) else { return nil }
        let left = replicator.slotConfigurations.count { item in item.configuration.members.contains(record.member) }
        return DepartureReport(
            record: record, liveness: liveness(of: node), slotsLeft: left, proof: departures.proof(of: record.member))
    }
}
