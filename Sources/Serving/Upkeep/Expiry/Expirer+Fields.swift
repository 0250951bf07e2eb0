import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// The leader removes expired hash fields by an ordinary write, computed behind all writes in the log. Members only apply it.
extension Expirer {
    /// The cost of a hash, in fields.
    private static let costOfHash: Int = 2
    /// Beyond the node's memory each page may be read from disk, on the loop.
    private static let coldCostFactor: Int = 16
    /// A damaged hash is tried again after this time, so that it does not hold up the expiries behind it.
    private static let retryMilliseconds: UInt64 = 10_000

    func expireFields(timer: [UInt8], in replica: Replica, budget: Int) -> Int {
        guard admission.admitsUpkeep(in: replica), replicator.hasRoom(replica), let version = replica.nextVersion else {
            return 0
        }
        let factor: Int = replicator.isBeyondMemory ? Self.coldCostFactor : 1
        let draft: Draft = writeSets.begin(version, of: replica).draft
        let hash: DraftEntry = draft.entry(FieldTimer.owner(of: timer, in: replica.slot))
        let removed: Int? =
            hash.fieldExpiry == nil
            ? 0 : executor.runner?.removeExpiredFields(of: hash, in: draft, countMax: max(budget / factor, 1))
        let retry: Timestamp = Timestamp(milliseconds: wallTime.milliseconds &+ Self.retryMilliseconds)
        draft.setTimer(of: hash, to: removed == nil ? retry : hash.fieldExpiry)
        writeSets.finish(of: replica)
        let change: LogEntry.Change = draft.change
        draft.end()
        if failure == nil, !integrity.stopIfCorrupt(replica) { replicator.propose(change, in: replica) }
        return (Self.costOfHash + (removed ?? 0)) * factor
    }

    /// Of database 0, and of the one that lives in the slot.
    func expiredKeys(of replica: Replica, at time: Timestamp) -> (zero: UInt64, database: UInt64) {
        let slot = replica.slot
        guard census.expiries.mayHaveExpired(slot, at: time) else { return (0, 0) }
        let count = store.expiryCount(in: slot, through: time)
        guard count > 0, !replica.tally.spaces.isEmpty else { return (UInt64(count), 0) }
        let expired =
            (try? store.expiries(in: slot, from: replica.soonestExpiry, countMax: min(count, KeyQueries.sortedMax))) ?? []
        var spaces = expired.map { Space(of: $0.key, in: slot) }
        // The marker counts those that are flushed too.
        if let marker = keyspace.committedFlush(in: slot) {
            for (index, expiry) in expired.enumerated()
            where keyspace.tableEntry(expiry.key, in: slot).map({ marker.hides(expiry.key, $0, in: slot) }) == true {
                spaces[index] = .flush
            }
        }
        return (UInt64(spaces.count { $0 == nil }), UInt64(spaces.count { $0 == .database }))
    }

    func announceExpiry(of key: [UInt8], isCollection: Bool, _ version: Version, in replica: Replica) {
        keyEvents.noteExpiry(of: key, version, in: replica)
        if isCollection { key.withUnsafeBytes { blockedClients.noteChange(of: $0, in: replica.slot) } }
    }

    /// Every tick. The round of the expirer also finds the garbage and the locks that an earlier leader has left.
    func runUpkeep() {
        keyspace.watchFlushes()
        expirer.onTick(led: replicator.ledSlots) { replica in
            collector.notice(replica)
            slotLocks.noticeLock(in: replica)
        }
    }

    /// Entries that this node has removed because their time was over.
    package var expiredKeys: UInt64 { expirer.removed }
}
