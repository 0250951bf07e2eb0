import TorcModel
import TorcReplication
import TorcWire

/// Finds the resent writes that a later write of their connection has overtaken. That happens when a leader refuses a write without
/// logging it, runs the next one, and the refusal is lost.
///
/// Invariant: such a write never runs.
///
/// One search serves all the writes of a list, as long as they come in order and no earlier attempt can still run. A leader redirects
/// the attempts of an earlier epoch, and drops those of a closed link unless they have become long commands.
package final class OvertakenWrites: ReplicatorAccess {
    private struct Key: Hashable {
        let session: UInt64
        let lane: Lane
    }

    private struct Line {
        let writes: [ResentWrites.Write]
        var searches: [ShardID: Search] = [:]
    }

    private struct Search {
        let epoch: Epoch
        /// For each `ResentWrites.Write.slot`, the number of the last write that may have run.
        var lastRun: [Slot?: UInt64] = [:]
        /// The number of the last write that has used this search, in a partial shard for each slot.
        var lastAsked: [Slot?: UInt64] = [:]
    }

    package let replicator: Replicator
    private let lockTable: LockTable
    private var lines: [Key: Line] = [:]

    init(_ replicator: Replicator, _ lockTable: LockTable) { (self.replicator, self.lockTable) = (replicator, lockTable) }

    package func note(_ list: ResentWrites, from origin: Origin) {
        lines[Key(session: origin.session, lane: list.lane)] = list.writes.isEmpty ? nil : Line(writes: list.writes)
    }

    /// - Precondition: the write is resent, and the shard does not know its id.
    func contains(_ request: ForwardedRequest, from origin: Origin, _ replica: Replica) -> Bool {
        let key: Key = Key(session: origin.session, lane: request.lane)
        guard let writes = lines[key]?.writes else { return false }
        let order: Slot? = replica.isPartial ? request.slot : nil
        var search: Search =
            lines[key]?.searches.removeValue(forKey: replica.shard).flatMap {
                $0.epoch == replica.epoch && $0.lastAsked[order] ?? 0 <= request.number ? $0 : nil
            } ?? findRun(among: writes, sentSince: request.firstEpoch, in: replica)
        search.lastAsked[order] = request.number
        let isAttemptRunning: Bool = lockTable.longCommands.contains { command in
            command.request.lane == request.lane && !replicator.isOpen(command.origin)
        }
        if !isAttemptRunning { lines[key]?.searches[replica.shard] = search }
        return [nil, request.slot].contains { search.lastRun[$0] ?? 0 > request.number }
    }

    private func findRun(among writes: [ResentWrites.Write], sentSince epoch: Epoch, in replica: Replica) -> Search {
        var found: Search = Search(epoch: replica.epoch)
        for write in writes where write.slot.map(replica.holds) ?? true {
            if replica.findRequest(write.id) != nil || replica.testMarks({ $0.mayHaveForgotten(write.id, firstEpoch: epoch) }) {
                found.lastRun[write.slot] = write.number
            }
        }
        return found
    }

    /// Forgets the lists of closed links.
    func onTick() {
        if !lines.isEmpty { lines = lines.filter { replicator.isOpen(Origin(session: $0.key.session)) } }
    }
}

extension Replicator {
    /// Whether the link that a request came on is still open.
    func isOpen(_ origin: Origin) -> Bool { origin == .coordinator || peers[origin] != nil }
}
