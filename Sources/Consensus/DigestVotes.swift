import TorcBase
import TorcModel
import TorcWire

/// The digests that a shard's members report at one position.
package final class DigestVotes {
    /// The leader's digest.
    package let own: Vouch
    package let since: Instant
    /// The members that were asked.
    package let asked: [Member]
    /// The members that have been told to repair their copies.
    package var told: [Member] = []
    package private(set) var others: [(member: Member, digest: UInt64)] = []

    package init(own: Vouch, asked: [Member], since: Instant) {
        self.own = own
        self.asked = asked
        self.since = since
    }

    package var position: Version { own.position }
    package var digest: UInt64 { own.digest }

    package func add(_ digest: UInt64, of member: Member) {
        others.removeAll { $0.member == member }
        others.append((member, digest))
    }

    /// Nil if the member has not answered yet.
    package func digest(of member: Member) -> UInt64? { others.first { $0.member == member }?.digest }

    package var isAnsweredByAll: Bool { others.count >= asked.count }

    package var differing: [Member] { others.filter { $0.digest != digest }.map(\.member) }

    package func members(for digest: UInt64) -> [Member] { others.filter { $0.digest == digest }.map(\.member) }

    /// A digest, not the leader's own, that at least `majority` members have.
    package func winner(majority: Int) -> UInt64? {
        others.map(\.digest).first { $0 != digest && members(for: $0).count >= majority }
    }
}
