import TorcBase
import TorcModel
import TorcStore

/// Deletes the stored request ids of shards that have split or merged, a few at a time.
struct FormerRequests: ~Copyable {
    private static let deletionsPerTickMax: Int = 8_192
    /// The new shards open first: writes wait for that.
    private static let delay: Duration = .milliseconds(250)

    /// Each with the index of the next id to delete.
    private var stored: Deque<(shard: ShardID, table: RequestTable, next: Int)> = Deque()
    private var dueAt: Instant = .zero

    /// Call this before a new shard of the same name stores its marks.
    mutating func add(_ old: Replica, in store: any Store, now: Instant) {
        guard let table = old.requests else { return }
        dueAt = now + Self.delay
        for mark in table.marks { store.setMeta(.request(old.shard, mark.version), to: nil) }
        stored.append((old.shard, table, 0))
    }

    mutating func onTick(at replicator: Replicator) {
        if replicator.now >= dueAt { delete(upTo: Self.deletionsPerTickMax, at: replicator) }
    }

    /// Call this before a copy stores its ids. They may have the same shard name and versions, and must not be deleted later.
    mutating func deleteAll(of shard: ShardID, at replicator: Replicator) {
        guard (0..<stored.count).contains(where: { stored[$0].shard == shard }) else { return }
        delete(upTo: .max, at: replicator)
    }

    private mutating func delete(upTo count: Int, at replicator: Replicator) {
        var left: Int = count
        while left > 0, var item = stored.popFirst() {
            // A new shard of the same name may have stored a mark in the place of an id.
            let marks: Set<Version> = Set(replicator.replica(item.shard).requests?.marks.map(\.version) ?? [])
            let end: Int = item.next + min(item.table.count - item.next, left)
            for version in (item.next..<end).map(item.table.version) where !marks.contains(version) {
                replicator.store.setMeta(.request(item.shard, version), to: nil)
            }
            replicator.noteChange()
            (left, item.next) = (left - (end - item.next), end)
            if end < item.table.count { stored.append(item) }
        }
    }
}
