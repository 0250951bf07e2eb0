import TorcMembership
import TorcModel
import TorcStore

/// Fetches what this node lacks of a shard from a node that has it: the log where that reaches back far enough, else the table by copy or
/// comparison (docs/design/sync.md).
///
/// Invariant: a copy counts as whole only once it adds up to its source's digest at the same position.
package final class Copier: ReplicationPart {
    var places: CopyPlaces

    init(_ settings: ReplicatorSettings) {
        places = CopyPlaces(countMax: settings.pullsMax, rate: settings.changeRate, span: settings.learningTime)
    }

    /// The shards whose copies may start now.
    func takeWaiting() -> [ShardID] { places.takeWaiting(now: now) }
    func endTurn() { places.endTurn() }

    func step(_ replica: Replica) {
        guard let pull = replica.pull else { return wantsPull(replica) ? startPull(of: replica) : () }
        watch(replica)
        let patience: Duration = replica.holding == .partial ? supplier.patience(withCopyOf: replica) : .zero
        if now.since(pull.lastHeard) > settings.pullTimeout + patience + replicator.sizeAllowance.span { failPull(of: replica) }
    }
}
