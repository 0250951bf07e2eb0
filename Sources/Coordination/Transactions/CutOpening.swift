import TorcBase
import TorcModel
import TorcReplication
import TorcRequests

/// Opens the `Cut` of a backup, so that it is one moment in all shards (docs/design/backup.md#one-moment).
///
///     lock all shards against writes ──▶ open the cut ──▶ mark and free each shard ──▶ answer
///
/// Invariant: the cut is given out only if every shard was marked under a lock that it held while all others were locked too. So no
/// write that the cut has can depend on one that it lacks.
final class CutOpening {
    private unowned let coordinator: Coordinator
    private let locks: HeldLocks
    private let slot: Slot
    private let since: Instant
    /// Nil once the client is answered.
    private var token: UInt64?
    private var number: UInt64?
    /// A mark frees its shard as soon as it is in the log, so nobody waits for its commit.
    private var isMarking: Bool = false

    /// - Parameter slot: its leader numbers the cuts.
    init(in slot: Slot, token: UInt64, at coordinator: Coordinator) {
        (self.slot, self.token, self.coordinator) = (slot, token, coordinator)
        (locks, since) = (HeldLocks(at: coordinator), coordinator.replicator.now)
    }

    private var replicator: Replicator { coordinator.replicator }
    var isOver: Bool { token == nil }

    func begin() {
        // One shard is marked by the first read, all at once.
        guard !coordinator.service.isOneShard else { return open() }
        let cover: [(slot: Slot, span: SlotFetch.Span?)] = replicator.cover(of: 0..<Slot.count)
        guard cover.allSatisfy({ replicator.canVote(replicator.replica($0.slot)) }) else { return fail("a shard has no leader") }
        var fetch: SlotFetch = SlotFetch(
            for: TransactionID(startedAt: replicator.wallTime, request: coordinator.crossSlot.nextID()))
        (fetch.isShared, fetch.isBrief) = (true, true)
        let steps: StepSender = StepSender(coordinator)
        for (slot, span) in cover {
            fetch.span = span
            steps.add(.crossSlot(.fetch(fetch)), to: slot) { [self, fetch] outcome in
                guard case .answer(.fetched(let answer)) = outcome else { return fail(after: outcome) }
                _ = locks.note(answer, to: fetch, from: slot)
                if isOver { locks.releaseAll() }
            }
        }
        steps.run { [self] in if !isOver { open() } }
    }

    /// All writes wait for the locks, so a shard that is slow to grant its own is not waited for.
    func onTick() {
        guard !locks.isEmpty, !isMarking, replicator.now.since(since) >= replicator.settings.failoverAfter / 2 else { return }
        fail("a shard is slow to answer")
    }

    private func open() {
        coordinator.ask(.query(.openCut), of: [], in: slot) { [self] outcome in
            guard case .answer(.count(let opened)) = outcome else { return fail(after: outcome) }
            number = opened
            guard !isOver, locks.isEmpty == coordinator.service.isOneShard else {
                return fail("the ring has just changed its shards")
            }
            mark(with: opened)
        }
    }

    private func mark(with number: UInt64) {
        isMarking = true
        let steps: StepSender = StepSender(coordinator)
        for span in locks.spans {
            steps.add(.crossSlot(.markCut(span.version, number)), to: span.slot) { [self] in
                if case .written = $0 { locks.spans.removeAll { $0 == span } } else { fail(after: $0) }
            }
        }
        steps.run { [self] in end(with: .answer(.count(number))) }
    }

    private func fail(after outcome: Outcome) { fail(outcome.unavailability ?? "a transaction or failover came in between") }

    private func fail(_ reason: String) {
        locks.releaseAll()
        if let number = number.take() { coordinator.ask(.query(.closeCut(number)), of: [], in: slot) { _ in } }
        end(with: .busy("the shards could not be stopped at one moment: \(reason)"))
    }

    private func end(with outcome: Outcome) {
        if let token = token.take() { coordinator.replies.complete(token, with: outcome, servedBy: replicator.me.node) }
    }
}
