import TorcBase
import TorcModel
import TorcWire

/// A member's question for a piece of a shard's table that has not been answered yet.
struct WaitingFetch {
    let fetch: Fetch
    let member: Member
    /// When the member was told last that it has to wait.
    var toldAt: Instant
}

/// Questions of other nodes that wait to be answered with a piece of a table, so that copying keeps to its rate.
///
/// Invariants: of each member and shard only the latest question is kept; in the long run no more leaves than the rate allows.
struct SupplyQueue {
    private let countMax: Int
    private var waiting: [WaitingFetch] = []
    private var bytes: TokenBucket

    /// - Parameter rate: bytes a second; 0: no limit.
    init(countMax: Int, rate: Int, now: Instant) {
        self.countMax = countMax
        bytes = TokenBucket(rate: rate, capacity: .milliseconds(100), now: now)
    }

    var isEmpty: Bool { waiting.isEmpty }
    var count: Int { waiting.count }

    /// - Returns: false: there are too many.
    mutating func append(_ fetch: Fetch, from member: Member, now: Instant) -> Bool {
        waiting.removeAll { $0.member == member && $0.fetch.shard == fetch.shard }
        guard waiting.count < countMax else { return false }
        waiting.append(WaitingFetch(fetch: fetch, member: member, toldAt: now))
        return true
    }

    /// Takes the most urgent question, if the rate allows an answer now.
    /// - Parameter urgency: the lowest number comes first; nil: the question has to wait.
    mutating func next(now: Instant, _ urgency: (WaitingFetch) -> Int?) -> WaitingFetch? {
        var best: (index: Int, urgency: Int)?
        for (index, item) in waiting.enumerated() {
            if let urgency = urgency(item), urgency < best?.urgency ?? .max { best = (index, urgency) }
        }
        guard let best, bytes.isOpen(now: now) else { return nil }
        return waiting.remove(at: best.index)
    }

    mutating func noteSent(_ count: Int) { bytes.take(count) }

    /// The questions of members that have not been told for `span` that they have to wait; the caller tells them now.
    mutating func takeUntold(now: Instant, for span: Duration) -> [WaitingFetch] {
        var found: [WaitingFetch] = []
        for index in waiting.indices where now.since(waiting[index].toldAt) >= span {
            waiting[index].toldAt = now
            found.append(waiting[index])
        }
        return found
    }

    mutating func removeAll(of node: NodeID) { waiting.removeAll { $0.member.node == node } }
}
