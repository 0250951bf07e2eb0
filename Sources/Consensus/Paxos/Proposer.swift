import TorcBase
import TorcModel
import TorcWire

/// A member's attempts to have the successor of its shard's configuration decided: the proposer of Paxos.
///
/// Invariants:
/// - there is one attempt at a time, each under a higher ballot than this member has used, promised or been refused for;
/// - no value is proposed until this member's own promise is on disk, so no crash leads to two values under one ballot;
/// - each failure is followed by a longer, random backoff, so two proposers do not duel forever.
///
/// `Paxos` connects it to the log and the network.
package struct Proposer {
    /// The current attempt.
    package private(set) var proposal: Proposal?
    /// The number of failed attempts in this epoch, raised to the round of any higher ballot that rejected one.
    private(set) var failures: Int = 0
    /// The earliest time for the next attempt.
    package private(set) var nextAt: Instant = .zero

    package init() {}

    package var isUnused: Bool { proposal == nil && failures == 0 && nextAt == .zero }

    // MARK: Beginning

    /// Starts the prepare phase.
    /// - Parameters:
    ///   - members: the members to propose, unless a value was accepted earlier.
    ///   - lost: the members that the operator has given up.
    ///   - promised: the highest ballot that this member has promised.
    package mutating func begin(
        _ members: [Member], after configuration: Configuration, lost: [Member], quorum: Quorum, by me: Member,
        above promised: Ballot?, now: Instant
    ) -> Ballot {
        let ballot = Ballot(round: max(promised?.round ?? 0, UInt32(failures)) + 1, proposer: me)
        proposal = Proposal(
            ballot: ballot, members: members, lost: lost, quorum: quorum, since: now,
            phase: .preparing(Promises(of: configuration.members)))
        return ballot
    }

    /// Starts with the accept phase. The epoch's leader owns the lowest ballot, so no value can have been accepted under a lower
    /// one.
    package mutating func begin(_ value: Configuration, quorum: Quorum, byLeader me: Member, now: Instant) -> Ballot {
        let ballot = Ballot(round: 0, proposer: me)
        proposal = Proposal(
            ballot: ballot, members: value.members, quorum: quorum, since: now, phase: .accepting(value: value, by: []))
        return ballot
    }

    // MARK: Answers

    /// - Returns: all promises, once they are enough to choose a value.
    package mutating func onPromise(_ promise: Promise, from member: Member) -> Promises? {
        guard let proposal, proposal.ballot == promise.ballot, case .preparing(var promises) = proposal.phase else { return nil }
        promises.add(promise, of: member)
        self.proposal?.phase = .preparing(promises)
        let promisers = promises.promisers
        return promisers.contains(proposal.ballot.proposer) && proposal.quorum.isReached(by: promisers) ? promises : nil
    }

    /// Starts the accept phase.
    package mutating func propose(_ value: Configuration) { proposal?.phase = .accepting(value: value, by: []) }

    /// - Returns: the current attempt; nil if the message is a duplicate or belongs to another attempt.
    package mutating func onAccepted(_ accepted: Accepted, from member: Member) -> Proposal? {
        guard let proposal, proposal.ballot == accepted.ballot, case .accepting(let value, let acceptors) = proposal.phase,
            !acceptors.contains(member)
        else { return nil }
        self.proposal?.phase = .accepting(value: value, by: acceptors + [member])
        return self.proposal
    }

    /// - Returns: true if it rejects the current attempt.
    package mutating func onRejection(_ rejection: Rejection) -> Bool {
        guard proposal?.ballot == rejection.ballot else { return false }
        failures = max(failures, Int(min(rejection.promised.round, Ballot.roundMax)))
        return true
    }

    // MARK: Ending and waiting

    package mutating func end() { proposal = nil }

    /// Ends the current attempt and backs off.
    package mutating func fail(now: Instant, patience: Duration, using random: inout Random) {
        end()
        failures += 1
        nextAt = now + Self.pause(round: failures, patience, using: &random)
    }

    /// Gives the proposer of `ballot` time to finish.
    package mutating func backOff(to ballot: Ballot, now: Instant, patience: Duration, using random: inout Random) {
        nextAt = max(nextAt, now + Self.pause(round: Int(clamping: ballot.round), patience, using: &random))
    }

    /// Whether the current attempt has timed out. The timeout grows with the round, since proposals are slower under load.
    package func isOverdue(now: Instant, timeout: Duration) -> Bool {
        proposal.map { now.since($0.since) > timeout * Self.backoff($0.ballot.round) } ?? false
    }

    private static func pause(round: Int, _ base: Duration, using random: inout Random) -> Duration {
        let patience: Int64 = Int64(base.wholeMicroseconds) * Int64(backoff(round))
        return .microseconds(patience + Int64.random(in: 0...patience, using: &random))
    }

    private static func backoff(_ round: some BinaryInteger) -> Int { min(max(Int(clamping: round), 1), 8) }
}
