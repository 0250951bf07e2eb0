import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication

/// Removes the keys that a `FlushMarker` hides, a few at a time, by ordinary writes of the shard's leader. A collection's head leaves
/// its pages to the `GarbageCollector`.
///
/// Invariant: the marker is removed only after one leader has walked the whole database under it. The marker's key count plays no
/// part in that, so a wrong count cannot bring a key back.
final class FlushCollector: ReplicatorAccess {
    /// The progress of the walk under one marker.
    private struct Walk {
        let flush: Version
        /// Removals of an earlier epoch may have been undone.
        let epoch: Epoch
        var slot: Slot
        var after: [UInt8]?
        /// The next step waits until this is committed, so the collector never gets ahead of the members.
        var lastWrite: Version = .zero
    }

    private struct Subject: Hashable {
        let database: Database
        /// The slot that has its marker.
        let home: Slot
    }

    /// The pause between steps leaves most of the time to clients.
    private static let pause: Duration = .milliseconds(2)
    /// The budget of one step over all slots. Visiting an entry costs 1.
    private static let workMax: Int = 8_192
    private static let workPerRemoval: Int = 16
    /// Every member looks up each removed key, which may need a disk read.
    private static let workPerColdRemoval: Int = 128
    private static let workPerSlot: Int = 4
    private static let bytesPerWork: Int = 512

    private var walks: [Subject: Walk] = [:]
    /// When `step` is due; nil if this node leads no slot with a marker.
    private(set) var nextStepAt: Instant?

    let replicator: Replicator
    private let config: ServingConfiguration
    private let cold: ColdReads
    private let keyspace: Keyspace
    private let heldKeyRules: HeldKeyRules
    private let clearance: Clearance

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ cold: ColdReads, _ keyspace: Keyspace,
        _ heldKeyRules: HeldKeyRules, _ clearance: Clearance
    ) {
        (self.replicator, self.config, self.cold, self.keyspace) = (replicator, config, cold, keyspace)
        (self.heldKeyRules, self.clearance) = (heldKeyRules, clearance)
    }

    func wake() { nextStepAt = nextStepAt ?? now + Self.pause }

    func step() {
        let led: [Subject] = keyspace.flushing.filter { replica($0).leadership != nil && replica($0).isTrusted }.flatMap { home in
            keyspace.databases(withHome: home).map { Subject(database: $0, home: home) }
        }
        // A repair may change the table behind the walk.
        walks = walks.filter { led.contains($0.key) }
        var isAnyLeft: Bool = false
        for subject in led {
            guard let marker = keyspace.verifiedFlush(of: subject.database, in: subject.home) else { continue }
            isAnyLeft = true
            // The walk sees the table only, and some of the hidden keys may be pending until the flush is committed.
            guard clearance.admitsUpkeep(of: subject.database, in: subject.home),
                marker.version <= replica(subject.home).log.commit
            else { continue }
            collect(subject, under: marker, work: Self.workMax / led.count)
        }
        nextStepAt = isAnyLeft ? now + Self.pause : nil
    }

    /// Must be called before a key is expired, since a flushed key must not expire as well.
    /// - Returns: true if the key is hidden. It is then removed here, without an event.
    func removeIfHidden(_ name: [UInt8], _ entry: Entry, in slot: Slot) -> Bool {
        guard keyspace.mayBeFlushing(slot), let database = Database(of: name, in: slot),
            var marker = keyspace.verifiedFlush(of: database, in: slot)
        else { return false }
        let replica: Replica = replica(slot)
        guard !integrity.hasCorruptEntry(replica) else { return true }
        guard marker.hides(name, entry, in: slot) else { return false }
        marker.forget(name, entry)
        let subject: Subject = Subject(database: database, home: database.home(in: replica.shard))
        _ = append(removal(of: name, entry.content.head, in: slot), leaving: marker, of: subject)
        return true
    }

    private func removal(of name: [UInt8], _ head: CollectionHead?, in slot: Slot) -> [LogEntry.KeyedChange] {
        [LogEntry.KeyedChange].removal(of: name, head, in: slot).map {
            LogEntry.KeyedChange(key: $0.key, change: $0.change, slot: slot)
        }
    }

    private func collect(_ subject: Subject, under marker: FlushMarker, work: Int) {
        let replica: Replica = replica(subject.home)
        var walk: Walk =
            walks[subject].flatMap { $0.flush == marker.version && $0.epoch == replica.epoch ? $0 : nil }
            ?? Walk(
                flush: marker.version, epoch: replica.epoch, slot: subject.home,
                after: marker.isOfZero ? nil : Space.database.start(in: subject.home))
        guard walk.lastWrite <= replica.log.commit else { return }
        var (marker, changes, left, isLast): (FlushMarker, [LogEntry.KeyedChange], Int, Bool) = (marker, [], work, false)
        repeat {
            guard !heldKeyRules.holdsAnyKey(in: walk.slot) else { break }
            walk.after = addRemovals(after: walk.after, in: walk.slot, &marker, to: &changes, work: &left)
            guard walk.after == nil else { continue }
            left -= Self.workPerSlot
            if marker.isOfZero, let next = replica.occupiedSlots.first(from: walk.slot.index + 1) {
                walk.slot = next
            } else {
                isLast = true
            }
        } while marker.isOfZero && !isLast && left > 0 && changes.count < config.settings.flushedKeysPerWriteMax
            && !integrity.hasCorruptEntry(replica)
        if has(.dropFlushMarkersEarly) { isLast = true }
        if isLast || !changes.isEmpty || integrity.hasCorruptEntry(replica) {
            guard let version = append(changes, leaving: isLast ? nil : marker, of: subject) else { return }
            walk.lastWrite = version
        }
        walks[subject] = isLast ? nil : walk
    }

    /// Adds the changes that remove the slot's next hidden keys.
    /// - Returns: the name to resume after; nil after the database's last key in the slot.
    private func addRemovals(
        after name: [UInt8]?, in slot: Slot, _ marker: inout FlushMarker, to changes: inout [LogEntry.KeyedChange],
        work left: inout Int
    ) -> [UInt8]? {
        let (replica, wanted): (Replica, Space?) = (replica(slot), marker.isOfZero ? nil : .database)
        let verifies: Bool = integrity.verifiesData(of: replica)
        let isInMemory: Bool = (name ?? Space.pages.name(of: [], in: slot)).withUnsafeBytes { !cold.isCold($0, in: slot) }
        var seen: Space? = wanted
        let next: [UInt8]? = keyspace.walkNames(in: slot, after: name, countMax: max(left, 1)) { view in
            seen = Space(of: view.key, in: slot)
            guard seen == wanted else { return false }
            left -= 1
            // A pending write to a hidden key has already subtracted it from the marker.
            guard marker.hides(view.key, view.version, in: slot), replica.lastPending(of: view.key, in: slot) == nil else {
                return left > 0
            }
            guard !verifies || integrity.verify(view.key, in: slot) else { return false }
            let head: CollectionHead? = view.isCollection ? CollectionHead(view.value) : nil
            marker.forget(bytes: view.key.count + view.value.count, head: head, expires: view.expiry != nil)
            changes += removal(of: Array(view.key), head, in: slot)
            left -= isInMemory ? Self.workPerRemoval : Self.workPerColdRemoval
            left -= (view.key.count + view.value.count) / Self.bytesPerWork
            return left > 0 && changes.count < config.settings.flushedKeysPerWriteMax
        }
        // The keys of database 0 sort both before and after the namespaces.
        return seen == wanted ? next : wanted == nil ? seen?.end(in: slot) : nil
    }

    /// - Parameter marker: nil removes it.
    /// - Returns: the version of the write; nil if none was made.
    private func append(_ changes: [LogEntry.KeyedChange], leaving marker: FlushMarker?, of subject: Subject) -> Version? {
        guard !integrity.hasCorruptEntry(replica(subject.home)) else { return nil }
        let update: LogEntry.KeyedChange = LogEntry.KeyedChange(
            key: FlushMarker.name(in: subject.home, isOfZero: subject.database == .zero),
            change: marker.map { .set(value: $0.value, expiry: nil) } ?? .delete)
        // A long list of changes has to be sorted.
        let all: [LogEntry.KeyedChange] = changes + [update]
        let isLong: Bool = all.count > Limits.batchWritesMax
        return replicator.propose(
            .several(isLong ? all.sorted { $0.key.lexicographicallyPrecedes($1.key) } : all), in: subject.home)
    }
}
