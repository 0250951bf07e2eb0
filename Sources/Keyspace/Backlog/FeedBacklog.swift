import TorcBase
import TorcModel
import TorcRequests

/// The entries that this node has applied lately, kept in memory for followers. Unlike a shard's log it outlasts splits, merges and the
/// node's membership, and nothing in the ring waits for it.
///
/// Invariants:
/// - A block holds consecutive entries of one log, starting right after `start`.
/// - Below `bytesMax`, an entry is dropped only when it expires. Up to `burstBytesMax` it stays for `burstSpan` if a follower needs it.
package final class FeedBacklog {
    private final class Block {
        let log: FeedPosition.Log
        let start: Version
        let since: Instant
        let closesAt: Instant
        var end: Version
        var entries: Deque<LogEntry> = Deque()
        var bytes: Int = 0
        var last: FeedPosition { FeedPosition(in: log, at: end) }

        init(_ log: FeedPosition.Log, after start: Version, now: Instant) {
            (self.log, self.start, end, since, closesAt) = (log, start, start, now, now + FeedBacklog.blockSpan)
        }

        /// Old entries are not in the processor's cache. Fetching them also helps the new entries that reuse their memory.
        deinit { while entries.popFirst() != nil { entries.prefetchObject(following: 0) } }
    }

    private final class Chain { var blocks: Deque<Block> = Deque() }

    private static let blockBytesMax: Int = 128 << 10
    private static let blockSpan: Duration = .seconds(1)
    /// The memory of an entry beyond its `size`.
    private static let overheadBytes: Int = 96
    /// The backlog shrinks by at most this much per tick, so that freeing a burst does not stall the loop.
    private static let freedBytesMax: Int = 8 << 20

    private let bytesMax: Int
    private let burstBytesMax: Int
    private let burstSpan: Duration
    /// Both oldest first.
    private var blocks: Deque<Block> = Deque()
    private var chains: [FeedPosition.Log: Chain] = [:]
    /// Each shard's latest block, which saves hashing its log.
    private var latest: [Block?] = Array(repeating: nil, count: ShardID.count)
    private var junctions: [(junction: FeedAnswer.Junction, since: Instant)] = []
    package private(set) var bytes: Int = 0
    private var bytesAtLastTick: Int = 0
    package var followers: FeedFollowers

    package init(bytesMax: Int, burstBytesMax: Int, burstSpan: Duration, followers: FeedFollowers) {
        (self.bytesMax, self.burstBytesMax, self.followers) = (bytesMax, max(bytesMax, burstBytesMax), followers)
        self.burstSpan = burstSpan
    }

    package func add(_ entry: LogEntry, after previous: Version, in log: FeedPosition.Log, now: Instant) {
        let block: Block = openBlock(of: log, after: previous, now: now)
        let size: Int = entry.size + Self.overheadBytes
        block.entries.append(entry)
        (block.end, block.bytes, bytes) = (entry.version, block.bytes + size, bytes + size)
        while bytes > burstBytesMax { dropOldest(now: now) }
    }

    package func add(_ junction: FeedAnswer.Junction, now: Instant) { junctions.append((junction, now)) }

    private func openBlock(of log: FeedPosition.Log, after previous: Version, now: Instant) -> Block {
        if let open = latest[log.shard.index], open.log == log, open.end == previous, open.bytes < Self.blockBytesMax,
            now < open.closesAt
        {
            return open
        }
        let block: Block = Block(log, after: previous, now: now)
        blocks.append(block)
        if chains[log] == nil { chains[log] = Chain() }
        chains[log]?.blocks.append(block)
        latest[log.shard.index] = block
        return block
    }

    /// Call this at each tick. It drops the entries and junctions older than `age`, and some of the entries above `bytesMax`
    /// that are too old for a burst or that no follower needs.
    package func expire(olderThan age: Duration, now: Instant) {
        while let oldest = blocks.first, now.since(oldest.since) > age { dropOldest(now: now) }
        junctions.removeAll { now.since($0.since) > age }
        let target: Int = max(bytesMax, bytesAtLastTick - Self.freedBytesMax)
        defer { bytesAtLastTick = bytes }
        while bytes > target, let oldest = blocks.first,
            now.since(oldest.since) > burstSpan || !followers.need(oldest.last, now: now)
        {
            dropOldest(now: now)
        }
    }

    private func dropOldest(now: Instant) {
        guard let block = blocks.popFirst() else { return }
        followers.noteDropped(block.last, now: now)
        bytes -= block.bytes
        _ = chains[block.log]?.blocks.popFirst()
        if chains[block.log]?.blocks.isEmpty == true { chains[block.log] = nil }
        if latest[block.log.shard.index] === block { latest[block.log.shard.index] = nil }
    }

    /// When the shard's latest block began, which is at most `blockSpan` before its latest entry.
    package func lastGrowth(of shard: ShardID) -> Instant? { latest[shard.index]?.since }

    package func junction(at position: FeedPosition) -> FeedAnswer.Junction? {
        junctions.last { $0.junction.ends.contains(position) }?.junction
    }

    /// The entries that directly follow `position`, until they exceed `bytesMax`. Empty if the next one is not here.
    /// - Parameter skipsHoles: the mutant `feed-across-holes`.
    package func entries(after position: FeedPosition, bytesMax: Int, skipsHoles: Bool = false) -> [LogEntry] {
        guard let chain = chains[position.log] else { return [] }
        var (found, reached, bytes): ([LogEntry], Version, Int) = ([], position.version, 0)
        let all: Range<Int> = 0..<chain.blocks.count
        for number in all.partition(isBefore: { chain.blocks[$0].end <= position.version })..<all.upperBound {
            let block: Block = chain.blocks[number]
            let first: Int = (0..<block.entries.count).partition { block.entries[$0].version <= reached }
            guard (first == 0 ? block.start : block.entries[first - 1].version) == reached || skipsHoles else { break }
            for index in first..<block.entries.count {
                guard bytes < bytesMax else { return found }
                block.entries.prefetchObject(following: index)
                let entry: LogEntry = block.entries[index]
                found.append(entry)
                (reached, bytes) = (entry.version, bytes + entry.size)
            }
        }
        return found
    }
}
