import TorcModel
import TorcWire

/// The stream of a shard from its leader to one member or learner.
package final class Flow {
    // The fields that every write reads come first, so that they share cache lines.
    /// The member's node, which may now be running with another disk.
    package let peer: PeerConnection
    package let member: Member
    /// The last version sent on this connection; nil until the stream can start.
    package internal(set) var sent: Version?
    /// The durable position that it has acknowledged on this connection.
    package internal(set) var acknowledged = Version.zero
    /// Where the stream began on this connection. A member that has acknowledged less is still fetching the log.
    var start: Version = .zero
    /// The last commit position sent.
    var commitSent = Version.zero
    /// The last stable position sent: every member has the log up to there.
    var stableSent = Version.zero
    /// Whether it declared itself complete and unsealed on this connection.
    package internal(set) var isDeclared = false
    /// False for a learner.
    package let isMember: Bool
    /// True for a read replica, which stays a learner.
    package let isReader: Bool
    /// The ballot of this leader that it has accepted on this connection.
    var accepted: Ballot?
    /// Whether it has named a later epoch on this connection.
    var isAhead = false
    /// True if `isDeclared` was inferred from its acceptance, and its declaration has yet to arrive.
    var isAssumed = false
    /// Whether it was ever complete in this epoch: that is durable and outlives connections.
    package internal(set) var wasComplete = false
    /// Whether a learner was invited on this connection.
    package internal(set) var isInvited = false

    init(to member: Member, _ peer: PeerConnection, isMember: Bool, isReader: Bool = false) {
        self.member = member
        self.peer = peer
        self.isMember = isMember
        self.isReader = isReader
    }

    /// Whether it is a member that gets each new entry at once.
    package var isInStep: Bool { isMember && isDeclared && acknowledged >= start }

    /// Forgets everything that was exchanged on a broken connection.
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

    /// A complete member already knows that everything up to the base is committed.
    /// - Parameter isAllForgotten: false if the member must still be told which entries it can trim.
    func knows(base: Version, isAllForgotten: Bool) {
        commitSent = base
        stableSent = isAllForgotten ? base : .zero
    }

    /// Records that `append` was sent, which takes the stream to `position`.
    func note(_ append: Append, through position: Version) {
        sent = position
        commitSent = append.commit
        stableSent = append.stable
    }
}
