import TorcBase
import TorcModel
import TorcWire

/// Keeps a member that is out of space out of the shards whose leaders have excused it (`Excuses`). It reports itself incomplete
/// there, so the leader neither streams to it nor counts it, and it fetches nothing. It still votes, and supplies what it has.
///
/// Invariants:
/// - An excuse ends unless a leader renews it, so a shard that needs this member always gets it back.
/// - Deleting keys frees it too: it follows a shard that has become smaller than its copy was, until that grows back.
package final class FullMember: OwnedByReplicator {
    private struct Excuse {
        var until: Instant
        /// The size of the copy when it was first excused.
        let ceiling: UInt64
        var hasShrunk: Bool = false
    }

    private static let lifetime: Duration = Excuses.interval * 3
    /// A new leader needs a moment to find that it has a majority without this member.
    private static let notice: Duration = .milliseconds(500)
    /// After a link has opened, excuses get this long to arrive before anything is fetched.
    private static let patience: Duration = .seconds(1)
    /// A shard must shrink by this fraction, so that small changes do not cause one catch-up after another.
    private static let shrinkFraction: UInt64 = 32

    private var excuses: [ShardID: Excuse] = [:]
    /// The sizes that the copies had when their comparisons began. From then on a tally covers only what has been compared.
    private var formerSizes: [ShardID: UInt64] = [:]
    private var lastSessionAt: Instant = .zero

    package let link: ReplicatorLink
    private let capacity: Capacity

    init(_ link: ReplicatorLink, _ capacity: Capacity) { (self.link, self.capacity) = (link, capacity) }

    /// Whether this node stays out of the shard's stream.
    @inline(never)
    package func skips(_ replica: Replica) -> Bool {
        excuses[replica.shard]?.hasShrunk == false && replica.primary != me
    }

    /// Whether a fetch should wait for an excuse that may be on its way.
    var awaitsExcuses: Bool { !capacity.hasSpace(me) && now.since(lastSessionAt) < Self.patience }

    func onSessionOpened() { lastSessionAt = now }

    /// Call this before the shard's tallies are reset.
    func onCopyBegins(of replica: Replica) { if replica.holding != .partial { formerSizes[replica.shard] = replica.bytes } }

    /// About how much this node holds of the shard. A restart during a comparison leaves only the leader's size as a guess.
    private func heldBytes(of replica: Replica, atLeader size: UInt64) -> UInt64 {
        replica.holding == .partial ? max(replica.bytes, formerSizes[replica.shard] ?? size) : replica.bytes
    }

    /// - Parameter sizes: all shards of that leader which can do without this node.
    func onExcuses(_ sizes: [ShardSize], from leader: Member) {
        guard !capacity.hasSpace(me), !has(.followWhileFull) else { return }
        for (shard, excuse) in excuses where replica(shard).primary == leader {
            excuses[shard]?.until = min(excuse.until, now + Self.notice)
        }
        for size in sizes {
            let replica: Replica = replica(size.shard)
            guard replica.primary == leader, replica.isMember(me) else { continue }
            var excuse: Excuse = excuses[size.shard] ?? Excuse(until: now, ceiling: heldBytes(of: replica, atLeader: size.bytes))
            excuse.until = now + Self.lifetime
            let limit: UInt64 = excuse.hasShrunk ? excuse.ceiling : excuse.ceiling - excuse.ceiling / Self.shrinkFraction
            excuse.hasShrunk = size.bytes < limit && !has(.ignoreShrunkShards)
            set(excuse, for: replica)
        }
    }

    func onTick() {
        for (shard, var excuse) in excuses {
            let replica: Replica = replica(shard)
            let isLeaderLost: Bool = replica.primary.map { $0 == me || replicator.isSilent($0.node) } ?? true
            if capacity.hasSpace(me) || now >= excuse.until || isLeaderLost {
                set(nil, for: replica)
            } else if excuse.hasShrunk, replica.pull == nil, replica.bytes > excuse.ceiling {
                excuse.hasShrunk = false
                set(excuse, for: replica)
            }
        }
    }

    /// The review tells the leader, and starts or ends a fetch.
    private func set(_ excuse: Excuse?, for replica: Replica) {
        let skipped: Bool = skips(replica)
        excuses[replica.shard] = excuse
        replicator.isExcused = !excuses.isEmpty
        if skips(replica) != skipped { replicator.agenda.review(replica.shard, isIntroduction: true) }
    }
}
