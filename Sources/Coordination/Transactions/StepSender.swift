import TorcBase
import TorcModel
import TorcRequests

/// Sends the steps of a cross-slot transaction, and bounds the number and size of those in flight. The newest
/// step goes first, so data that was read is staged before more is read.
final class StepSender {
    private static let countMax = 512
    static let bytesMax: Int = 4 * Limits.piecePayloadMax

    private unowned let coordinator: Coordinator
    private let consistency: Consistency
    private var waiting: [(step: Operation, slot: Slot, bytes: Int, onOutcome: (Outcome) -> Void)] = []
    private var inFlight = (count: 0, bytes: 0)
    private var completion: (() -> Void)?

    init(_ coordinator: Coordinator, consistency: Consistency = .quorum) {
        (self.coordinator, self.consistency) = (coordinator, consistency)
    }

    /// - Parameter bytes: the approximate size of the step or of its answer.
    func add(_ step: Operation, to slot: Slot, bytes: Int = 0, _ onOutcome: @escaping (Outcome) -> Void = { _ in }) {
        waiting.append((step, slot, bytes, onOutcome))
    }

    var hasUnsent: Bool { !waiting.isEmpty }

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
}
