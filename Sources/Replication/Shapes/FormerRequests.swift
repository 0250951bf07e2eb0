import TorcBase
import TorcModel
import TorcStore

/// Deletes the stored request ids of shards that have split or merged, a few at a time.
final class FormerRequests: OwnedByReplicator {
    private static let deletionsPerTickMax: Int = 8_192
    /// The new shards open first: writes wait for that.
    private static let delay: Duration = .milliseconds(250)

    /// Each with the index of the next id to delete.
    private var stored: Deque<(shard: ShardID, table: RequestTable, next: Int)> = Deque()
    private var dueAt: Instant = .zero

    let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    /// Call this before a new shard of the same name stores its marks.
    func add(_ old: Replica) {
        guard let table = old.requests else { return }
        dueAt = now + Self.delay
        for mark in table.marks { store.setMeta(.request(old.shard, mark.version), to: nil) }
        stored.append((old.shard, table, 0))
    }

    func onTick() { if now >= dueAt { delete(upTo: Self.deletionsPerTickMax) } }

    /// Call this before a copy stores its ids. They may have the same shard name and versions, and must not be deleted later.
    func deleteAll(of shard: ShardID) {
        guard (0..<stored.count).contains(where: { stored[$0].shard == shard }) else { return }
        delete(upTo: .max)
    }

    private func delete(upTo count: Int) {
        var left: Int = count
        while left > 0, var item = stored.popFirst() {
            // A new shard of the same name may have stored a mark in the place of an id.
            let marks: Set<Version> = Set(replica(item.shard).requests?.marks.map(\.version) ?? [])
            let end: Int = item.next + min(item.table.count - item.next, left)
            for version in (item.next..<end).map(item.table.version) where !marks.contains(version) {
                store.setMeta(.request(item.shard, version), to: nil)
            }
            replicator.noteChange()
            (left, item.next) = (left - (end - item.next), end)
            if end < item.table.count { stored.append(item) }
        }
    }
}
