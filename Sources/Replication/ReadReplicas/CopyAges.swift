import TorcBase
import TorcModel

/// How old the copies of a reader may be.
///
/// Invariant: the copy of a slot shows all that was committed, and that clients had heard of, when `latest` says. So what is read
/// in it is at most as old as the time since.
struct CopyAges {
    /// How often the others are asked.
    private static let questionInterval = Duration.milliseconds(500)

    private var latest = [Instant](repeating: .zero, count: Slot.count)
    /// When the reader began to follow the slot's stream: an answer to a question from before says nothing of what was missed
    /// until then.
    private var followedSince = [Instant](repeating: .zero, count: Slot.count)
    private var nextQuestionAt = Instant.zero

    /// Whether to ask now.
    mutating func mustAsk(now: Instant) -> Bool {
        guard now >= nextQuestionAt else { return false }
        nextQuestionAt = now + Self.questionInterval
        return true
    }

    mutating func follow(_ slot: Slot, since now: Instant) { followedSince[slot.index] = now }

    /// The copy has all that there was then.
    mutating func freshen(_ slot: Slot, askedAt: Instant) {
        guard askedAt > followedSince[slot.index] else { return }
        latest[slot.index] = max(latest[slot.index], askedAt)
    }

    /// Nil: nothing is known of it yet.
    func age(of slot: Slot, now: Instant) -> Duration? {
        latest[slot.index] == .zero ? nil : now.since(latest[slot.index])
    }

    /// That of the oldest copy; nil: of one nothing is known yet.
    func oldest(of slots: SlotSet, now: Instant) -> Duration? {
        var oldest = Duration.zero
        for slot in slots {
            guard let age = age(of: slot, now: now) else { return nil }
            oldest = max(oldest, age)
        }
        return slots.isEmpty ? nil : oldest
    }
}
