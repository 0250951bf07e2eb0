import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Checks, at a bounded rate, that the tables hold what was written to them.
///
/// Every write updates its shard's tally. The scrub reads all entries again and recomputes the tally. If the two differ, the table
/// has changed without a write, and the copy is corrupt. A round visits each shard once; urgent shards go first.
final class Scrubber: OwnedByReplicator {
    /// The cost of a seek, in equivalent bytes read.
    private static let seekCost = 1_024
    /// A late tick earns credit for at most this long. Catching up in full would make its turn too long.
    private static let creditSpanMax: Duration = .milliseconds(100)

    /// The bytes that may be read now.
    private var credit: Int = 0
    /// The index of the shard that the round has reached.
    private var cursor: Int = 0
    private var nextRoundAt: Instant

    let link: ReplicatorLink
    private let integrity: Integrity

    init(_ link: ReplicatorLink, _ integrity: Integrity, _ settings: ReplicatorSettings, now: Instant) {
        (self.link, self.integrity) = (link, integrity)
        nextRoundAt = now + settings.scrubInterval
    }

    /// True between two rounds.
    var isIdle: Bool { integrity.urgentScrubs.isEmpty && cursor == ShardID.count || settings.scrubBytesPerSecond == 0 }

    /// Reads as much as the rate allows for the time since the last tick.
    func scrubSome(after elapsed: Duration) {
        guard replicator.failure == nil, settings.scrubBytesPerSecond > 0, !has(.skipTheScrub) else { return }
        let earned: Int = Int(clamping: min(elapsed, Self.creditSpanMax).wholeMicroseconds) * settings.scrubBytesPerSecond
        credit = min(credit + earned / 1_000_000, settings.scrubBytesPerSecond / 10)
        while credit > 0, replicator.failure == nil, let shard = nextShard() {
            if let scrub = replica(shard).scrub, let key = scrub.cursor, !store.prepareChunk(of: scrub.tally.slot, after: key) {
                return
            }
            credit -= scrubChunk(of: replica(shard))
        }
    }

    /// Skips the shards that cannot be scrubbed now. Returns nil between two rounds.
    private func nextShard() -> ShardID? {
        while let shard = integrity.urgentScrubs.first(where: { _ in true }) {
            if mayScrub(shard) { return shard }
            integrity.urgentScrubs.remove(shard)
        }
        while cursor < ShardID.count {
            if let shard = ShardID(cursor), mayScrub(shard) { return shard }
            cursor += 1
        }
        if now >= nextRoundAt { (cursor, nextRoundAt) = (0, now + settings.scrubInterval) }
        return nil
    }

    private func mayScrub(_ shard: ShardID) -> Bool {
        guard replicator.isConfigured(shard) else { return false }
        let replica = replica(shard)
        return replica.holding == .whole && replica.pull == nil && !replica.isCorrupt
    }

    /// - Returns: its cost, in bytes read.
    private func scrubChunk(of replica: Replica) -> Int {
        if let bytes = replica.scrub?.continueCounting() { return bytes + Self.seekCost }
        var scrub = replica.scrub ?? Scrub(tally: Tally(of: replica.firstSlot))
        let chunk: StoreChunk
        do { chunk = try store.chunk(of: scrub.tally.slot, after: scrub.cursor, bytesMax: settings.chunkBytesMax) } catch {
            replicator.fail(error)
            return 0
        }
        for item in chunk.entries {
            if item.entry.digest != nil {
                scrub.counting = IncrementalDigest(item.key, item.entry)
                break
            }
            scrub.tally.add(item.entry, key: item.key)
            scrub.cursor = item.key
        }
        replica.scrub = scrub
        if scrub.counting == nil, chunk.isLast { endSlot(of: replica, scrub.tally) }
        // A disputed shard waits for its scrub, which must not spend seconds on empty slots.
        guard !chunk.entries.isEmpty else { return Self.seekCost / 32 }
        return chunk.entries.reduce(Self.seekCost) { $0 + $1.key.count + $1.entry.value.count }
    }

    private func endSlot(of replica: Replica, _ tally: Tally) {
        let kept: Tally = replica.tally(of: tally.slot)
        if tally == kept, let next = replica.nextSlot(after: tally.slot) { return replica.scrub?.begin(next) ?? () }
        replica.scrub = nil
        if cursor == replica.shard.index, !integrity.urgentScrubs.contains(replica.shard) { cursor += 1 }
        integrity.urgentScrubs.remove(replica.shard)
        if tally != kept { integrity.onMiscount(of: replica, found: tally.digest, expected: kept.digest) }
    }
}
