import TorcBase
import TorcModel

/// Which slot the scrub looks at next, and how much it may read.
///
/// Invariants: in each round every slot that is held has its turn once, those in a hurry before all others; in the long run no
/// more is read than the rate allows.
struct ScrubRound {
    /// A tick that comes late earns no more than this: to make up for all that it missed would make its turn a long one.
    private static let arrearsMax = Duration.milliseconds(100)

    private let bytesPerSecond: Int
    private let interval: Duration
    /// Bytes that may be read.
    private var credit = 0
    /// The index of the slot that the round has come to.
    private var cursor = 0
    private var nextAt: Instant
    private var hurried = SlotSet()

    /// - Parameters:
    ///   - bytesPerSecond: 0: nothing is read.
    ///   - interval: from the end of one round to the beginning of the next.
    init(bytesPerSecond: Int, interval: Duration, now: Instant) {
        self.bytesPerSecond = bytesPerSecond
        self.interval = interval
        nextAt = now + interval
    }

    /// Whether anything may be read.
    var isOpen: Bool { credit > 0 }

    /// So much time has passed.
    mutating func earn(_ span: Duration) {
        let earned = Int(clamping: min(span, Self.arrearsMax).wholeMicroseconds) * bytesPerSecond / 1_000_000
        credit = min(credit + earned, bytesPerSecond / 10)
    }

    mutating func spend(_ bytes: Int) { credit -= bytes }

    /// The slot is looked at before all others.
    mutating func hurry(_ slot: Slot) { hurried.insert(slot) }

    /// There is no hurry any more.
    mutating func calm(_ slot: Slot) { hurried.remove(slot) }

    /// The slot whose turn it is; nil: the round is over.
    /// - Parameter isReady: whether the slot can be looked at now; else its turn is over.
    mutating func next(now: Instant, _ isReady: (Slot) -> Bool) -> Slot? {
        while let slot = hurried.first(where: { _ in true }) {
            if isReady(slot) { return slot }
            hurried.remove(slot)
        }
        while cursor < Slot.count {
            if let slot = Slot(cursor), isReady(slot) { return slot }
            cursor += 1
        }
        guard now >= nextAt else { return nil }
        nextAt = now + interval
        cursor = 0
        return nil
    }

    /// All of the slot has been looked at.
    mutating func end(_ slot: Slot) {
        if hurried.contains(slot) {
            hurried.remove(slot)
        } else if cursor == slot.index {
            cursor += 1
        }
    }
}
