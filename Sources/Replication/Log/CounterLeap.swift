import TorcModel

/// Lets the simulator start where a ring would be after months of load. Nodes never use it.
package enum CounterLeap {
    /// Moves an idle replica to `position`, as if writes that changed nothing had led there. All replicas must leap together.
    package static func advance(_ slot: Slot, to position: Version, in replicator: Replicator) {
        let replica: Replica = replicator.replica(slot)
        guard replica.holding == .whole else { return }
        replica.log = ShardLog(at: position)
        replica.leadership?.stable = position
        for flow in replica.leadership?.flows ?? [] where flow.isDeclared {
            (flow.sent, flow.acknowledged) = (position, position)
            flow.knows(base: position, isAllForgotten: true)
        }
        replicator.markProgress(of: replica)
        replicator.deferHeld(replica)
    }
}
