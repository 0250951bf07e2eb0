import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing

/// Deletes the votes of finished transactions, and resolves those that a coordinator has left in the shards that this node leads.
///
/// | the participants answer | a prepared vote | a committed vote |
/// |---|---|---|
/// | one is committed, or all are prepared | is committed | stays while any is prepared |
/// | one is absent, and none is committed | is aborted | |
///
/// Invariant: a committed vote is deleted only once no participant is prepared. So an absent one was never prepared, as far as a prepared
/// one can tell.
final class VoteRecovery: CoordinatorPart {
    /// Finished votes wait this long for a commit to go with.
    private static let interval: Duration = .milliseconds(100)

    private var finished: [Slot: (attempts: [RequestID], since: Instant)] = [:]
    private var inquiries: Set<RequestID> = []
    private var nextCheckAt: Instant = .zero

    var isIdle: Bool { finished.isEmpty }

    /// All participants have committed the attempt.
    func forgetSoon(_ attempt: RequestID, at anchors: some Sequence<Slot>) {
        for anchor in anchors { finished[anchor, default: ([], replicator.now)].attempts.append(attempt) }
    }

    func takeFinished(at anchor: Slot) -> [RequestID] { finished.removeValue(forKey: anchor)?.attempts ?? [] }

    func onTick() {
        guard !finished.isEmpty || !service.votes.isEmpty, replicator.now >= nextCheckAt else { return }
        nextCheckAt = replicator.now + Self.interval
        for anchor in finished.filter({ replicator.now.since($1.since) >= Self.interval }).keys.sorted() {
            ask(.forget(takeFinished(at: anchor)), of: anchor)
        }
        for transaction in service.votes.abandoned() where inquiries.insert(transaction.attempt).inserted { inquire(transaction) }
    }

    private func inquire(_ transaction: VoteTable.Abandoned) {
        var standings: [BundleStep.Standing?] = []
        var isResolved: Bool = false
        for anchor in transaction.participants {
            ask(.inquire(transaction.attempt), of: anchor) { [unowned self] outcome in
                standings.append(BundleStep.Standing(outcome))
                let isComplete: Bool = standings.count == transaction.participants.count
                if isComplete { inquiries.remove(transaction.attempt) }
                if !isResolved { isResolved = resolve(transaction, by: standings, isComplete: isComplete) }
            }
        }
    }

    /// One committed or absent vote settles it, so a shard that is down delays only the transactions that depend on its answer.
    private func resolve(_ transaction: VoteTable.Abandoned, by standings: [BundleStep.Standing?], isComplete: Bool) -> Bool {
        let attempt: RequestID = transaction.attempt
        guard !transaction.prepared.isEmpty else {
            guard isComplete, standings.allSatisfy({ $0 == .committed || $0 == .absent }) else { return false }
            forgetSoon(attempt, at: transaction.committed)
            return true
        }
        let isCommitted: Bool = standings.last == .committed || isComplete && standings.allSatisfy { $0 == .prepared }
        guard isCommitted || standings.last == .absent else { return false }
        for anchor in transaction.prepared { ask(isCommitted ? .commit(attempt, forgetting: []) : .abort(attempt), of: anchor) }
        return true
    }

    private func ask(_ step: BundleStep, of anchor: Slot, _ onOutcome: @escaping (Outcome) -> Void = { _ in }) {
        coordinator.ask(.crossSlot(.bundle(step)), of: [], in: anchor, onOutcome)
    }
}

extension BundleStep.Standing {
    fileprivate init?(_ outcome: Outcome) {
        guard case .answer(.count(let number)) = outcome else { return nil }
        self.init(rawValue: number)
    }
}
