import TorcBase
import TorcModel

/// Sends steps of a relocation or a cross-slot transaction, a bounded number and size at a time. The latest goes first, so what was read is staged before more is read.
final class StepSender {
    private static let countMax = 512
    private static let bytesMax = 4 * Limits.piecePayloadMax

    private unowned let coordinator: Coordinator
    private let consistency: Consistency
    private var waiting: [(step: Operation, slot: Slot, bytes: Int, take: (Outcome) -> Void)] = []
    private var underWay = (count: 0, bytes: 0)
    private var goOn: (() -> Void)?

    init(_ coordinator: Coordinator, consistency: Consistency = .quorum) {
        (self.coordinator, self.consistency) = (coordinator, consistency)
    }

    /// - Parameter bytes: of it or of its answer, about.
    func add(_ step: RelocationStep, to slot: Slot, bytes: Int = 0, _ take: @escaping (Outcome) -> Void = { _ in }) {
        waiting.append((.relocation(step), slot, bytes, take))
    }

    func add(_ step: Operation, to slot: Slot, bytes: Int = 0, _ take: @escaping (Outcome) -> Void = { _ in }) {
        waiting.append((step, slot, bytes, take))
    }

    func dropUnsent() { waiting = [] }

    /// Sends what was added, and what is added when that is answered.
    func run(then goOn: @escaping () -> Void) {
        self.goOn = goOn
        sendSome()
    }

    private func sendSome() {
        while underWay.count < Self.countMax, underWay.bytes < Self.bytesMax, let (step, slot, bytes, take) = waiting.popLast() {
            underWay = (underWay.count + 1, underWay.bytes + bytes)
            coordinator.ask(step, of: [], in: slot, consistency: consistency) { [self] outcome in
                take(outcome)
                underWay = (underWay.count - 1, underWay.bytes - bytes)
                sendSome()
            }
        }
        if underWay.count == 0 { goOn.take()?() }
    }

    /// Tells the other locks of a decision that is committed, and has the home forget it if all have heard.
    /// - Parameter goOn: gets those that are still being worked off.
    func announce(
        _ home: SlotLock.ID, to others: [SlotLock.ID], each hear: @escaping (Slot, Outcome) -> Void = { _, _ in },
        then goOn: @escaping ([SlotLock.ID]) -> Void
    ) {
        var (ending, haveAllHeard) = ([SlotLock.ID](), true)
        for lock in others {
            add(.commit(lock.version), to: lock.slot) {
                hear(lock.slot, $0)
                switch $0 {
                case .written(_, _, .number(0)): break
                // It is not open any more, and nothing but this decision could end it.
                case .written, .refused(.interrupted): ending.append(lock)
                default: haveAllHeard = false
                }
            }
        }
        run { [unowned self] in
            if haveAllHeard, !others.isEmpty || !home.version.isTicket { coordinator.lockWatch.forgetSoon(home) }
            goOn(ending)
        }
    }
}
