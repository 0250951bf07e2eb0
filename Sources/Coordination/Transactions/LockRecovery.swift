import TorcBase
import TorcModel
import TorcReplication
import TorcServing

/// Resolves the locks and decisions that failed drivers have left in the slots that this node leads.
///
/// | found | action |
/// |---|---|
/// | the open lock of a home whose driver is silent | it is aborted |
/// | a decision whose driver is silent | it is announced |
/// | any other open lock | its home is asked; it is aborted if that has neither its lock, its reservation nor its decision |
/// | an open lock of a transaction whose home has decided | it is committed |
///
/// Invariant: only a home aborts on a timeout.
final class LockRecovery: CoordinatorPart {
    private static let interval = Duration.milliseconds(100)

    private var nextCheckAt = Instant.zero
    /// Homes that are being asked, and those whose decisions are being announced.
    private var asked = Set<SlotLock.ID>()
    private var announced = Set<SlotLock.ID>()
    /// Decisions that all participants have acknowledged.
    private var finished: [SlotLock.ID] = []

    /// Deleting a decision is not urgent, so it shares the syncs of this node's next transaction, or waits for the tick.
    func forgetSoon(_ home: SlotLock.ID) { finished.append(home) }

    func forgetFinished() {
        for home in exchange(&finished, with: []) {
            coordinator.ask(.lock(.forget(home.version)), of: [], in: home.slot) { _ in }
        }
    }

    func onTick() {
        forgetFinished()
        guard service.slotLocks.hasLocks, replicator.now >= nextCheckAt else { return }
        nextCheckAt = replicator.now + Self.interval
        var inDoubt: [SlotLock.ID: [SlotLock.ID]] = [:]
        service.lockResolver.findAbandoned(decision: { announce($0, to: $1) }) { lock in
            if lock.home == lock.id || replicator.has(.unlockUnasked) {
                end([lock.id], commits: false) {}
            } else {
                inDoubt[lock.home, default: []].append(lock.id)
            }
        }
        for (home, locks) in inDoubt.sorted(by: { $0.value[0].slot < $1.value[0].slot }) { ask(home, for: locks) }
    }

    private func ask(_ home: SlotLock.ID, for locks: [SlotLock.ID]) {
        guard asked.insert(home).inserted else { return }
        coordinator.ask(.lock(.ask(home.version)), of: [], in: home.slot) { [unowned self] in
            let standing: LockStep.Standing? = LockStep.Standing($0)
            let isCommitted: Bool = standing == .decided && home.version.isTicket
            guard standing == .gone || isCommitted else {
                asked.remove(home)
                return
            }
            end(locks, commits: isCommitted) { [unowned self] in
                asked.remove(home)
                service.slotLocks.checkAllSoon()
            }
        }
    }

    private func end(_ locks: [SlotLock.ID], commits: Bool, then completion: @escaping () -> Void) {
        let steps = StepSender(coordinator)
        for lock in locks { steps.add(commits ? .commit(lock.version) : .abort(lock.version), to: lock.slot) }
        steps.run(then: completion)
    }

    private func announce(_ home: SlotLock.ID, to others: [SlotLock.ID]) {
        guard announced.insert(home).inserted else { return }
        StepSender(coordinator).announce(home, to: others, then: { [unowned self] in announced.remove(home) })
    }
}

extension LockStep.Standing {
    /// Nil if the slot did not answer the question.
    fileprivate init?(_ outcome: Outcome) {
        guard case .answer(.count(let number)) = outcome else { return nil }
        self.init(rawValue: number)
    }
}
