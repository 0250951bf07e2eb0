import TorcBase
import TorcModel
import TorcWire

/// The state that a leadership needs only around reconfigurations.
final class SparseLeadershipState: SparseState {
    var reconfiguration: (kind: ReconfigurationTimes.Kind, since: Instant)?
    var heardSealed: Instant?
    var nextPlanAt = Instant.zero
    var proven: Vouch?
    var reshaping: Reshaping?
    var mustRenew: Bool = false
    var splitWantedSince: Instant?

    var isEmpty: Bool {
        reconfiguration == nil && heardSealed == nil && nextPlanAt == .zero && proven == nil && reshaping == nil && !mustRenew
            && splitWantedSince == nil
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

    /// The change of shape for which the shard is closing. A union lists the parts as they were when they closed.
    var reshaping: Reshaping? {
        get { sparse?.reshaping }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.reshaping = newValue } }
    }

    /// True if a retired shard waits for this epoch to end.
    var mustRenew: Bool {
        get { sparse?.mustRenew ?? false }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue) { $0.mustRenew = newValue } }
    }

    var splitWantedSince: Instant? {
        get { sparse?.splitWantedSince }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.splitWantedSince = newValue } }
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
