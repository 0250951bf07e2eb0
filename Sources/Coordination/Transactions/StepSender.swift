import TorcBase
import TorcModel

/// Sends the steps of a cross-slot transaction, and bounds the number and size of those in flight. The newest
/// step goes first, so data that was read is staged before more is read.
final class StepSender {
    private static let countMax = 512
    private static let bytesMax = 4 * Limits.piecePayloadMax

    private unowned let coordinator: Coordinator
    private let consistency: Consistency
    private var waiting: [(step: Operation, slot: Slot, bytes: Int, onOutcome: (Outcome) -> Void)] = []
    private var inFlight = (count: 0, bytes: 0)
    private var completion: (() -> Void)?

    init(_ coordinator: Coordinator, consistency: Consistency = .quorum) {
        (self.coordinator, self.consistency) = (coordinator, consistency)
    }

    func add(_ step: LockStep, to slot: Slot, _ onOutcome: @escaping (Outcome) -> Void = { _ in }) {
        add(.lock(step), to: slot, onOutcome)
    }

    /// - Parameter bytes: the approximate size of the step or of its answer.

    func add(_ step: Operation, to slot: Slot, bytes: Int = 0, _ onOutcome: @escaping (Outcome) -> Void = { _ in }) {
        waiting.append((step, slot, bytes, onOutcome))
    }

    func dropUnsent() { waiting = [] }

    /// Sends all steps, including those that their callbacks add.
    func run(then completion: @escaping () -> Void) {
        self.completion = completion
        sendSome()
    }

    private func sendSome() {
        while inFlight.count < Self.countMax, inFlight.bytes < Self.bytesMax,
            let (step, slot, bytes, onOutcome) = waiting.popLast()
        {
            inFlight = (inFlight.count + 1, inFlight.bytes + bytes)
            coordinator.ask(step, of: [], in: slot, consistency: consistency) { [self] outcome in
                onOutcome(outcome)
                inFlight = (inFlight.count - 1, inFlight.bytes - bytes)
                sendSome()
            }
        }
        if inFlight.count == 0 { completion.take()?() }
    }

    /// Commits the other participants' locks. Once all have acknowledged, the home deletes its decision record.
    func announce(
        _ home: SlotLock.ID, to others: [SlotLock.ID], each onOutcome: @escaping (Slot, Outcome) -> Void = { _, _ in },
        then completion: @escaping () -> Void
    ) {
        var isAcknowledgedByAll: Bool = true
        for lock in others {
            add(.commit(lock.version), to: lock.slot) {
                onOutcome(lock.slot, $0)
                switch $0 {
                // The lock is no longer open, and only this decision could have ended it.
                case .written, .refused(.interrupted): break
                default: isAcknowledgedByAll = false
                }
            }
        }
        run { [unowned self] in
            if isAcknowledgedByAll, !others.isEmpty { coordinator.lockRecovery.forgetSoon(home) }
            completion()
        }
    }
}
