import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// The leader's append path, for clients and upkeep alike.
///
/// Invariant: an entry gets `Replica.nextVersion`, in a log that this node leads, has opened and has not sealed.
extension Replicator {
    /// When an entry is synced and sent to the members.
    package enum Sending {
        case now
        /// Also in this turn, behind whatever else the members lack.
        case atEndOfTurn
        /// Within `asyncDelay`, together with others. The caller answers without waiting for the commit.
        case delayed
    }

    package func propose(_ entry: LogEntry, in replica: Replica, _ leadership: Leadership, sending: Sending = .now) {
        check(entry.version == replica.nextVersion, "an entry has the next version")
        check(!leadership.isOpening && !replica.isSealed, "only an open, unsealed leader appends")
        let previous: Version = replica.log.position
        replica.share()
        addToLog(entry, of: replica)
        guard sending != .delayed else {
            leadership.earlyWindow.note(entry.version, commit: replica.log.commit, now: now)
            return unsent.add(bytes: entry.size, of: replica.shard, now: now, delay: settings.asyncDelay)
        }
        awaitDurability(of: replica)
        if sending == .now { stream(entry, after: previous, of: replica, leadership) } else { untold.insert(replica.shard) }
    }

    /// Proposes a change that no client has asked for.
    /// - Returns: its version; nil if this node cannot append.
    @discardableResult
    package func propose(_ change: LogEntry.Change, key: [UInt8] = [], in replica: Replica) -> Version? {
        guard failure == nil, let leadership = replica.leadership, let version = replica.nextVersion else { return nil }
        let entry: LogEntry = LogEntry(
            version: version, request: RequestID(own: version), timestamp: wallTime, key: key, change: change)
        propose(entry, in: replica, leadership, sending: .atEndOfTurn)
        return version
    }

    /// Sends the shard's delayed entries in this turn, since a read waits for their commit.
    package func hurryDelayed(in replica: Replica) { unsent.hurry(replica.shard, now: now) }

    /// Whether so few writes are under way that one more may begin.
    package func hasRoom(_ replica: Replica) -> Bool {
        replica.log.pendingCount < Limits.pendingWritesPerSlotMax && replica.log.pendingBytes < Limits.pendingBytesPerSlotMax
    }

    /// They also leave with any batch that is synced anyway. So they are durable before a promise that names their position.
    @inline(__always)
    func sendUnsentWritesIfDue() { if let time = unsent.dueAt, time <= now || batch.isAwaited { sendUnsentWrites() } }

    func sendUnsentWrites() {
        for replica in unsent.take().map(replica) {
            if replica.log.durable < replica.log.position { awaitDurability(of: replica) }
            untold.insert(replica.shard)
        }
    }

    // MARK: Past the log

    /// - Parameter leavesEntry: whether an entry of the table has `version`.
    @inline(__always)
    package func pass(_ replica: Replica, to version: Version, leavesEntry: Bool = false) {
        replica.log.pass(to: version)
        if store.logBypass == .whileAlone { passed.add(now: now) }
        if leavesEntry { markProgressLate(of: replica) } else { markProgress(of: replica) }
        batch.noteChange()
    }

    /// The batch that must be durable before anything leaves this node that might show what went past the log; nil: what
    /// did is durable.
    package var unsettled: Ticket? { passed.areNone ? nil : passed.awaited(durable: store.durable) }

    /// Everybody waits where the disk does: worth a line.
    func warnOfStall() {
        if passed.mustWarn(now: now) { notice(.warning("all answers wait for the disk, which has been behind for a second")) }
    }

    /// What went past the log may have become durable.
    func settle() {
        guard !passed.areNone else { return }
        for item in passed.settle(durable: store.durable) where peers[item.node]?.session == item.session {
            outbox.send(item.message, to: item.node)
        }
    }
}
