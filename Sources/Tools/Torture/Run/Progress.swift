/// Says what is being done: each fault, and now and then how far things are.
final class Progress {
    private static let interval: UInt64 = 10_000
    private var shownAt: UInt64 = 0
    private let began: SuspendingClock.Instant = .now

    private var milliseconds: UInt64 { UInt64(began.duration(to: .now) / .milliseconds(1)) }

    func show(
        _ phase: TortureRun.Phase, _ counters: WorkloadCounters, faults: [FaultKind: Int], ring: TortureRing,
        waits: String?
    ) {
        guard milliseconds >= shownAt + Progress.interval else { return }
        shownAt = milliseconds
        let members = ring.members
        note(
            "\(phase.rawValue): \(counters.answered) operations answered, \(faults.values.reduce(0, +)) faults, "
                + "\(members.count { !$0.isDisturbed }) of \(members.count) nodes undisturbed"
                + (waits.map { "; waits: \($0)" } ?? ""))
    }

    func note(_ text: String) {
        let tenths = milliseconds / 100
        Terminal.say("\(tenths / 10).\(tenths % 10) s  \(text)")
    }
}
