import TorcBase
import TorcModel

/// A leader that this node believes to be out of reach: when to take its shards over, and on whose word.
///
/// The first living backup of a shard begins at once, each further one later: else they would get in each other's way. And nobody
/// begins before a majority of the shard's members says that it has not heard from the leader either.
struct LeaderSuspicion {
    let since: Instant
    var lastPoll: Instant?
    /// When a failover from it was last seen to go on.
    var lastProgress = Instant.zero
    /// Who has not heard from it either, and when they said so.
    var agreed: [NodeID: Instant] = [:]

    /// Whether `me` may have itself follow the leader of `configuration`.
    func allowsTakeover(
        of configuration: Configuration, by me: Member, now: Instant, _ settings: ReplicatorSettings, isAlive: (Member) -> Bool
    ) -> Bool {
        let followers = configuration.members.dropFirst()
        let rank = followers.prefix { $0 != me }.count(where: isAlive)
        // While those before it get on with so many shards, a later rank does not get in their way.
        let begin = rank == 0 ? since : max(since, lastProgress)
        guard now >= begin + settings.failoverRankDelay * rank else { return false }
        let agreeing = followers.count { member in
            member == me || agreed[member.node].map { now.since($0) < settings.failoverAfter } == true
        }
        return agreeing >= configuration.majority
    }
}
