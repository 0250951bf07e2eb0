import TorcBase
import TorcModel

/// One attempt to have the successor of a configuration decided.
///
///     preparing ──a quorum has promised──▶ accepting ──a quorum has accepted──▶ decided
package struct Proposal {
    package enum Phase {
        case preparing(Promises)
        case accepting(value: Configuration, by: [Member])
    }

    package let ballot: Ballot
    /// The members to propose, the leader first, unless a value was accepted earlier.
    package let members: [Member]
    /// The members that a forced reconfiguration gives up.
    package var lost: [Member] = []
    package let quorum: Quorum
    package let since: Instant
    package var phase: Phase

    /// The value, once a quorum has accepted it.
    package var decided: Configuration? {
        guard case .accepting(let value, let acceptors) = phase, quorum.isReached(by: acceptors) else { return nil }
        return value
    }
}
