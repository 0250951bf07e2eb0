import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// This node's part of the change feed (docs/design/feed.md). While the ring has a follower, the node keeps the entries that it
/// applies, and hands them to whoever asks. It need not lead for that, since a committed entry never changes.
package final class FeedSource: ReplicatorAccess {
    private static let replyBytesMax: Int = 2 << 20
    /// A follower waits three times as long before it gives up a position, so a leader that has just been replaced causes no gap.
    private static let commitPatience: Duration = .seconds(2)
    private static let bookmarkPeriod: Duration = .milliseconds(250)

    /// Nil while the ring has no follower.
    private var backlog: FeedBacklog? {
        didSet {
            backupCuts.isFollowed = backlog != nil
            replicator.feedTail.setKept(backlog != nil)
        }
    }
    private var followedUntil: Instant = .zero
    /// The end of the lease that a start has taken from the disk. It is not passed on, since the follower may be long gone.
    private var resumedUntil: Instant = .zero
    private var announceAt: Instant = .zero
    private var announceBookmarksAt: Instant = .zero

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let mirrorHold: MirrorHold
    private let lineages: Lineages
    private let backupCuts: BackupCuts
    private let feedClock: FeedClock

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ mirrorHold: MirrorHold, _ lineages: Lineages,
        _ backupCuts: BackupCuts, _ feedClock: FeedClock
    ) {
        (self.replicator, self.config, self.mirrorHold, self.lineages) = (replicator, config, mirrorHold, lineages)
        (self.backupCuts, self.feedClock) = (backupCuts, feedClock)
    }

    private var lease: Duration { config.settings.feedLease }
    var isFollowed: Bool { backlog != nil }
    /// True in a standby while a shard that this node leads has only a part of a batch, and no more is coming.
    package var isHeldUp: Bool { mirrorHold.refusesReads }
    package var backlogBytes: Int { backlog?.bytes ?? 0 }

    // MARK: Followers

    package func reply(to request: FeedRequest) -> FeedReply {
        let positions: [FeedPosition] = request.positions
        extendLease(by: lease)
        if let bookmark = request.bookmark { backlog?.followers.note(bookmark, isAnnounced: false, now: now) }
        if now >= announceAt {
            announceAt = now + lease / 30
            for node in replicator.connectedPeers { announce(to: node) }
        }
        var (reply, bytesLeft): (FeedReply, Int) = (FeedReply(), Self.replyBytesMax)
        for (index, position) in positions.enumerated() {
            // Any answer may exceed its share by one entry.
            let share: Int = max(bytesLeft / (positions.count - index), 1)
            let answer: FeedAnswer = bytesLeft > 0 ? answer(position, bytesMax: share) : .entries([])
            bytesLeft -= answer.size
            reply.answers.append(answer)
        }
        guard positions.isEmpty else { return reply }
        reply.shards = replicator.configuredReplicas.map {
            FeedPosition(in: $0.feedLog, at: $0.holding == .whole ? $0.log.commit : FeedReply.notHeld)
        }
        return reply
    }

    private func answer(_ position: FeedPosition, bytesMax: Int) -> FeedAnswer {
        if let junction = backlog?.junction(at: position) { return .junction(junction) }
        if let entries = backlog?.entries(after: position, bytesMax: bytesMax, skipsHoles: has(.feedAcrossHoles)),
            !entries.isEmpty
        {
            return .entries(entries)
        }
        guard let replica = replicator.replicasBySlot[position.log.shard.index] else { return .unknown }
        if replica.feedLog.shape > position.log.shape { return .lost }
        guard replica.feedLog == position.log, replica.holding == .whole, replica.log.commit >= position.version else {
            return isUndone(position, in: replica) ? .lost : .unknown
        }
        return replica.log.commit == position.version ? .entries([]) : .lost
    }

    /// A leader that still commits has every entry that was committed before. A position beyond its log is of another history.
    private func isUndone(_ position: FeedPosition, in replica: Replica) -> Bool {
        guard replica.leadership?.phase == .open, replica.log.commit.epoch == replica.epoch, !has(.awaitUndonePositions),
            let since = backlog?.lastGrowth(of: replica.shard), now.since(since) < Self.commitPatience
        else { return false }
        return replica.feedLog != position.log || replica.log.position < position.version
    }

    // MARK: The lease

    private func extendLease(by span: Duration) {
        guard !replicator.isGateway else { return }
        followedUntil = max(followedUntil, now + span)
        keepEntries()
    }

    /// Call this at a start, once the shards are restored. If the node had a lease, it serves the entries in their logs again.
    package func resume() {
        guard replicator.feedTail.isKept else { return }
        resumedUntil = now + lease
        keepEntries()
        backlog?.followers.expectUnknown(now: now)
        for replica in replicator.configuredReplicas {
            var previous: Version = replica.log.start
            for entry in replica.log.entries(after: previous) where entry.version <= replica.log.commit {
                willApply(entry, after: exchange(&previous, with: entry.version), in: replica)
            }
        }
    }

    private func keepEntries() {
        guard backlog == nil else { return }
        let settings: ServingSettings = config.settings
        backlog = FeedBacklog(
            bytesMax: settings.feedBytesMax, burstBytesMax: settings.feedBurstBytesMax, burstSpan: settings.feedBurstSpan,
            followers: FeedFollowers(forgettingAfter: settings.feedBurstSpan, trustsAny: has(.dropAtAnyBookmark)))
    }

    func announce(to node: NodeID) {
        guard now < followedUntil else { return }
        send(.feed(.followed(milliseconds: UInt32(clamping: followedUntil.since(now).wholeMilliseconds))), to: node)
    }

    private func announceBookmarks(of backlog: FeedBacklog) {
        guard now >= announceBookmarksAt, !has(.keepBookmarksSecret) else {
            return
        }
        announceBookmarksAt = now + Self.bookmarkPeriod
        for bookmark in backlog.followers.takeUnannounced() {
            for node in replicator.connectedPeers { send(.feed(.bookmark(bookmark)), to: node) }
        }
    }

    func onMessage(_ message: FeedMessage) {
        switch message {
        case .followed(let milliseconds): extendLease(by: min(.milliseconds(milliseconds), lease))
        case .holdCuts: feedClock.hold()
        case .bookmark(let bookmark): backlog?.followers.note(bookmark, isAnnounced: true, now: now)
        }
    }

    // MARK: Events

    func onTick() {
        guard let backlog else { return }
        guard now < max(followedUntil, resumedUntil) else { return self.backlog = nil }
        backlog.expire(olderThan: lease, now: now)
        replicator.feedTail.release { shard, version in
            has(.releaseUnstoredEntries)
                || backlog.followers.haveStored(FeedPosition(in: replica(shard).feedLog, at: version), now: now)
        }
        announceBookmarks(of: backlog)
        feedClock.onTick()
    }

    func onResume(of replica: Replica) {
        if isFollowed { feedClock.mark(replica) }
        lineages.renew(in: replica, isFollowed: isFollowed && config.parameters.standby != .yes)
    }

    func willApply(_ entry: LogEntry, after previous: Version, in replica: Replica) {
        guard let backlog, replica.holding == .whole else { return }
        backlog.add(entry.logged, after: previous, in: replica.feedLog, now: now)
    }

    /// Only a node that has missed no epoch of the old shards knows where their logs end.
    func onReshape(from old: [Replica], to new: [Replica]) {
        let configurations: [Configuration] = new.compactMap(\.configuration)
        let ends: [FeedPosition] = old.compactMap { replica in
            let end: Version? = configurations.lazy.compactMap { $0.end(of: replica) }.first
            return end.map { FeedPosition(in: replica.feedLog, at: has(.endFeedAtOwnPosition) ? replica.log.commit : $0) }
        }
        guard let backlog, ends.count == old.count, let first = configurations.first(where: { $0.epoch == $0.shapeEpoch }),
            old.count == max(first.parts.count, 1), configurations.allSatisfy({ $0.shapeEpoch == first.epoch })
        else { return }
        backlog.add(FeedAnswer.Junction(ends: ends, starts: new.map { FeedPosition(in: $0.feedLog, at: first.base) }), now: now)
    }
}

extension Replica {
    fileprivate var feedLog: FeedPosition.Log { FeedPosition.Log(shard: shard, shape: configuration?.shapeEpoch ?? 0) }
}
