import TorcBase
import TorcWire

/// The state that a leadership needs only around reconfigurations.
final class SparseLeadershipState: SparseState {
    var reconfiguration: (kind: ReconfigurationTimes.Kind, since: Instant)?
    var heardSealed: Instant?
    var nextPlanAt = Instant.zero
    var proven: Vouch?

    var isEmpty: Bool {
        reconfiguration == nil && heardSealed == nil && nextPlanAt == .zero && proven == nil
    }
}

extension Leadership {

    /// How this node got the shard, and since when it has been closed. Cleared when the shard opens.
    var reconfiguration: (kind: ReconfigurationTimes.Kind, since: Instant)? {
        get { sparse?.reconfiguration }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.reconfiguration = newValue } }
    }

    /// When the leader first heard that a member is sealed.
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

    /// The leader's digest when all members' digests were found equal. Other copies at that position must match it.
    var proven: Vouch? {
        get { sparse?.proven }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.proven = newValue } }
    }
}
