import TorcBase
import TorcModel
import TorcReplication
import TorcRequests

/// FLUSHDB or FLUSHALL in a ring of several shards: a `ParallelCommit` that locks each shard whole, and leaves a `FlushMarker` in each.
///
/// Invariant: a part is valid only in the epoch that it names, so the parts of an attempt that commits have covered all `slots`.
final class RingFlush {
    /// While nodes join or leave, some shard changes its epoch all the time, and that ends the attempt.
    private static let timeoutsMax: Int = 8

    private unowned let coordinator: Coordinator
    private let request: CrossSlotRequest
    private let scope: FlushScope
    /// Nil for all. They are fixed at the start, since a leadership may move between two attempts.
    private let slots: SlotSet?
    private let since: Instant
    /// It stays the same in all attempts, so that a flush that keeps losing becomes the oldest transaction.
    private let age: Timestamp
    private var attemptCount: Int = 0

    init(_ request: CrossSlotRequest, _ scope: FlushScope, at coordinator: Coordinator) {
        (self.request, self.scope, self.coordinator) = (request, scope, coordinator)
        (since, age) = (coordinator.replicator.now, coordinator.replicator.wallTime)
        let own: [Replica] = Self.shards(of: coordinator.replicator).filter { $0.primary == coordinator.replicator.me }
        slots = request.procedure?.flushesOwnShards == true ? own.reduce(into: SlotSet()) { $0.formUnion($1.slots) } : nil
    }

    private var replicator: Replicator { coordinator.replicator }

    private static func shards(of replicator: Replicator) -> [Replica] {
        replicator.cover(of: 0..<Slot.count).map { replicator.replica($0.slot) }
    }

    func attempt() {
        attemptCount += 1
        guard !coordinator.isAbandoned(request.token) else { return end(with: .abandoned) }
        guard !coordinator.service.isOneShard else { return end(with: .busy("the ring has just become one shard")) }
        let replicas: [Replica] = Self.shards(of: replicator).filter { slots?.contains(where: $0.holds) != false }
        guard slots == nil || replicas.reduce(0, { $0 + $1.slotCount }) == slots?.count, !replicas.isEmpty else {
            return end(with: .busy("this node's slots have just changed"))
        }
        guard replicator.knowsAllShards, replicas.allSatisfy(replicator.canVote) else {
            return retry(orAfter: 1, .unavailable("a shard has no leader, or no majority"))
        }
        let id: TransactionID = TransactionID(startedAt: age, request: coordinator.crossSlot.nextID())
        var parts: [ParallelCommit.Participant] = replicas.map { ParallelCommit.Participant($0, at: $0.firstSlot, in: id) }
        for index in parts.indices { parts[index].part.flush = scope }
        let commit: ParallelCommit = ParallelCommit(of: parts, as: id.request, request.consistency, at: coordinator)
        let onEnd: (ParallelCommit.End) -> Void = { [self] result in
            switch result {
            case .done: succeed(at: commit.participants.first { replicator.replica($0.anchor).holds(request.slot) }?.version)
            case .unfit(.full(let reason)): end(with: .full(reason))
            case .lost, .unfit: retry(orAfter: Self.timeoutsMax, .busy("a long command or other transactions hold some keys"))
            case .failed(let outcome), .repeated(let outcome): end(with: outcome)
            }
        }
        commit.lock(onEnd: onEnd) { commit.prepare(onCommitted: {}, onEnd: onEnd) }
    }

    private func retry(orAfter timeouts: Int, _ failure: Outcome) {
        guard replicator.now.since(since) < replicator.settings.requestTimeout * timeouts else { return end(with: failure) }
        coordinator.crossSlot.retry(after: attemptCount) { [self] in attempt() }
    }

    private func succeed(at version: Version?) {
        var reply: ProcedureReply = ProcedureReply()
        Array("+OK\r\n".utf8).withUnsafeBytes { reply.append(reply: $0) }
        coordinator.crossSlot.noteCompleted(1)
        end(with: .written(version: version ?? .zero, timestamp: replicator.wallTime, result: .reply(reply.bytes)))
    }

    private func end(with outcome: Outcome) { coordinator.crossSlot.conclude(request, with: outcome) }
}
