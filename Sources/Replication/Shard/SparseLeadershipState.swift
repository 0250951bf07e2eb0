import TorcBase
import TorcWire

/// What a leadership keeps while its shard, or a copy of it, comes or goes.
final class SparseLeadershipState: SparseState {
    var handOver: (kind: HandOverTimes.Kind, since: Instant)?
    var heardSealed: Instant?
    var nextPlanAt = Instant.zero
    var proven: Vouch?

    var isEmpty: Bool {
        handOver == nil && heardSealed == nil && nextPlanAt == .zero && proven == nil
    }
}

extension Leadership {

    /// Until it opens: how the shard came here, and since when nobody could use it, as far as this node knows.
    var handOver: (kind: HandOverTimes.Kind, since: Instant)? {
        get { sparse?.handOver }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.handOver = newValue } }
    }

    /// Since when another node is known to try for a new epoch.
    var heardSealed: Instant? {
        get { sparse?.heardSealed }
        set {
            SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.heardSealed = newValue }
            replica.unsettle()
        }
    }

    var nextPlanAt: Instant {
        get { sparse?.nextPlanAt ?? .zero }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != .zero) { $0.nextPlanAt = newValue } }
    }

    /// What the leader's own copy added up to when the digests of the members were seen to be equal: other copies that
    /// stand there must add up to the same.
    var proven: Vouch? {
        get { sparse?.proven }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.proven = newValue } }
    }
}
