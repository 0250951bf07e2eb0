import TorcModel
import TorcRequests

/// A node that is cut off answers at once, so that its clients have time to try another node.
extension Coordinator {
    /// Why a request cannot be served, or nil if it is worth trying.
    func cutOffReason(for slot: Slot, needsMajority: Bool) -> String? {
        if isolation?.claim != nil { return isolation?.reason }
        guard let isolation, needsMajority, replicator.configuration(of: slot).map(isolation.leavesMajority) != true
        else { return nil }
        guard let absence = replicator.reporter.absence(in: replicator.shard(of: slot)) else { return isolation.reason }
        return "\(Outcome.cutOff): no majority of slot \(slot) is in its reach: \(absence)"
    }

    /// Ends the requests of clients that wait for a majority which is out of reach.
    package func giveUpUnreachable() {
        let numbers = inFlight.numbers { $0.onEnd == nil && cutOffReason(for: $0.slot, needsMajority: $0.isInOrder) != nil }
        for number in numbers { giveUp(number) }
    }
}
