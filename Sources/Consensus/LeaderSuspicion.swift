import TorcBase
import TorcModel

/// Decides when to fail over the shards of a leader that seems unreachable.
///
/// A shard's first living follower starts at once and each further one later, so that their proposals do not compete. None starts
/// until a majority of the members agrees that the leader is silent.
package struct LeaderSuspicion {
    package let since: Instant
    package var lastPoll: Instant?
    /// When a failover of one of its shards last made progress.
    package var lastProgress: Instant = .zero
    /// The nodes that agree that it is silent, and when they said so.
    package var agreed: [NodeID: Instant] = [:]

    package init(since: Instant) { self.since = since }

    /// Whether `me` may propose itself as the next leader.
    /// - Parameter agreementTime: how long a member's agreement counts.
    package func allowsFailover(
        of configuration: Configuration, by me: Member, now: Instant, rankDelay: Duration, agreementTime: Duration,
        isAlive: (Member) -> Bool
    ) -> Bool {
        let followers = configuration.members.dropFirst()
        let rank = followers.prefix { $0 != me }.count(where: isAlive)
        // A later rank keeps waiting while the earlier ones make progress through the leader's shards.
        let begin = rank == 0 ? since : max(since, lastProgress)
        guard now >= begin + rankDelay * rank else { return false }
        let agreeing = followers.count { member in
            member == me || agreed[member.node].map { now.since($0) < agreementTime } == true
        }
        return agreeing >= configuration.majority
    }
}
