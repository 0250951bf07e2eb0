import TorcBase
import TorcModel
import TorcWire

/// Serves the fetches of nodes that copy or compare a shard, without starving clients.
///
/// Pieces of tables wait in a queue, the shards with the fewest copies first. A turn sends as much as the rate allows, but no more than
/// `supplyBytesPerTurnMax` and one piece, and nothing to a peer that has not taken what it was sent. Logs skip the queue: they are
/// short, and they are all that their receiver lacks.
package final class Supplier: ReplicationPart {
    /// How often a waiting receiver is told to keep waiting.
    private var tellInterval: Duration { settings.pullTimeout * 3 / 10 }

    /// The least that a piece counts against a turn's budget: an empty shard takes time too.
    private static let supplyBytesMin = 32 * 1024

    private var supplies: SupplyQueue

    init(_ settings: ReplicatorSettings, now: Instant) {
        supplies = SupplyQueue(countMax: settings.waitingFetchesMax, rate: settings.transferRate, now: now)
    }

    var waitingCount: Int { supplies.count }
    var isIdle: Bool { supplies.isEmpty }

    func onSessionClosed(with node: NodeID) { supplies.removeAll(of: node) }

    func enqueue(_ fetch: Fetch, from member: Member) {
        guard !supplies.append(fetch, from: member, now: now) else { return }
        supply(.refused, of: replica(fetch.shard), epoch: fetch.epoch, number: fetch.number, to: member)
    }

    /// Once a turn.
    func supplyWaiting() {
        var sent = 0
        while !supplies.isEmpty, sent < settings.supplyBytesPerTurnMax, let next = supplies.next(now: now, copiesThatTake) {
            let before = sync.counters.bytesSent
            serve(next.fetch, from: next.member)
            let bytes = Int(clamping: sync.counters.bytesSent &- before)
            supplies.noteSent(bytes)
            sent += max(bytes, Self.supplyBytesMin)
        }
    }

    /// The number of complete copies of the shard, as the fetch's priority. Nil if the receiver's connection is backed up, or the
    /// piece is still being read from disk.
    private func copiesThatTake(_ waiting: WaitingFetch) -> Int? {
        guard replicator.unsentBytes(to: waiting.member.node) < settings.supplyUnsentBytesMax else { return nil }
        if let key = waiting.fetch.want.cursor, !store.prepareChunk(of: waiting.fetch.shard.slot, after: key) { return nil }
        // Read replicas come last: no write depends on them.
        let isForReader = replicator.targets.readers.contains(waiting.member)
        return completeCopies(of: replica(waiting.fetch.shard)) + (isForReader ? Configuration.membersMax : 0)
    }

    /// Keeps waiting receivers from timing out, and pins the log that they will need.
    func tellWaiting() {
        for waiting in supplies.takeUntold(now: now, for: tellInterval) {
            let replica = replica(waiting.fetch.shard)
            pinLog(of: replica, for: waiting.member)
            supply(.later, of: replica, epoch: waiting.fetch.epoch, number: waiting.fetch.number, to: waiting.member)
        }
    }

    /// Only the leader knows which members are complete; elsewhere the living members count.
    private func completeCopies(of replica: Replica) -> Int {
        guard let leadership = replica.leadership else { return replicator.livingCopies(of: replica) }
        return 1 + leadership.flows.count { $0.isDeclared && replica.isMember($0.member) && isAlive($0.member) }
    }
}

extension Fetch.Want {
    /// Behind which key the table is to be read; nil: from its start, or not at all.
    fileprivate var cursor: [UInt8]? {
        switch self {
        case .log: nil
        case .copy(let after): after
        case .compare(let range, _), .difference(let range, _): range.after
        }
    }
}
