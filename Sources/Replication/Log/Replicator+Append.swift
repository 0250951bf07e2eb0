import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// The leader's append path, for clients and upkeep alike. A shard with one member takes it too.
///
/// Invariant: an entry gets `Replica.nextVersion`, in a log that this node leads, has opened and has not sealed.
extension Replicator {
    /// Appends an entry, which is synced and sent to the members in this turn.
    /// - Parameter isDelayed: do that within `asyncDelay` instead. The caller answers without waiting for the commit.
    package func propose(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership, isDelayed: Bool = false) {
        check(entry.version == replica.nextVersion, "an entry has the next version")
        check(!leadership.isOpening && !replica.isSealed, "only an open, unsealed leader appends")
        let previous: Version = replica.log.position
        addToLog(entry, of: replica)
        guard !isDelayed else {
            return unsent.add(bytes: entry.size, of: replica.shard, now: now, delay: settings.asyncDelay)
        }
        awaitDurability(of: replica)
        stream(entry, after: previous, of: replica, leadership)
    }

    /// Proposes a change that no client has asked for.
    /// - Returns: its version; nil if this node cannot append.
    @discardableResult
    package func propose(_ change: LogEntry.Change, key: [UInt8] = [], in slot: Slot) -> Version? {
        let replica: Replica = replica(slot)
        guard failure == nil, let leadership = replica.leadership, let version = replica.nextVersion else { return nil }
        let entry: LogEntry = LogEntry(
            version: version, request: RequestID(own: version), timestamp: wallTime, key: key,
            change: change.placed(under: key, in: slot))
        propose(entry, in: replica, leadership)
        return version
    }

    /// Sends the shard's delayed entries in this turn, since a read waits for their commit.
    package func hurryDelayed(in replica: Replica) { unsent.hurry(replica.shard, now: now) }

    /// Whether the shard is below its limits on pending writes.
    package func hasRoom(_ replica: Replica) -> Bool {
        replica.log.pendingCount < settings.pendingWritesMax && replica.log.pendingBytes < Limits.pendingBytesPerSlotMax
    }

    /// They also leave with any batch that is synced anyway. So they are durable before a promise that names their position.
    @inline(__always)
    func sendUnsentWritesIfDue() { if let time = unsent.dueAt, time <= now || batch.isAwaited { sendUnsentWrites() } }

    func sendUnsentWrites() {
        for replica in unsent.take().map(replica) {
            if replica.log.durable < replica.log.position { awaitDurability(of: replica) }
            streamAgenda.insert(replica.shard)
        }
    }
}
