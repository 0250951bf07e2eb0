import TorcModel
import TorcRequests
import TorcWire

/// Invariant: a write whose client has given up is not sent or tried again, and is withdrawn from a leader that has it. That
/// client may have written a newer value through another node.
extension Coordinator {
    /// - Parameter ends: for each connection that has ended, the token after its last request.
    package func abandonRequests(before ends: [UInt64]) {
        guard !ends.isEmpty, !replicator.has(.resendAbandonedWrites) else { return }
        for end in ends { abandonedEnds[Lane(ofToken: end)] = end }
        let attempts: Set<RequestID> = bundles.withdrawAbandoned()
        let numbers: [UInt64] = inFlight.numbers { request in
            guard request.onEnd != nil else { return request.isWrite && isAbandoned(request.token) }
            guard case .crossSlot(.bundle(.prepare(let part, _, _))) = request.operation else { return false }
            return attempts.contains(part.attempt)
        }
        withdraw(numbers)
        // A procedure may have popped an element, which has to be given back. So its outcome is still asked for.
        for number in numbers where inFlight[number]?.becomeInquiry() == false { giveUp(number) }
    }

    private func withdraw(_ numbers: [UInt64]) {
        var sent: [NodeID: [UInt64]] = [:]
        for number in numbers {
            if let leader = inFlight[number]?.target, leader != replicator.me.node { sent[leader, default: []].append(number) }
        }
        for (leader, numbers) in sent.sorted(by: { $0.key < $1.key }) {
            sendGathered(to: leader)
            outbox.send(.withdraw(numbers), to: leader)
        }
    }

    func isAbandoned(_ token: UInt64) -> Bool { abandonedEnds[Lane(ofToken: token)].map { token < $0 } ?? false }
}

extension Outcome {
    static let abandoned: Outcome = .unavailable("its client has given up")
}
