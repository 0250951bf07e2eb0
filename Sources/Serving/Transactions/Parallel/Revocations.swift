import TorcBase
import TorcRequests

/// The parts that this node must never prepare.
///
/// Invariant: a part that was revoked stays so. After a while it is remembered only by its coordinator's mark, which also covers that
/// coordinator's earlier attempts. Those have timed out by then.
struct Revocations: ~Copyable {
    private static let exactTime: Duration = .seconds(60)

    private var recent: Set<Vote.ID> = []
    private var times: Deque<(id: Vote.ID, time: Instant)> = Deque()
    /// By the origin of the attempts.
    private var marks: [UInt64: UInt64] = [:]

    func contains(_ id: Vote.ID) -> Bool { id.attempt.number <= marks[id.attempt.origin] ?? 0 || recent.contains(id) }

    mutating func insert(_ id: Vote.ID, now: Instant) {
        while let oldest = times.first, now.since(oldest.time) >= Self.exactTime {
            marks[oldest.id.attempt.origin] = max(marks[oldest.id.attempt.origin] ?? 0, oldest.id.attempt.number)
            recent.remove(oldest.id)
            _ = times.popFirst()
        }
        if recent.insert(id).inserted { times.append((id, now)) }
    }
}
