import TorcBase
import TorcModel

/// One attempt to have the successor of a configuration decided.
///
///     preparing ──a quorum has promised──▶ accepting ──a quorum has accepted──▶ decided
struct Proposal {
    enum Phase {
        case preparing(Promises)
        case accepting(value: Configuration, by: [Member])
    }

    let ballot: Ballot
    /// The members to propose, the leader first, unless a value was accepted earlier.
    let members: [Member]
    /// The members that a forced reconfiguration gives up.
    var lost: [Member] = []
    let quorum: Quorum
    let since: Instant
    var phase: Phase

    /// The value, once a quorum has accepted it.
    var decided: Configuration? {
        guard case .accepting(let value, let acceptors) = phase, quorum.isReached(by: acceptors) else { return nil }
        return value
    }
}
