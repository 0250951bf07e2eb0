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
    /// Who shall be a member if no accepted value binds, the leader first.
    let members: [Member]
    /// The members that are given up, where this is a repair.
    var lost: [Member] = []
    let quorum: Quorum
    let since: Instant
    var phase: Phase

    /// What it has come to; nil: nothing yet.
    var decided: Configuration? {
        guard case .accepting(let value, let acceptors) = phase, quorum.isReached(by: acceptors) else { return nil }
        return value
    }
}
