import TorcBase
import TorcModel

/// Writes of one shard that are in the log and wait to be answered.
///
/// Those at `quorum` are kept by version, so that what a commit answers is taken from the front, however many wait.
package struct WaitingWrites: ~Copyable {
    /// Ascending.
    private var quorum = Deque<WaitingWrite>()
    /// The writes at `one` and `all`.
    private var others: [WaitingWrite] = []

    /// When some write with a provisional response began to wait. It is set at each tick and cleared at each commit.
    package var provisionalSince: Instant?

    /// When the oldest write at `quorum` began to wait.
    package var oldestSince: Instant? { provisionalSince ?? (quorum.isEmpty ? nil : quorum[0].since) }
    package var hasOthers: Bool { !others.isEmpty }

    package var isEmpty: Bool { quorum.isEmpty && others.isEmpty }

    package mutating func insert(_ write: WaitingWrite) {
        guard write.consistency == .quorum else { return others.append(write) }
        // A retry waits next to its first attempt.
        var later: [WaitingWrite] = []
        while !quorum.isEmpty, quorum[quorum.count - 1].version > write.version, let last = quorum.popLast() {
            later.append(last)
        }
        quorum.append(write)
        for write in later.reversed() { quorum.append(write) }
    }

    /// Takes those at `quorum` up to `version`.
    package mutating func take(through version: Version, _ each: (WaitingWrite) -> Void) {
        while !quorum.isEmpty, quorum[0].version <= version, let write = quorum.popFirst() { each(write) }
        quorum.shrinkIfEmpty()
    }

    /// Takes those at other levels.
    package mutating func takeOthers(where isDone: (WaitingWrite) -> Bool) { others.removeAll(where: isDone) }

    package mutating func removeAll(_ each: (WaitingWrite) -> Void) {
        while let write = quorum.popFirst() { each(write) }
        for write in others { each(write) }
        self = WaitingWrites()
    }
}

/// A write in the log that has not been answered.
package struct WaitingWrite {
    package let version: Version
    package let timestamp: Timestamp
    package let answer: BriefAnswer
    package let number: UInt64
    package let consistency: Consistency
    /// Whether its coordinator takes a short reply in a `ResponseRun`.
    package let isOfCommandView: Bool
    package let origin: Origin
    package let since: Instant

    package init(
        version: Version, timestamp: Timestamp, answer: BriefAnswer, number: UInt64, consistency: Consistency,
        isOfCommandView: Bool = false, origin: Origin, since: Instant
    ) {
        (self.version, self.timestamp, self.answer, self.number) = (version, timestamp, answer, number)
        (self.consistency, self.isOfCommandView, self.origin, self.since) = (consistency, isOfCommandView, origin, since)
    }
}
