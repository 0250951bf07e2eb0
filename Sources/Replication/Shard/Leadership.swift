import TorcBase
import TorcConsensus
import TorcModel
import TorcWire

/// What the leader of a shard keeps while it leads.
package final class Leadership {
    ///     opening ──▶ open ──▶ closing ──▶ (a new epoch)
    ///                   ▲─────────┘ the change timed out
    package enum Phase: Equatable, Sendable {
        /// Until a majority of the epoch's members is complete nothing is served.
        case opening
        case open
        /// A change of members or leader is planned. New writes wait while pending ones finish.
        case closing(next: [Member], since: Instant)
    }

    package internal(set) var phase = Phase.opening {
        didSet { replica.phaseChanged(from: oldValue, to: phase) }
    }
    /// The streams to the other members, in their order, then to learners.
    package internal(set) var flows: [Flow]
    package var waiting = WaitingWrites()
    /// The last version that every member was known to have durably.
    var stable = Version.zero
    package var earlyWindow: EarlyWindow = EarlyWindow()
    /// The leader's digest when it opened, before any write of its epoch. Other copies at that position must match it.
    var opened: Vouch?
    /// Whether a surplus copy has differed from this one.
    var sawDifferingCopy = false
    /// Whether this copy was found corrupt during this leadership.
    var becameCorrupt = false
    /// Whether the ballot that belongs to the leader of the epoch has been used.
    var hasProposed = false
    /// The leader's digest when all members' digests were found equal. Other copies at that position must match it.
    var proven: Vouch?
    /// How this node got the shard, and since when it has been closed. Cleared when the shard opens.
    var reconfiguration: (kind: ReconfigurationTimes.Kind, since: Instant)?
    /// When the leader first heard that a member is sealed.
    var heardSealed: Instant? { didSet { replica.unsettle() } }
    /// The change of shape for which the shard is closing. A union lists the parts as they were when they closed.
    var reshaping: Reshaping?
    /// True if a retired shard waits for this epoch to end.
    var mustRenew: Bool = false
    var splitWantedSince: Instant?
    var nextPlanAt: Instant = .zero
    let budget: EpochBudget

    /// The owner.
    package unowned let replica: Replica

    init(of replica: Replica, flows: [Flow], ticketCount: UInt64) {
        budget = EpochBudget(ticketCount: ticketCount)
        self.replica = replica
        self.flows = flows
    }

    package var isOpening: Bool { if case .opening = phase { true } else { false } }
    package var isClosing: Bool { if case .closing = phase { true } else { false } }

    /// True while the shard is closing to receive others.
    var isReceiving: Bool { if case .union = reshaping { true } else { false } }

    /// True if no change of the configuration has been planned or heard of.
    var isIdle: Bool {
        reconfiguration == nil && heardSealed == nil && nextPlanAt == .zero && proven == nil && reshaping == nil && !mustRenew
            && splitWantedSince == nil
    }

    /// Whether the member has declared itself complete and unsealed on this connection.
    func isDeclared(_ member: Member) -> Bool { flow(to: member)?.isDeclared ?? false }

    /// Whether something may be committed or answered, now that the leader has more of its log durably.
    func mayCommit(beyond commit: Version) -> Bool {
        // Learners have no vote, so a leader without other members commits alone.
        !flows.contains(where: \.isMember) || waiting.hasOthers || flows.contains { $0.acknowledged > commit }
            || phase != .open
    }

    /// Whether some member still keeps log entries, since it heard of their commit before every member had them.
    var isAnyLeftUnsettled: Bool { flows.contains { $0.stableSent < $0.commitSent } }

    func flow(to member: Member) -> Flow? { flows.first { $0.member == member } }

}
