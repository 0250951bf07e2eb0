import TorcBase
import TorcModel
import TorcReplication

/// Removes the keys that a `FlushMarker` hides, a few at a time, by ordinary writes of the slot's leader. A collection's head leaves
/// its pages to the `GarbageCollector`.
///
/// Invariant: the marker is removed only after one leader has walked the whole database under it. The marker's key count plays no
/// part in that, so a wrong count cannot bring a key back.
final class FlushCollector: ServingPart {
    /// The progress of the walk under one marker.
    private struct Walk {
        let flush: Version
        /// Removals of an earlier epoch may have been undone.
        let epoch: Epoch
        var after: [UInt8]
        /// The next step waits until this is committed, so the collector never gets ahead of the members.
        var lastWrite: Version = .zero
    }

    /// The pause between steps leaves most of the time to clients.
    private static let pause: Duration = .milliseconds(2)
    /// The budget of one step over all slots. Visiting an entry costs 1.
    private static let workMax: Int = 8_192
    private static let workPerRemoval: Int = 16
    /// Every member looks up each removed key, which may need a disk read.
    private static let workPerColdRemoval: Int = 128
    private static let bytesPerWork: Int = 512

    private var walks: [Slot: Walk] = [:]
    /// When `step` is due; nil if this node leads no slot with a marker.
    private(set) var nextStepAt: Instant?

    func wake() { nextStepAt = nextStepAt ?? now + Self.pause }

    func step() {
        let led: [Replica] = keyspace.flushing.map(replica).filter { $0.leadership != nil && $0.isTrusted }
        // A repair may change the table behind the walk.
        walks = walks.filter { slot, _ in led.contains { $0.slot == slot } }
        var isAnyLeft: Bool = false
        for replica in led {
            guard let marker = keyspace.verifiedFlush(of: replica) else { continue }
            isAnyLeft = true
            // The walk sees the table only, and some of the hidden keys may be pending until the flush is committed.
            guard admission.admitsUpkeep(in: replica), marker.version <= replica.log.commit else { continue }
            collect(under: marker, in: replica, work: Self.workMax / led.count)
        }
        nextStepAt = isAnyLeft ? now + Self.pause : nil
    }

    /// Must be called before a key is expired, since a flushed key must not expire as well.
    /// - Returns: true if the key is hidden. It is then removed here, without an event.
    func removeIfHidden(_ name: [UInt8], _ entry: Entry, of replica: Replica) -> Bool {
        guard var marker = keyspace.verifiedFlush(of: replica) else { return false }
        guard !integrity.hasCorruptEntry(replica) else { return true }
        guard marker.hides(name, entry, in: replica.slot) else { return false }
        marker.forget(name, entry)
        _ = append(.removal(of: name, entry.content.head, in: replica.slot), leaving: marker, in: replica)
        return true
    }

    private func collect(under marker: FlushMarker, in replica: Replica, work: Int) {
        let slot: Slot = replica.slot
        var walk: Walk =
            walks[slot].flatMap { $0.flush == marker.version && $0.epoch == replica.epoch ? $0 : nil }
            ?? Walk(flush: marker.version, epoch: replica.epoch, after: Space.database.start(in: slot))
        guard walk.lastWrite <= replica.log.commit else { return }
        var marker: FlushMarker = marker
        let (changes, next) = removals(after: walk.after, in: replica, &marker, work: work)
        let isLast: Bool = next == nil || has(.dropFlushMarkersEarly)
        if isLast || !changes.isEmpty {
            guard let version = append(changes, leaving: isLast ? nil : marker, in: replica) else { return }
            walk.lastWrite = version
        }
        walk.after = next ?? walk.after
        walks[slot] = isLast ? nil : walk
    }

    /// - Returns: the changes that remove the next hidden keys, and the name to resume after (nil at the end of the database).
    private func removals(
        after name: [UInt8], in replica: Replica, _ marker: inout FlushMarker, work: Int
    ) -> (changes: [LogEntry.KeyedChange], next: [UInt8]?) {
        let slot: Slot = replica.slot
        let verifies: Bool = integrity.verifiesData(of: replica)
        let isInMemory: Bool = name.withUnsafeBytes { !cold.isCold($0, in: slot) }
        var (changes, left, isBeyond): ([LogEntry.KeyedChange], Int, Bool) = ([], work, false)
        let next: [UInt8]? = keyspace.walkNames(in: slot, after: name, countMax: work) { view in
            isBeyond = Space(of: view.key, in: slot) != .database
            guard !isBeyond else { return false }
            left -= 1
            // A pending write to a hidden key has already subtracted it from the marker.
            guard view.version < marker.version, replica.lastPending(of: view.key) == nil else { return left > 0 }
            guard !verifies || integrity.verify(view.key, in: replica) else { return false }
            let head: CollectionHead? = view.isCollection ? CollectionHead(view.value) : nil
            marker.forget(bytes: view.key.count + view.value.count, head: head, expires: view.expiry != nil)
            changes += [LogEntry.KeyedChange].removal(of: Array(view.key), head, in: slot)
            left -= isInMemory ? Self.workPerRemoval : Self.workPerColdRemoval
            left -= (view.key.count + view.value.count) / Self.bytesPerWork
            return left > 0 && changes.count < service.settings.flushedKeysPerWriteMax
        }
        return (changes, isBeyond ? nil : next)
    }

    /// - Parameter marker: nil removes it.
    /// - Returns: the version of the write; nil if none was made.
    private func append(_ changes: [LogEntry.KeyedChange], leaving marker: FlushMarker?, in replica: Replica) -> Version? {
        guard !integrity.hasCorruptEntry(replica) else { return nil }
        let update: LogEntry.KeyedChange = LogEntry.KeyedChange(
            key: FlushMarker.name(in: replica.slot), change: marker.map { .set(value: $0.value, expiry: nil) } ?? .delete)
        // A long list of changes has to be sorted.
        let all: [LogEntry.KeyedChange] = changes + [update]
        let isLong: Bool = all.count > Limits.batchWritesMax
        return replicator.propose(
            .several(isLong ? all.sorted { $0.key.lexicographicallyPrecedes($1.key) } : all), in: replica)
    }
}
