import TorcModel

/// Which slots are to be looked at (`Replicator.step`), and when.
///
/// Invariant: a turn looks at all slots to which something has happened, and at no more than `reviewsPerTurnMax` of the others: all
/// 16,384 at once would hold up the clients.
struct SlotAgenda {
    private let reviewsPerTurnMax: Int
    /// How many reviews may still begin in this turn.
    private var reviewsLeft: Int
    /// Slots that are looked at a few in each turn, since the ring or a connection has changed.
    private var reviews = SlotSet()
    /// Those of them whose primary is to hear where this node stands.
    private var introductions = SlotSet()
    /// Slots that are looked at before this turn ends.
    private var due = SlotSet()
    /// Slots that wait for time to pass.
    private(set) var watched = SlotSet()

    init(reviewsPerTurnMax: Int) {
        self.reviewsPerTurnMax = reviewsPerTurnMax
        reviewsLeft = reviewsPerTurnMax
    }

    /// Has the slot looked at in the next tick.
    mutating func watch(_ slot: Slot) { watched.insert(slot) }
    mutating func takeWatched() -> SlotSet { watched.take() }

    /// Something happened to the slot: has it looked at before the turn ends.
    mutating func attend(_ slot: Slot) { due.insert(slot) }
    var isAnyDue: Bool { !due.isEmpty }
    mutating func takeDue() -> SlotSet { due.take() }

    /// Has the slot looked at soon, when its turn comes.
    /// - Parameter isIntroduction: there is a new connection to its primary, which is to hear where this node stands.
    mutating func review(_ slot: Slot, isIntroduction: Bool = false) {
        reviews.insert(slot)
        if isIntroduction { introductions.insert(slot) }
    }

    mutating func review(_ slots: SlotSet) { reviews.formUnion(slots) }
    var isReviewing: Bool { !reviews.isEmpty }

    /// Takes the next slot that is reviewed in this turn; now it is due.
    mutating func nextReview() -> (slot: Slot, isIntroduction: Bool)? {
        guard reviewsLeft > 0, let slot = reviews.removeFirst() else { return nil }
        reviewsLeft -= 1
        due.insert(slot)
        defer { introductions.remove(slot) }
        return (slot, introductions.contains(slot))
    }

    mutating func endTurn() { reviewsLeft = reviewsPerTurnMax }
}
