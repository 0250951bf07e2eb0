import TorcClient
import TorcConsole

/// How far what is under way in the ring has come, in a line, and how long it takes yet.
struct MoveProgress {
    private var copies = Countdown()
    private var bytes = Countdown()
    private var slots = Countdown()

    /// By the pace so far, at first by the ring's own estimate.
    mutating func line(for plan: TorcPlan, at now: ContinuousClock.Instant) -> String {
        copies.note(plan.copies, at: now)
        bytes.note(plan.bytes, at: now)
        let seconds = copies.seconds(at: now).map { max($0, bytes.seconds(at: now) ?? 0) } ?? plan.seconds
        return "\(copies.done) of \(copies.total) copies have moved; \(Amount.bytes(plan.bytes)) left\(Self.words(seconds))"
    }

    /// Where no copies move: what else waits, of which the first kind is shown.
    /// - Parameter waiting: not empty.
    mutating func line(for waiting: [WaitingSum], at now: ContinuousClock.Instant) -> String {
        slots.note(waiting.reduce(0) { $0 + UInt64($1.slots) }, at: now)
        guard slots.left > 0 else { return waiting[0].text }
        return "\(waiting[0].text); \(slots.done) of \(slots.total) slots are done\(Self.words(slots.seconds(at: now)))"
    }

    private static func words(_ seconds: UInt64?) -> String { seconds.map { ", about \(Amount.seconds($0))" } ?? "" }
}
