import TorcBase
import TorcModel
import TorcReplication
import TorcServing

/// Ends what drivers have left in the slots that this node leads.
///
/// | what is there | what is done |
/// |---|---|
/// | the open lock of a home whose driver is silent | it is aborted |
/// | a decision whose driver is silent | it is announced |
/// | any other open lock | its home is asked; it is aborted if that has neither its lock, its reservation nor its decision |
/// | the same of a transaction whose home has decided | it is committed |
///
/// Invariant: only a home goes by time.
final class LockWatch {
    private static let interval = Duration.milliseconds(100)

    private unowned let coordinator: Coordinator
    private var nextLookAt = Instant.zero
    /// Homes that are being asked, and those whose decisions are being announced.
    private var asked = Set<SlotLock.ID>()
    private var announced = Set<SlotLock.ID>()
    /// Decisions that all their slots have heard of.
    private var finished: [SlotLock.ID] = []

    init(at coordinator: Coordinator) { self.coordinator = coordinator }

    private var replicator: Replicator { coordinator.replicator }
    private var service: ShardService { coordinator.service }

    /// Nobody waits for that, so it shares the syncs of this node's next transaction, or waits for the tick.
    func forgetSoon(_ home: SlotLock.ID) { finished.append(home) }

    func forgetFinished() {
        for home in exchange(&finished, with: []) {
            coordinator.ask(.relocation(.forget(home.version)), of: [], in: home.slot) { _ in }
        }
    }

    func onTick() {
        forgetFinished()
        guard service.slotLocks.hasLocks, replicator.now >= nextLookAt else { return }
        nextLookAt = replicator.now + Self.interval
        var inDoubt: [SlotLock.ID: [SlotLock.ID]] = [:]
        service.slotLocks.findAbandoned(decision: { announce($0, to: $1) }) { lock in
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
        coordinator.ask(.relocation(.ask(home.version)), of: [], in: home.slot) { [unowned self] in
            let standing: RelocationStep.Standing? = RelocationStep.Standing($0)
            let isCommitted: Bool = standing == .decided && home.version.isTicket
            end(standing == .gone || isCommitted ? locks : [], commits: isCommitted) { [unowned self] in asked.remove(home) }
        }
    }

    private func end(_ locks: [SlotLock.ID], commits: Bool, then goOn: @escaping () -> Void) {
        let steps = StepSender(coordinator)
        for lock in locks { steps.add(commits ? .commit(lock.version) : .abort(lock.version), to: lock.slot) }
        steps.run(then: goOn)
    }

    private func announce(_ home: SlotLock.ID, to others: [SlotLock.ID]) {
        guard announced.insert(home).inserted else { return }
        StepSender(coordinator).announce(home, to: others, then: { [unowned self] _ in announced.remove(home) })
    }
}
