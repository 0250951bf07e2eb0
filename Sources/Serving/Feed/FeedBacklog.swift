import TorcBase
import TorcModel

/// The entries that this node has applied lately, kept in memory for followers. Unlike a shard's log it outlasts splits, merges and the
/// node's membership, and nothing in the ring waits for it.
///
/// Invariant: a block holds consecutive entries of one log, starting right after `start`.
final class FeedBacklog {
    private final class Block {
        let log: FeedPosition.Log
        let start: Version
        let since: Instant
        var end: Version
        var entries: [LogEntry] = []
        var bytes: Int = 0

        init(_ log: FeedPosition.Log, after start: Version, now: Instant) {
            (self.log, self.start, end, since) = (log, start, start, now)
        }
    }

    private final class Chain { var blocks: Deque<Block> = Deque() }

    private static let blockBytesMax: Int = 128 << 10
    private static let blockSpan: Duration = .seconds(1)
    /// The memory of an entry beyond its `size`.
    private static let overheadBytes: Int = 96
    /// Entries younger than this are dropped only at the burst limit.
    private static let burstSpan: Duration = .seconds(10)

    private let bytesMax: Int
    private let burstBytesMax: Int
    /// Both oldest first.
    private var blocks: Deque<Block> = Deque()
    private var chains: [FeedPosition.Log: Chain] = [:]
    /// The block of the latest entry, which saves a lookup.
    private var latest: Block?
    private var junctions: [(junction: FeedAnswer.Junction, since: Instant)] = []
    private(set) var bytes: Int = 0

    init(bytesMax: Int, burstBytesMax: Int) { (self.bytesMax, self.burstBytesMax) = (bytesMax, max(bytesMax, burstBytesMax)) }

    func add(_ entry: LogEntry, after previous: Version, in log: FeedPosition.Log, now: Instant) {
        let block: Block = openBlock(of: log, after: previous, now: now)
        let size: Int = entry.size + Self.overheadBytes
        block.entries.append(entry)
        (block.end, block.bytes, bytes) = (entry.version, block.bytes + size, bytes + size)
        while bytes > bytesMax, let oldest = blocks.first, bytes > burstBytesMax || now.since(oldest.since) > Self.burstSpan {
            dropOldest()
        }
    }

    func add(_ junction: FeedAnswer.Junction, now: Instant) { junctions.append((junction, now)) }

    private func openBlock(of log: FeedPosition.Log, after previous: Version, now: Instant) -> Block {
        if latest?.log != log { latest = chains[log]?.blocks.last }
        if let latest, latest.end == previous, latest.bytes < Self.blockBytesMax, now.since(latest.since) < Self.blockSpan {
            return latest
        }
        let block: Block = Block(log, after: previous, now: now)
        blocks.append(block)
        if chains[log] == nil { chains[log] = Chain() }
        chains[log]?.blocks.append(block)
        latest = block
        return block
    }

    func dropAll(olderThan age: Duration, now: Instant) {
        while let oldest = blocks.first, now.since(oldest.since) > age { dropOldest() }
        junctions.removeAll { now.since($0.since) > age }
    }

    private func dropOldest() {
        guard let block = blocks.popFirst() else { return }
        bytes -= block.bytes
        _ = chains[block.log]?.blocks.popFirst()
        if chains[block.log]?.blocks.isEmpty == true { chains[block.log] = nil }
        if latest === block { latest = nil }
    }

    func junction(at position: FeedPosition) -> FeedAnswer.Junction? {
        junctions.last { $0.junction.ends.contains(position) }?.junction
    }

    /// The entries that directly follow `position`, until they exceed `bytesMax`. Empty if the next one is not here.
    /// - Parameter skipsHoles: the mutant `feed-across-holes`.
    func entries(after position: FeedPosition, bytesMax: Int, skipsHoles: Bool = false) -> [LogEntry] {
        guard let chain = chains[position.log] else { return [] }
        var (found, reached, bytes): ([LogEntry], Version, Int) = ([], position.version, 0)
        let all: Range<Int> = 0..<chain.blocks.count
        for number in all.partition(isBefore: { chain.blocks[$0].end <= position.version })..<all.upperBound {
            let block: Block = chain.blocks[number]
            let first: Int = block.entries.indices.partition { block.entries[$0].version <= reached }
            guard (first == 0 ? block.start : block.entries[first - 1].version) == reached || skipsHoles else { break }
            for entry in block.entries[first...] {
                guard bytes < bytesMax else { return found }
                found.append(entry)
                (reached, bytes) = (entry.version, bytes + entry.size)
            }
        }
        return found
    }
}
