import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Holds the provisional responses of leaders (`ProvisionalResponder`) until their writes are on a majority.
///
/// Invariant: a response is released only in the epoch that gave it, and only if its entry is committed, or is durable at this member of a group of
/// at most three before the member has sealed. Any majority that decides the next epoch then includes this member or the leader, so its base
/// includes the entry.
///
/// Other responses are dropped. The coordinator sends their requests again when it learns of the next epoch.
package final class HeldResponses {
    typealias Item = (responses: ProvisionalResponses, leader: NodeID, since: Instant)

    private var held: [Item] = []
    private let replicator: Replicator
    /// Tells the simulator up to where this node takes a log for committed.
    package var onRelease: ((ShardPosition) -> Void)?

    init(_ replicator: Replicator) { self.replicator = replicator }

    var isEmpty: Bool { held.isEmpty }

    package func hold(_ responses: ProvisionalResponses, from node: NodeID) { held.append((responses, node, replicator.now)) }

    /// Removes and returns the responses that hold now.
    func release() -> [Item] {
        var released: [Item] = []
        held.removeAll { item in
            let through: ShardPosition = item.responses.through
            let replica: Replica = replicator.replica(through.shard)
            guard replica.epoch <= through.epoch || replicator.has(.releaseInLaterEpochs) else { return true }
            guard replica.epoch >= through.epoch, isOnMajority(through.position, replica) else {
                // Its requests have been given up.
                return replicator.now.since(item.since) > replicator.settings.requestTimeout * 4 + replicator.sizeAllowance.span
            }
            onRelease?(through)
            released.append(item)
            return true
        }
        return released
    }

    private func isOnMajority(_ position: Version, _ replica: Replica) -> Bool {
        guard replica.isComplete else { return false }
        if position <= replica.log.commit { return true }
        let own: Version = replicator.has(.releaseBeforeMemberSync) ? replica.log.position : replica.log.durable
        return position <= own && !replica.isSealed && replica.isMember(replicator.me)
            && (replica.memberCount <= 3 || replicator.has(.releaseInLargeGroups))
    }
}
