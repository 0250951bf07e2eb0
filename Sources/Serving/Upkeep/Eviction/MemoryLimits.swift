import TorcAdmin
import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Connects `Evictor` and `AccessTracker` to the turn, and refuses writes in a database that is full.
package final class MemoryLimits: ReplicatorAccess {
    /// True if some database has a `maxmemory`.
    private(set) var hasMemoryLimits: Bool = false
    /// True if some database has a `maxmemory` or an eviction policy.
    package private(set) var notesAccesses: Bool = false
    /// True if some database may refuse writes.
    package private(set) var isAnyDatabaseFull: Bool = false
    private var lookups: LookupCounts = LookupCounts()

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let cold: ColdReads
    private let accesses: AccessTracker
    private let evictor: Evictor

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ cold: ColdReads, _ accesses: AccessTracker, _ evictor: Evictor
    ) {
        (self.replicator, self.config, self.cold, self.accesses, self.evictor) = (replicator, config, cold, accesses, evictor)
    }

    func onParametersChanged() {
        evictor.onParameters(config.parameters)
        accesses.onParameters(config.parameters)
        hasMemoryLimits = evictor.hasPools && !replicator.isGateway
        notesAccesses = (0...UInt8.max).contains { config.parameters.tracksAccesses(in: Database(number: $0)) }
        isAnyDatabaseFull = false
        if hasMemoryLimits { review() }
    }

    func onCacheMessage(_ message: CacheMessage, from node: NodeID) {
        switch message {
        case .usage(let report): evictor.onUsage(report, from: node)
        case .accesses(let list): accesses.onAccesses(list)
        case .accessRequest(let slots): accesses.onRequest(for: slots, from: node)
        }
    }

    /// Called after a turn's commits, so that the next request sees the new usage.
    func review() {
        evictor.review()
        isAnyDatabaseFull = evictor.isAnyPoolFull
    }

    /// Called on every member when an entry leaves the table.
    @inline(never)
    func noteRemoval(of name: [UInt8], _ entry: Entry, in slot: Slot) {
        name.withUnsafeBytes { accesses.noteRemoval(of: $0, in: slot) }
        if hasMemoryLimits { evictor.noteRemoval(of: name, entry, in: slot) }
    }

    // MARK: Accesses

    /// A GET has found `view`.
    @inline(__always)
    func noteRead(_ name: UnsafeRawBufferPointer, in slot: Slot, found view: EntryView?) {
        lookups.note(name, in: slot, isHit: view != nil)
        if notesAccesses, let view { noteAccess(to: name, in: slot, writtenAt: view.timestamp) }
    }

    /// The same for an entry that was copied. An attempt that has missed a cold key is repeated, and counts then.
    /// - Returns: `entry`.
    func noteRead(_ name: [UInt8], in slot: Slot, found entry: Entry?) -> Entry? {
        name.withUnsafeBytes { name in
            guard !cold.hasMissed, Database(of: name, in: slot) != nil else { return }
            lookups.note(name, in: slot, isHit: entry != nil)
            if notesAccesses, let entry { noteAccess(to: name, in: slot, writtenAt: entry.timestamp) }
        }
        return entry
    }

    @inline(never)
    func noteAccess(to name: UnsafeRawBufferPointer, in slot: Slot, writtenAt: Timestamp) {
        guard let database = Database(of: name, in: slot), config.parameters.tracksAccesses(in: database) else { return }
        accesses.noteAccess(to: name, in: slot, writtenAt: writtenAt)
    }

    func noteLookups(_ count: Int, misses: Int, in database: Database) { lookups.note(count, misses: misses, in: database) }

    // MARK: Refusing

    /// The message is Redis's, because applications match on it.
    package func refusal(in database: Database) -> String? {
        isAnyDatabaseFull && evictor.isFull(database) ? "command not allowed when used memory > 'maxmemory'." : nil
    }

    /// Why a write is refused as a whole. The commands of a script or a pipeline are judged one by one.
    func refusal(of operation: Operation, key: [UInt8], in slot: Slot) -> String? {
        guard isAnyDatabaseFull, Shortage.memory.forbids(operation) else { return nil }
        let database: Database? =
            switch operation {
            case .procedure(let procedure): procedure.database
            case .write: Database(of: key, in: slot)
            case .batch(let items): items.first.flatMap { Database(of: $0.key, in: slot) }
            default: nil
            }
        return database.flatMap(refusal)
    }

    /// True if a plain SET may run. It then counts as an access.
    @inline(__always)
    func admitsSet(of name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        !notesAccesses || admitsTrackedSet(of: name, in: slot)
    }

    @inline(never)
    private func admitsTrackedSet(of name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard !isAnyDatabaseFull || Database(of: name, in: slot).flatMap(refusal) == nil else { return false }
        accesses.noteOverwrite(of: name, in: slot)
        return true
    }

    // MARK: Figures

    /// The statistics of the databases that have keys or have been read here, in order of number.
    package func databaseFigures() -> [DatabaseFigures] {
        var all: [DatabaseFigures] = (0...UInt8.max).map { number in
            var figures: DatabaseFigures = DatabaseFigures(number: number)
            (figures.hits, figures.misses) = (lookups[number].hits, lookups[number].misses)
            figures.evictedKeys = evictor.evictedKeys[Int(number)]
            return figures
        }
        for usage in evictor.measure() {
            all[Int(usage.database.number)].keys += usage.keys
            all[Int(usage.database.number)].bytes += usage.bytes
        }
        return all.filter { $0 != DatabaseFigures(number: $0.number) }
    }

    /// The reason why the slot has no capacity for the write; nil if it has.
    func shortage(in replica: Replica, for operation: Operation) -> String? {
        replicator.acceptsAllData ? nil : replicator.capacity.refusal(in: replica) { $0.forbids(operation) }
    }
}

extension Parameters {
    /// Tracking costs every read, so it is done only in a database that has a policy or a bound.
    fileprivate func tracksAccesses(in database: Database) -> Bool {
        self[database].policy != .noEviction || self[database].maxmemory ?? maxmemory > 0
    }
}
