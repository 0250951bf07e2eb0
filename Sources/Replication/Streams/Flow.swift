import TorcModel
import TorcWire

/// The stream of a shard from its leader to one member or learner.
package final class Flow {
    // What each write looks at comes first: it lies in as few lines of the processor's cache as may be.
    /// The node of that member, whoever answers there at present.
    package let peer: PeerConnection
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
    package let isMember: Bool
    /// Whether it is to stay a learner.
    package let isReader: Bool
    /// Under which ballot of this leader it has accepted the next configuration, as it said on this connection.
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

    /// Who is complete knows without a word of the leader that all up to the base is committed.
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
