import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Remembers what a WATCH has to know and versions do not show: keys that came and went, and writes that changed no data.
package final class WatchHistory: ReplicatorAccess {
    /// Most transactions follow their WATCH within this time.
    private static let watchSpan: Duration = .milliseconds(250)

    private(set) var removed: RemovedKeys = RemovedKeys()
    private var quiet: QuietWrites = QuietWrites()

    package let replicator: Replicator
    private let keyspace: Keyspace

    package init(_ replicator: Replicator, _ keyspace: Keyspace) { (self.replicator, self.keyspace) = (replicator, keyspace) }

    /// Whether a write behind that version may have put something under the name. Quiet writes do not count.
    package func wasThere(_ name: [UInt8], since version: Version, in slot: Slot) -> Bool {
        let replica: Replica = replica(slot)
        let stored: Version? = keyspace.tableEntry(name, in: slot)?.version
        let committed: Version = stored ?? removed.latestVersion(of: name, in: slot)
        let latest: Version = replica.lastPending(of: name, in: slot)?.version ?? committed
        let lastChange: Version? = name.withUnsafeBytes { quiet.lastChange(of: $0, in: slot, before: latest) }
        if let lastChange { return lastChange > version }
        if committed > version { return true }
        guard replica.lastPending(of: name, in: slot)?.version ?? .zero > version else { return false }
        // Deleting a stored key that has expired is no change.
        return stored == nil
            || replica.log.entries(after: max(version, replica.log.commit)).contains { $0.entry(of: name, in: slot) != nil }
    }

    package func noteRemoval(of name: [UInt8], _ version: Version, in slot: Slot) {
        if Space(of: name, in: slot) ?? .database == .database { removed.note(name, of: version, in: slot) }
    }

    /// Of the writes that this node has not applied itself, it knows those that are still in its log.
    package func noteUnseenWrites(of replica: Replica) {
        let start: Version = min(replica.log.start, replica.log.commit)
        for slot in replica.slots { removed.noteUnseenWrites(through: start, in: slot) }
        for entry in replica.log.entries(after: start) where entry.version <= replica.log.commit {
            entry.forEachChange(of: replica.shard) { name, slot, new in
                if new == nil { noteRemoval(of: name, entry.version, in: slot) }
            }
        }
    }

    /// WATCH has found the key missing. Its client may be at another node, and send EXEC after this one has restarted.
    package func noteWatch(of name: [UInt8], in slot: Slot) {
        removed.watch(name, in: slot)
        if case let replica = replica(slot), replica.memberCount > 1 { replicator.pinOwnLog(of: replica, for: Self.watchSpan) }
    }

    package func noteQuietChanges(of draft: Draft) {
        draft.forEachQuietChange { quiet.note($0.name, in: $0.slot, from: $1, to: draft.version) }
    }

    package func isQuiet(_ name: UnsafeRawBufferPointer, in slot: Slot, at version: Version) -> Bool {
        quiet.lastChange(of: name, in: slot, before: version) != nil
    }
}
