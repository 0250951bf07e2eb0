import TorcBase
import TorcModel

/// Commands of this node's clients that take more than one request: those that wait, and those whose replies come in pieces.
///
/// Invariant: each has a request under way, is due for one, or waits at a primary or for one.
struct Sequels: ~Copyable {
    /// Where a waiter was left.
    struct Place: Equatable {
        let node: NodeID
        let session: UInt64?
        let epoch: Epoch
    }

    /// A blocked command's waiter in one of its slots.
    final class Post {
        let slot: Slot
        /// Names it at its primary. That of the first post is the command's token.
        let number: UInt64
        /// Its place in line.
        let since: Version
        var place: Place?

        init(in slot: Slot, number: UInt64, since: Version) { (self.slot, self.number, self.since) = (slot, number, since) }
    }

    final class Item {
        let token: UInt64
        let slot: Slot
        let consistency: Consistency
        /// What is sent next.
        var procedure: Procedure
        /// Nil: it is not waiting now.
        var lines: [Wait.Line]?
        var posts: [Post] = []
        /// Since when a primary, or the majority of a slot, is out of reach.
        var cutOffSince: Instant?
        /// It waits no more once the request that is under way has ended.
        var isOver = false
        var pieces: [UInt8] = []
        fileprivate var bucket: UInt64?

        init(_ token: UInt64, _ procedure: Procedure, in slot: Slot, _ consistency: Consistency) {
            (self.token, self.procedure, self.slot, self.consistency) = (token, procedure, slot, consistency)
        }
    }

    private static let bucketMicroseconds: UInt64 = 10_000

    private(set) var items: [UInt64: Item] = [:]
    /// The commands of the posts that are not their first.
    private var tokens: [UInt64: UInt64] = [:]
    /// Counts down from where no token gets.
    private var nextNumber: UInt64 = .max
    /// Due for their next try, and for their next piece.
    var woken = Deque<Item>()
    var unfinished = Deque<Item>()
    var isAnyDue: Bool { !woken.isEmpty || !unfinished.isEmpty }
    /// Whether a waiter may be elsewhere than at its primary.
    var mayBeMisplaced = false
    /// Tokens whose clients went before it was known whether they would wait.
    var abandoned: [UInt64: Instant] = [:]
    /// Tokens by their deadlines, so that a tick looks at no other.
    private var buckets: [UInt64: Set<UInt64>] = [:]
    private var nextBucket: UInt64 = 0

    mutating func add(_ item: Item) { items[item.token] = item }

    mutating func addPost(to item: Item, in slot: Slot, since: Version) {
        let number: UInt64 = item.posts.isEmpty ? item.token : nextNumber
        if number != item.token { (tokens[number], nextNumber) = (item.token, number - 1) }
        item.posts.append(Post(in: slot, number: number, since: since))
    }

    func item(ofPost number: UInt64) -> Item? { items[number] ?? tokens[number].flatMap { items[$0] } }

    mutating func remove(_ item: Item) {
        items[item.token] = nil
        for post in item.posts.dropFirst() { tokens[post.number] = nil }
        guard let bucket = item.bucket else { return }
        buckets[bucket]?.remove(item.token)
        if buckets[bucket]?.isEmpty == true { buckets[bucket] = nil }
    }

    mutating func end(_ item: Item, after milliseconds: UInt64, now: Instant) {
        if buckets.isEmpty { nextBucket = now.microseconds / Self.bucketMicroseconds }
        let bucket = (now.microseconds + min(milliseconds, Limits.ttlSecondsMax * 1_000) * 1_000) / Self.bucketMicroseconds + 1
        item.bucket = bucket
        buckets[bucket, default: []].insert(item.token)
    }

    mutating func takeOverdue(now: Instant) -> [UInt64] {
        var tokens: [UInt64] = []
        while !buckets.isEmpty, nextBucket <= now.microseconds / Self.bucketMicroseconds {
            tokens += buckets.removeValue(forKey: nextBucket)?.sorted() ?? []
            nextBucket += 1
        }
        return tokens
    }
}
