import TorcBase

/// Starts of nodes of which another one has the disk, and stays: they are not let in. And what may only be left of this node's
/// own earlier starts.
///
/// Invariant: both are bounded by what happens to a ring, the first by `refusedMax` as well.
struct RivalStarts {
    private static let refusedMax = 256
    /// What was on its way for longer does not arrive any more (`Links`).
    private static let lateMax = Duration.seconds(6)

    private var refused: Set<UInt64> = []
    /// Earlier starts of this disk that others have heard of as if they lived, and when first.
    private var echoes: [UInt64: Instant] = [:]

    func isRefused(_ life: UInt64) -> Bool { refused.contains(life) }

    mutating func refuse(_ life: UInt64) {
        if refused.count >= Self.refusedMax { refused.removeAll() }
        refused.insert(life)
    }

    /// Whether an earlier start may have said before it ended what others have heard of it. Who lives says it again and again.
    mutating func isEcho(_ life: UInt64, now: Instant) -> Bool {
        guard let first = echoes[life] else {
            echoes[life] = now
            return true
        }
        return now.since(first) < Self.lateMax
    }
}
