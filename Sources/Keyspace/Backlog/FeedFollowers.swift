import TorcBase
import TorcModel
import TorcRequests

/// The bookmarks of the ring's followers, which say which entries somebody may still ask for.
///
/// Invariant: an entry is needed until every known follower has a bookmark at or after it.
package struct FeedFollowers {
    private struct Follower {
        let bookmark: FeedBookmark
        let versions: [FeedPosition.Log: Version]
        let heardAt: Instant
        var isAnnounced: Bool

        func lacks(_ entry: FeedPosition) -> Bool { versions[entry.log] ?? .zero < entry.version }
    }

    /// With more followers than this, all entries count as needed.
    private static let countMax: Int = 64

    private let span: Duration
    private let trustsAny: Bool
    private var followers: [Follower] = []
    private var unknownUntil: Instant = .zero

    /// - Parameter trustsAny: the mutant `drop-at-any-bookmark`.
    package init(forgettingAfter span: Duration, trustsAny: Bool = false) { (self.span, self.trustsAny) = (span, trustsAny) }

    /// - Parameter isAnnounced: true if another node has passed it on, false if it comes from the follower.
    package mutating func note(_ bookmark: FeedBookmark, isAnnounced: Bool, now: Instant) {
        followers.removeAll { $0.bookmark.follower == bookmark.follower }
        guard followers.count < Self.countMax else { return expectUnknown(now: now) }
        let versions: [FeedPosition.Log: Version] = Dictionary(
            bookmark.positions.map { ($0.log, $0.version) }, uniquingKeysWith: min)
        followers.append(Follower(bookmark: bookmark, versions: versions, heardAt: now, isAnnounced: isAnnounced))
    }

    /// The bookmarks that this node has not sent to the others yet. Each is returned once.
    package mutating func takeUnannounced() -> [FeedBookmark] {
        defer { for index in followers.indices { followers[index].isAnnounced = true } }
        return followers.filter { !$0.isAnnounced }.map(\.bookmark)
    }

    /// For one `span`, all entries are needed, since there may be followers whose bookmarks are not here.
    package mutating func expectUnknown(now: Instant) { unknownUntil = now + span }

    /// Forgets the followers that have been silent for `span` and can no longer resume. Silence alone may be an outage of the ring.
    package mutating func noteDropped(_ entry: FeedPosition, now: Instant) {
        followers.removeAll { now.since($0.heardAt) > span && $0.lacks(entry) }
    }

    /// False while no follower is known, as after a restart.
    package func haveStored(_ entry: FeedPosition, now: Instant) -> Bool { !followers.isEmpty && !need(entry, now: now) }

    package func need(_ entry: FeedPosition, now: Instant) -> Bool {
        now < unknownUntil || (trustsAny ? followers.allSatisfy { $0.lacks(entry) } : followers.contains { $0.lacks(entry) })
    }
}
