import TorcModel
import TorcStore
import TorcWire

/// The scrub checks, at a bounded rate, that the tables hold what was written to them.
///
/// Each shard's tally is kept write by write. The scrub reads every entry again, bounded in bytes per second, and adds
/// up: where that is not what was kept, something has changed without a write. Such a copy is *corrupt*: it goes on
/// to keep the log, acknowledge and vote, for all of that rests on the log; but it answers no read, computes no
/// write and supplies no copy until it is repaired from another member (`Integrity+Mend`).
extension Integrity {
    /// What it costs to look for the next entry, in bytes of entries read.
    private static let seekCost = 1_024
    /// Reads as much as the rate allows for the time since the last tick.
    func scrubSome(after elapsed: Duration) {
        guard replicator.failure == nil, settings.scrubBytesPerSecond > 0, !has(.skipTheScrub) else { return }
        scrubs.earn(elapsed)
        while scrubs.isOpen, replicator.failure == nil, let shard = scrubs.next(now: now, mayScrub) {
            if let key = replica(shard).scrub?.cursor, !store.prepareChunk(of: shard.slot, after: key) { return }
            scrubs.spend(scrubPiece(of: replica(shard)) + Self.seekCost)
        }
    }

    /// Scrubs the shard before all others.
    func hurryScrub(of replica: Replica) {
        guard replica.scrub == nil, !replica.isCorrupt else { return }
        scrubs.hurry(replica.shard)
    }

    private func mayScrub(_ shard: ShardID) -> Bool {
        guard replicator.isConfigured(shard) else { return false }
        let replica = replica(shard)
        return replica.holding == .whole && replica.pull == nil && !replica.isCorrupt
    }

    /// - Returns: how many bytes were read.
    private func scrubPiece(of replica: Replica) -> Int {
        if let bytes = replica.scrub?.goOnCounting() { return bytes }
        var scrub = replica.scrub ?? Scrub(tally: Tally(of: replica.slot))
        guard let (entries, covered) = replicator.pieceAsKept(of: replica, KeyRange(after: scrub.cursor, through: nil)) else {
            return 0
        }
        let bytes = entries.reduce(0) { $0 + $1.key.count + $1.entry.value.count }
        for item in entries {
            if item.entry.digest != nil {
                scrub.counting = LargeCount(item.key, item.entry)
                break
            }
            scrub.tally.add(item.entry, key: item.key)
            scrub.cursor = item.key
        }
        if scrub.counting != nil {
            replica.scrub = scrub
        } else if let through = covered.through {
            scrub.cursor = through
            replica.scrub = scrub
        } else {
            endScrub(of: replica, scrub.tally)
        }
        return bytes
    }

    private func endScrub(of replica: Replica, _ tally: Tally) {
        replica.scrub = nil
        scrubs.end(replica.shard)
        guard tally != replica.tally else { return }
        let what = "holds what was not written so: its digest is \(tally.digest), it should be \(replica.tally.digest)"
        guard replica.configuration?.members != [me] else {
            notice(.contradiction("slot \(replica.shard) \(what); there is no other copy to mend it from, it stays as it is"))
            takeAsItIs(replica)
            replicator.noteChange()
            return replicator.markProgress(of: replica)
        }
        markCorrupt(replica, what)
    }
}
