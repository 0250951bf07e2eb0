import TorcBase
import TorcInterface
import TorcModel
import TorcRequests

/// Ends requests, and says why when one could not be served in time.
extension Coordinator {
    /// True if the majority is lost for good, and news of a later configuration has had time to arrive.
    func isHopeless(_ request: RequestInFlight) -> Bool {
        let timeout = replicator.settings.requestTimeout
        guard request.consistency != .one, replicator.now + timeout >= request.deadline + timeout / 4 else { return false }
        return replicator.configuration(of: request.slot).map(replicator.forced.hasLostMajority) ?? false
    }

    /// A paused leader keeps its links, so requests are still sent to it. The slots of those requests should fail over first.
    func awaitSilentLeaders(dueBy time: Instant) {
        let numbers: [UInt64] = inFlight.numbers(dueBy: time) { request in
            guard let primary = replicator.replica(request.slot).primary else { return false }
            return request.target == primary.node && !replicator.isAlive(primary)
        }
        for number in numbers {
            if let slot = inFlight[number]?.slot { replicator.failover.awaitLeader(of: replicator.shard(of: slot)) }
        }
    }

    func giveUp(_ number: UInt64) {
        guard let request = remove(number) else { return }
        let seconds = Double(replicator.settings.requestTimeout.wholeMicroseconds) / 1e6
        let who = request.consistency == .all && request.isWrite ? "not every member" : "no majority"
        var reason = "\(who) of slot \(request.slot) answered in \(seconds) s"
        if request.target == replicator.me.node, case let replica = replicator.replica(request.slot), replica.memberCount == 1,
            replica.log.durable < replica.log.position
        {
            reason = "the disk of \(replicator.me.node) did not sync in \(seconds) s"
        }
        if let silence = replicator.reporter.silentLeaderReason(in: replicator.shard(of: request.slot)) {
            reason = "\(silence) in \(seconds) s"
        }
        if let absence = replicator.reporter.absence(in: replicator.shard(of: request.slot)) {
            reason = isHopeless(request) ? absence : "\(reason): \(absence)"
        }
        if let cutOff = cutOffReason(for: request.slot, needsMajority: request.isInOrder) { reason = cutOff }
        if request.consistency == .one, let lag = replicator.readReplicas.lagReason(in: replicator.shard(of: request.slot)) {
            reason += "; \(lag)"
        }
        let mayBeDone = request.isWrite && request.firstEpoch != nil
        complete(request, with: mayBeDone ? .unknown(reason) : .unavailable(reason), servedBy: replicator.me.node)
    }

    /// Answers the client, unless its procedure needs other slots or further requests.
    /// - Parameter positions: the log position of each slot of a cross-slot transaction.
    func conclude(
        _ token: UInt64, _ operation: Operation, in slot: Slot, _ consistency: Consistency, with outcome: Outcome,
        servedBy node: NodeID, as name: ClientRequest? = nil, positions: [Slot: Version] = [:]
    ) {
        guard case .procedure(let procedure) = operation else { return replies.complete(token, with: outcome, servedBy: node) }
        if case .refused(.otherSlot) = outcome, crossSlot.escalate(procedure, in: slot, consistency, token: token, as: name) {
            return
        }
        continuations.onOutcome(outcome, of: procedure, in: slot, consistency, token: token, servedBy: node, positions: positions)
    }

    func complete(_ request: RequestInFlight, with outcome: Outcome, servedBy node: NodeID) {
        if let onEnd = request.onEnd { return onEnd(outcome) }
        let name: ClientRequest? =
            request.request.isNamed ? ClientRequest(id: request.request, isRetry: request.openSends > 1) : nil
        if case .refused(.otherSlot) = outcome, case .batch = request.operation, spansSlots(request.operation, in: request.slot) {
            return crossSlot.begin(request.operation, in: request.slot, request.consistency, token: request.token, as: name)
        }
        guard request.isProcedure else { return replies.complete(request.token, with: outcome, servedBy: node) }
        conclude(request.token, request.operation, in: request.slot, request.consistency, with: outcome, servedBy: node, as: name)
    }
}
