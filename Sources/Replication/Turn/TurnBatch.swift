import TorcBase
import TorcModel
import TorcStore

/// The turn's batch of changes to the store, and the effects that wait until a batch is durable.
///
/// Invariant: a turn's deferred effects happen in order once its batch is durable, and never before.
struct TurnBatch: ~Copyable {
    private var hasChanges = false
    /// Whether to sync the batch regardless of `-fsync`.
    private(set) var mustSync = false
    private var effects: [Deferred] = []
    private var underWay: Deque<(ticket: Ticket, effects: [Deferred])> = Deque()
    /// An empty list, kept for its memory.
    private var spare: [Deferred] = []
    /// How many ticks something has waited since a batch last became durable.
    private var stalledTicks: Int = 0

    /// Whether there is nothing to commit.
    var isEmpty: Bool { !hasChanges && effects.isEmpty }
    /// False for a batch that only applies commits, say: after a crash the shards' logs bring those back.
    var isAwaited: Bool { mustSync || !effects.isEmpty }
    /// Whether nothing waits for the store.
    var isSettled: Bool { underWay.isEmpty }

    /// The store was changed.
    @inline(__always)
    mutating func noteChange() { hasChanges = true }

    mutating func sync() { mustSync = true }

    mutating func wait(_ effect: Deferred) { effects.append(effect) }

    /// The shard's log has grown. A later position replaces the previous one.
    mutating func wait(position version: Version, of shard: ShardID, generation: UInt32) {
        if case .position(shard, generation, _) = effects.last { effects.removeLast() }
        effects.append(.position(shard, generation: generation, version: version))
    }

    /// The store has failed: nothing of it will be durable.
    mutating func discard() {
        effects.removeAll()
        hasChanges = false
    }

    mutating func commit(as ticket: Ticket) {
        underWay.append((ticket, effects.isEmpty ? [] : exchange(&effects, with: exchange(&spare, with: []))))
        hasChanges = false
        mustSync = false
    }

    /// Takes what waited for the oldest batch, if that is no later than `durable`.
    mutating func takeOldest(through durable: Ticket) -> [Deferred]? {
        guard let ticket = underWay.first?.ticket, ticket <= durable else { return nil }
        stalledTicks = 0
        return underWay.popFirst()?.effects
    }

    var stall: Duration { .milliseconds(50 * stalledTicks) }

    /// Call this at every tick. It returns true once when the store has made no progress for a second.
    mutating func hasJustStalled() -> Bool {
        if stalledTicks > 0 || (0..<underWay.count).contains(where: { !underWay[$0].effects.isEmpty }) { stalledTicks += 1 }
        return stalledTicks == 20
    }

    /// Keeps the memory of a list that `takeOldest` returned.
    mutating func recycle(_ list: consuming [Deferred]) {
        guard !list.isEmpty else { return }
        spare = consume list
        spare.removeAll(keepingCapacity: true)
    }
}
