import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// The reads that have been computed, and wait for a confirmation of the leadership or for a commit.
final class HeldReads: ReplicatorAccess {
    var reads: RoundQueue<WaitingRead> = RoundQueue()
    /// Whether something that a read waits for may have happened.
    var isDue: Bool = false

    let replicator: Replicator
    private let keyspace: Keyspace

    init(_ replicator: Replicator, _ keyspace: Keyspace) { (self.replicator, self.keyspace) = (replicator, keyspace) }

    /// True if further reads have to wait until some results have left.
    var isFull: Bool { reads.bytes >= Limits.heldReadBytesMax }

    func hurry() { isDue = true }

    /// The last pending write that the answer may depend on.
    private func pendingWrite(beneath request: ForwardedRequest, of replica: Replica) -> Version {
        switch request.operation {
        case .query(.entries(let keys)):
            keys.reduce(keyspace.pendingFlush(in: request.slot)) {
                max($0, replica.lastPending(of: $1, in: request.slot)?.version ?? .zero)
            }
        // Its answer names the position.
        case .query(.keys), .query(.entriesSince), .query(.page), .query(.emptySlots), .query(.names): replica.log.position
        // It may have read anything.
        case .procedure, .lock, .crossSlot: replica.log.position
        case .query(.holders), .query(.place), .query(.randomKey), .query(.openCut), .query(.closeCut):
            .zero
        default:
            max(keyspace.pendingFlush(in: request.slot), replica.lastPending(of: request.key, in: request.slot)?.version ?? .zero)
        }
    }

    /// - Parameter outcome: nil if it is to be read from the table once it is confirmed.
    func awaitConfirmation(
        of request: ForwardedRequest, from origin: Origin, _ replica: Replica, outcome: Outcome?
    ) {
        replicator.hurryDelayed(in: replica)
        let after = has(.readUncommitted) ? .zero : pendingWrite(beneath: request, of: replica)
        reads.append(
            WaitingRead(
                request, from: origin, of: replica, after: after, round: confirmations.nextRound, since: now,
                snapshot: outcome))
        confirmations.want(for: replica)
    }
}
