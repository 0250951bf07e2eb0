import CTorcProcessor
import TorcBase
import TorcModel
import TorcWire

/// What the primary of a slot keeps while it leads.
package final class Leadership {
    ///     opening ──▶ open ──▶ closing ──▶ (a new epoch)
    ///                   ▲─────────┘ the change did not come about
    package enum Phase: Equatable, Sendable {
        /// Until a majority of the epoch's members is complete nothing is served.
        case opening
        case open
        /// A change of members or primary is wanted: new writes wait, those under way finish.
        case closing(next: [Member], since: Instant)
    }

    package internal(set) var phase = Phase.opening {
        didSet { replica.phaseChanged(from: oldValue, to: phase) }
    }
    /// The streams to the other members, in their order, then to learners.
    package internal(set) var flows: [Flow]
    var waiting = WaitingWrites()
    /// The last version that every member was known to have durably.
    var stable = Version.zero
    var sparse: SparseLeadershipState?
    /// Of the latest `SlotLock` that it has entered: no tally counts that while it is pending.
    var lockedAt = Version.zero
    /// Of the latest write that has applied a transaction's intent and removed its lock.
    package internal(set) var unlockedAt: Version = .zero
    var earlyWindow: EarlyWindow = EarlyWindow()
    /// What the primary's own copy added up to when it opened, before any write of its epoch: other copies that stand
    /// there must add up to the same.
    var opened: Vouch?
    /// Whether a copy that was to be given up was found to differ from this one.
    var hasDoubted = false
    /// Whether the copy here was found wrong while it led.
    var becameUnsound = false
    /// Whether the ballot that belongs to the primary of the epoch has been used.
    var hasProposed = false
    let budget: EpochBudget

    /// Keeps this as its leadership.
    unowned let replica: Replica

    init(of replica: Replica, flows: [Flow], ticketCount: UInt64) {
        budget = EpochBudget(ticketCount: ticketCount)
        self.replica = replica
        self.flows = flows
    }

    var isOpening: Bool { if case .opening = phase { true } else { false } }

    /// Whether that member said on this connection that it is complete and unsealed.
    func isDeclared(_ member: Member) -> Bool { flow(to: member)?.isDeclared ?? false }

    /// Whether something may be committed or answered, now that the primary has more of its log durably.
    func mayCommit(beyond commit: Version) -> Bool {
        // Where there are learners only, nobody else has a say.
        !flows.contains(where: \.isMember) || waiting.hasOthers || flows.contains { $0.acknowledged > commit }
            || phase != .open
    }

    /// Whether some member still keeps log entries, since it heard of their commit before every member had them.
    var isAnyLeftUnsettled: Bool { flows.contains { $0.stableSent < $0.commitSent } }

    func flow(to member: Member) -> Flow? { flows.first { $0.member == member } }

    // MARK: Fetching from memory, each step after the one before (`Replicator.forEachAhead`)

    /// - Parameter leadership: where one begins.
    @inline(__always)
    static func prefetch(_ leadership: UnsafeRawPointer) {
        Unmanaged<Leadership>.fromOpaque(leadership)._withUnsafeGuaranteedRef {
            torc_prefetch(ObjectPlaces.place(in: &$0.flows))
            $0.waiting.prefetch()
        }
    }

    @inline(__always)
    static func prefetchFlows(_ leadership: UnsafeRawPointer) {
        Unmanaged<Leadership>.fromOpaque(leadership)._withUnsafeGuaranteedRef {
            $0.flows.withObjectPlaces { places in
                for index in 0..<places.count {
                    if let flow = places[index] { ObjectPlaces.prefetch(flow, lines: 2) }
                }
            }
        }
    }
}

/// The stream of a slot from its primary to one member or learner.
package final class Flow {
    // What each write looks at comes first: it lies in as few lines of the processor's cache as may be.
    /// The node of that member, whoever answers there at present.
    let peer: PeerConnection
    package let member: Member
    /// The last version sent on this connection; nil: nothing can be sent yet.
    package var sent: Version?
    /// What it has durably, as it said on this connection.
    package var acknowledged = Version.zero
    /// What it was last told to be committed.
    var commitSent = Version.zero
    /// What it was last told that everybody has.
    var stableSent = Version.zero
    /// Whether it declared itself complete and unsealed on this connection.
    package var isDeclared = false
    /// Whether it is one of the members; else a learner.
    let isMember: Bool
    /// Whether it is to stay a learner.
    package let isReader: Bool
    /// Under which ballot of this primary it has accepted the next configuration, as it said on this connection.
    var accepted: Ballot?
    /// Whether it has spoken of a later epoch on this connection.
    var isAhead = false
    /// Whether `isDeclared` is known from its acceptance, and its own word is still under way.
    var isAssumed = false
    /// Whether it was ever complete in this epoch: that is durable and outlives connections.
    package var wasComplete = false
    /// Whether a learner was invited on this connection.
    package var isInvited = false

    init(to member: Member, _ peer: PeerConnection, isMember: Bool, isReader: Bool = false) {
        self.member = member
        self.peer = peer
        self.isMember = isMember
        self.isReader = isReader
    }

    /// What a broken connection leaves: nothing said on it counts any more.
    func reset() {
        sent = nil
        acknowledged = .zero
        isDeclared = false
        accepted = nil
        isAhead = false
        isAssumed = false
        isInvited = false
        commitSent = .zero
        stableSent = .zero
    }

    /// Who is complete knows without a word of the primary that all up to the base is committed.
    /// - Parameter isAllForgotten: else it is to hear which log entries nobody needs any more.
    func knows(base: Version, isAllForgotten: Bool) {
        commitSent = base
        stableSent = isAllForgotten ? base : .zero
    }

    /// `append` is sent, and with it all up to `position`.
    func note(_ append: Append, through position: Version) {
        sent = position
        commitSent = append.commit
        stableSent = append.stable
    }
}

/// Where the answer to a request goes. Every write keeps one until it is answered: so it is one word.
package struct Origin: Equatable, Sendable {
    /// The coordinator of this node.
    static let coordinator = Origin(session: 0)

    /// The number of the connection to the node whose coordinator asked.
    let session: UInt64
}

/// A write in the log that has not been answered.
struct WaitingWrite {
    let version: Version
    let timestamp: Timestamp
    let answer: BriefAnswer
    let number: UInt64
    let consistency: Consistency
    /// Whether its coordinator takes a short reply in a `ResponseRun`.
    var isOfCommandView: Bool = false
    let origin: Origin
    let since: Instant
}

extension WaitingWrite {
    /// What it will be answered.
    var outcome: Outcome {
        if answer.isNothing { return .written(version: version, timestamp: timestamp, result: .none) }
        return Outcome(answer.answer, version: version, timestamp: timestamp)
    }
}

/// A request that the primary cannot take up yet.
struct HeldRequest {
    let request: ForwardedRequest
    let origin: Origin
    var since: Instant
}
