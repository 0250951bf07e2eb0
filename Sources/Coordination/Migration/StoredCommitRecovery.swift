import TorcBase
import TorcReplication
import TorcRequests
import TorcServing

/// Ends the two-phase commits that a data format before 18 has left in the slots that this node leads (`StoredCommits`). The *home* of such a
/// commit is the slot that records its decision.
///
/// | found | action |
/// |---|---|
/// | the open lock of a home | it is aborted, since its coordinator is gone |
/// | a decision | the locks that it lists are committed, and then it is deleted |
/// | any other open lock | its home is asked; it is aborted if that has neither its lock nor its decision |
///
/// Invariant: only a home aborts without asking.
final class StoredCommitRecovery: CoordinatorPart {
    private static let interval: Duration = .milliseconds(100)

    private var nextCheckAt: Instant = .zero
    /// Homes that are being asked, and those whose decisions are being announced.
    private var asked: Set<SlotLock.ID> = []
    private var announced: Set<SlotLock.ID> = []

    func onTick() {
        guard !service.storedCommits.isEmpty, replicator.now >= nextCheckAt else { return }
        nextCheckAt = replicator.now + Self.interval
        var inDoubt: [SlotLock.ID: [SlotLock.ID]] = [:]
        service.storedCommits.check(decision: { announce($0, to: $1) }) { lock in
            if lock.home == lock.id {
                end([lock.id], commits: false) { _ in }
            } else {
                inDoubt[lock.home, default: []].append(lock.id)
            }
        }
        for (home, locks) in inDoubt.sorted(by: { $0.value[0].slot < $1.value[0].slot }) { ask(home, for: locks) }
    }

    private func ask(_ home: SlotLock.ID, for locks: [SlotLock.ID]) {
        guard asked.insert(home).inserted else { return }
        coordinator.ask(.lock(.ask(home.version)), of: [], in: home.slot) { [unowned self] outcome in
            // A relocation's lock may have been taken again after the decision, which then does not list it.
            let isCommitted: Bool = outcome == .answer(.count(LockStep.Standing.decided.rawValue)) && home.version.isTicket
            let isGone: Bool = outcome == .answer(.count(LockStep.Standing.gone.rawValue))
            end(isCommitted || isGone ? locks : [], commits: isCommitted) { [unowned self] _ in asked.remove(home) }
        }
    }

    private func announce(_ home: SlotLock.ID, to others: [SlotLock.ID]) {
        guard announced.insert(home).inserted else { return }
        end(others, commits: true) { [unowned self] haveAllEnded in
            announced.remove(home)
            if haveAllEnded { coordinator.ask(.lock(.forget(home.version)), of: [], in: home.slot) { _ in } }
        }
    }

    private func end(_ locks: [SlotLock.ID], commits: Bool, then completion: @escaping (_ haveAllEnded: Bool) -> Void) {
        let steps: StepSender = StepSender(coordinator)
        var haveAllEnded: Bool = true
        for lock in locks {
            steps.add(.lock(commits ? .commit(lock.version) : .abort(lock.version)), to: lock.slot) { outcome in
                switch outcome {
                case .written, .refused(.interrupted): break
                default: haveAllEnded = false
                }
            }
        }
        steps.run { completion(haveAllEnded) }
    }
}
