import TorcBase
import TorcWire

/// What a leadership keeps while its slot, or a copy of it, comes or goes.
final class SparseLeadershipState: SparseState {
    var handOver: (kind: HandOverTimes.Kind, since: Instant)?
    var heardSealed: Instant?
    var nextPlanAt = Instant.zero
    var proven: Vouch?
    var held: [HeldRequest] = []
    var longCommand: LongCommand?
    var reservation: Reservation?

    var isEmpty: Bool {
        handOver == nil && heardSealed == nil && nextPlanAt == .zero && proven == nil && held.isEmpty && longCommand == nil
            && reservation == nil
    }
}

extension Leadership {
    /// Requests that wait for the phase to allow them, in the order they came.
    var held: [HeldRequest] { sparse?.held ?? [] }

    func hold(_ request: HeldRequest) {
        SparseLeadershipState.change(&sparse, isNeeded: true) { $0.held.append(request) }
        replica.unsettle()
    }

    func holdFirst(_ request: HeldRequest) {
        SparseLeadershipState.change(&sparse, isNeeded: true) { $0.held.insert(request, at: 0) }
        replica.unsettle()
    }

    /// Restarts the timeout of those that match.
    func renewHeld(at now: Instant, where matches: (HeldRequest) -> Bool) {
        for (index, item) in held.enumerated() where matches(item) { sparse?.held[index].since = now }
    }

    var longCommand: LongCommand? {
        get { sparse?.longCommand }
        set {
            SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.longCommand = newValue }
            replica.unsettle()
        }
    }

    var reservation: Reservation? {
        get { sparse?.reservation }
        set {
            SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.reservation = newValue }
            replica.unsettle()
        }
    }

    /// True if a long command or a cross-slot transaction has the slot.
    var isOccupied: Bool { sparse.map { $0.longCommand != nil || $0.reservation != nil } ?? false }

    func removeHeld(where isOver: (HeldRequest) -> Bool) {
        guard sparse?.held.isEmpty == false else { return }
        // `isOver` may look at this leadership.
        let kept: [HeldRequest] = held.filter { !isOver($0) }
        SparseLeadershipState.change(&sparse, isNeeded: false) { $0.held = kept }
        replica.unsettle()
    }

    /// Until it opens: how the slot came here, and since when nobody could use it, as far as this node knows.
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

    /// What the primary's own copy added up to when the digests of the members were seen to be equal: other copies that
    /// stand there must add up to the same.
    var proven: Vouch? {
        get { sparse?.proven }
        set { SparseLeadershipState.change(&sparse, isNeeded: newValue != nil) { $0.proven = newValue } }
    }
}
