import TorcBase
import TorcModel
import TorcWire

/// A member's attempts to have the successor of its shard's configuration decided: the proposer of Paxos.
///
/// Invariants:
/// - there is one attempt at a time, each under a higher ballot than this member has used, promised or been refused for;
/// - no value is proposed before this member's own promise counts, which it does when it is on disk. So whatever crashes, no two
///   values are ever proposed under one ballot;
/// - after each failure the next attempt waits longer, for a random time: two proposers do not duel for ever.
///
/// It knows nothing of the shard's log and of connections: `Paxos` tells it what was heard, and does what follows.
struct Proposer {
    /// The present attempt; nil: there is none.
    private(set) var proposal: Proposal?
    /// Attempts that came to nothing in this epoch, or the round of a higher ballot that was heard of.
    private(set) var failures = 0
    /// No attempt begins before.
    private(set) var nextAt = Instant.zero

    var isUnused: Bool { proposal == nil && failures == 0 && nextAt == .zero }

    // MARK: Beginning

    /// Begins to ask for promises.
    /// - Parameters:
    ///   - members: who shall follow if no accepted value binds.
    ///   - lost: whom an operator has given up.
    ///   - promised: the highest ballot that this member has promised.
    mutating func begin(
        _ members: [Member], after configuration: Configuration, lost: [Member], quorum: Quorum, by me: Member,
        above promised: Ballot?, now: Instant
    ) -> Ballot {
        let ballot = Ballot(round: max(promised?.round ?? 0, UInt32(failures)) + 1, proposer: me)
        proposal = Proposal(
            ballot: ballot, members: members, lost: lost, quorum: quorum, since: now,
            phase: .preparing(Promises(of: configuration.members)))
        return ballot
    }

    /// Begins to ask for acceptances at once: the lowest ballot of all belongs to the epoch's leader, so no value can have been
    /// accepted under a lower one.
    mutating func begin(_ value: Configuration, quorum: Quorum, byPrimary me: Member, now: Instant) -> Ballot {
        let ballot = Ballot(round: 0, proposer: me)
        proposal = Proposal(
            ballot: ballot, members: value.members, quorum: quorum, since: now, phase: .accepting(value: value, by: []))
        return ballot
    }

    // MARK: Answers

    /// - Returns: all promises, once they are enough to choose a value.
    mutating func onPromise(_ promise: Promise, from member: Member) -> Promises? {
        guard let proposal, proposal.ballot == promise.ballot, case .preparing(var promises) = proposal.phase else { return nil }
        promises.add(promise, of: member)
        self.proposal?.phase = .preparing(promises)
        let givers = promises.givers
        return givers.contains(proposal.ballot.proposer) && proposal.quorum.isReached(by: givers) ? promises : nil
    }

    /// All members are asked to accept `value` now.
    mutating func propose(_ value: Configuration) { proposal?.phase = .accepting(value: value, by: []) }

    /// - Returns: the attempt that `member` has accepted, for the first time; nil: it speaks of another one, or again.
    mutating func onAccepted(_ accepted: Accepted, from member: Member) -> Proposal? {
        guard let proposal, proposal.ballot == accepted.ballot, case .accepting(let value, let acceptors) = proposal.phase,
            !acceptors.contains(member)
        else { return nil }
        self.proposal?.phase = .accepting(value: value, by: acceptors + [member])
        return self.proposal
    }

    /// - Returns: whether it refuses the present attempt.
    mutating func onRejection(_ rejection: Rejection) -> Bool {
        guard proposal?.ballot == rejection.ballot else { return false }
        failures = max(failures, Int(min(rejection.promised.round, Ballot.roundMax)))
        return true
    }

    // MARK: Ending and waiting

    mutating func end() { proposal = nil }

    /// The present attempt came to nothing.
    mutating func fail(now: Instant, _ settings: ReplicatorSettings, using random: inout Random) {
        end()
        failures += 1
        nextAt = now + Self.pause(round: failures, settings, using: &random)
    }

    /// Somebody else has been promised `ballot`, and gets time for it.
    mutating func giveWay(to ballot: Ballot, now: Instant, _ settings: ReplicatorSettings, using random: inout Random) {
        nextAt = max(nextAt, now + Self.pause(round: Int(clamping: ballot.round), settings, using: &random))
    }

    /// Whether the present attempt takes too long. Where many are under way they take longer.
    func isOverdue(now: Instant, _ settings: ReplicatorSettings) -> Bool {
        proposal.map { now.since($0.since) > settings.proposalTimeout * Self.backoff($0.ballot.round) } ?? false
    }

    private static func pause(round: Int, _ settings: ReplicatorSettings, using random: inout Random) -> Duration {
        let patience = Int64(settings.sealedPatience.wholeMicroseconds) * Int64(backoff(round))
        return .microseconds(patience + Int64.random(in: 0...patience, using: &random))
    }

    private static func backoff(_ round: some BinaryInteger) -> Int { min(max(Int(clamping: round), 1), 8) }
}
