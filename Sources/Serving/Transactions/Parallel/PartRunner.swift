import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Runs a shard's part of a bundle, behind all writes in the log. Its commands may use any key of their databases in the shard. It changes
/// and locks nothing.
final class PartRunner: ReplicatorAccess {
    struct Result {
        var replies: ProcedureReply = ProcedureReply()
        var intent: Vote.Intent
        var events: [NameEvent] = []
        /// The keys that it has used and that others have locked. Unless those locks end first, the result is void.
        var conflict: Claim?
    }

    enum Refusal: Error {
        /// The commands need the general route.
        case unfit
        /// One of them has used up its share of the turn.
        case overran
    }

    /// Larger parts are left to the general route, which stages long effects and sends long replies in pieces.
    private static let replyBytesMax: Int = 1 << 20
    private static let voteBytesMax: Int = 4 << 20
    /// This includes the values that a vote leaves out, since the commit's entry may have to carry them.
    private static let changedBytesMax: Int = Limits.procedureEntryBytesMax - voteBytesMax
    private static let commandsPerClockRead: Int = 256
    /// One key of a split command counts as this fraction of a command.
    private static let splitKeysPerCommand: Int = 64
    /// Keeps pages, which would be copied before each edit, below the length from which the write set remembers stored values.
    private static let keptValueFactor: Int = 64

    let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let runState: RunState
    private let cold: ColdReads
    private let clearance: Clearance
    private let evictor: Evictor
    private let memory: MemoryLimits
    private let reservations: Reservations
    private let keyLocks: KeyLocks
    private let writeSets: WriteSets
    private let executor: Executor

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ keyspace: Keyspace,
        _ runState: RunState, _ cold: ColdReads, _ clearance: Clearance, _ evictor: Evictor, _ memory: MemoryLimits,
        _ reservations: Reservations, _ keyLocks: KeyLocks, _ writeSets: WriteSets, _ executor: Executor
    ) {
        (self.replicator, self.config, self.lockTable, self.runState, self.cold) = (replicator, config, lockTable, runState, cold)
        (self.clearance, self.evictor, self.memory, self.reservations) = (clearance, evictor, memory, reservations)
        (self.keyspace, self.keyLocks, self.writeSets, self.executor) = (keyspace, keyLocks, writeSets, executor)
    }

    func run(_ part: BundleStep.Part, isWrite: Bool, anchor: Slot, _ replica: Replica) throws(Refusal) -> Result {
        if let scope = part.flush { return try lockAll(for: scope, replica) }
        guard let runner = runState.runner, !isWrite || hasRoom(for: part, replica),
            !part.commands.homes.contains(where: keyspace.mayBeFlushing)
        else { throw .unfit }
        runState.clearOverrun()
        let view: ProcedureView = begin(isWrite: isWrite, anchor: anchor, replica)
        defer {
            view.draft.end()
            runState.clearOverrun()
        }
        guard areUnchanged(part.watches),
            var result = Self.compute(part, isWrite: isWrite, by: runner, on: view, through: view),
            areFree(result.intent.slots, replica)
        else {
            view.draft.isVoid = true
            throw runState.overrun != nil ? .overran : .unfit
        }
        if has(.lockFirstSlotOnly) { result.intent.slots = Array(result.intent.slots.prefix(1)) }
        result.conflict = keyLocks.conflict(of: view, isWrite: isWrite, replica)
        if let conflict = result.conflict, keyLocks.isHeld(conflict, by: part.owner, replica) {
            view.draft.isVoid = true
            throw .unfit
        }
        if !cold.hasMissed { noteLookups(of: result) }
        return result
    }

    /// Begins the current write set for a part.
    func begin(isWrite: Bool, anchor: Slot, _ replica: Replica) -> ProcedureView {
        let view: ProcedureView = writeSets.begin(replica.log.position, in: anchor, of: replica)
        if isWrite { view.draft.idVersion = reservations.issueTicket(in: replica) } else { view.verifiesEntries = false }
        view.draft.spanShard()
        // A vote leaves out such a value if only its TTL changes.
        view.draft.patchBytesMin = Self.keptValueFactor * config.settings.patchBytesMin
        return view
    }

    func noteLookups(of result: Result) {
        guard let summary = result.replies.summary else { return }
        memory.noteLookups(Int(summary.lookups), misses: Int(summary.misses), in: .zero)
    }

    /// The same for effects that the coordinator has computed. Only the keys that change need to stay locked. For staged effects, the
    /// only change is the commit of their lock.
    func adopt(_ part: BundleStep.Part, anchor: Slot, _ replica: Replica) -> Result {
        let draft: Draft = writeSets.begin(replica.log.position, in: anchor, of: replica).draft
        defer { draft.end() }
        var intent: Vote.Intent = Vote.Intent()
        for holding in part.holdings where holding.effects.isStaged || !holding.effects.changes.isEmpty {
            let slot: Slot = holding.lock.slot
            intent.slots.append(slot)
            for item in holding.effects.changes {
                draft.make(LogEntry.KeyedChange(key: item.key, change: item.change, slot: slot))
            }
            guard holding.effects.isStaged else { continue }
            var lock: SlotLock = SlotLock(holding.lock, home: holding.lock)
            (lock.state, intent.stagedUnder) = (.committed, holding.lock.version)
            draft.make(lock.change)
        }
        (intent.keys, intent.changes) = (Self.keyHashes(in: draft), draft.packedChanges)
        return Result(intent: intent, events: part.events)
    }

    private func lockAll(for scope: FlushScope, _ replica: Replica) throws(Refusal) -> Result {
        guard lockTable.lockedSlots(of: replica).isEmpty else { throw .unfit }
        var intent: Vote.Intent = Vote.Intent()
        (intent.slots, intent.flush) = (Array(replica.slots), scope)
        let conflict: Claim? = keyLocks.conflict(of: Claim(scope: .shard, isWrite: true), replica)
        return Result(intent: intent, conflict: conflict)
    }

    /// The general route gives the answer if one has changed.
    private func areUnchanged(_ watches: [WatchedKey]) -> Bool {
        guard let first = watches.first, !has(.ignoreWatchesOfParts) else { return true }
        // All are of one database.
        writeSets.view.advance(to: first.slot)
        return executor.unmet(watches.map(\.expectation), watchedAt: watches.map(\.position)) == nil
    }

    /// False if a long command or a stored lock holds one of the slots.
    func areFree(_ slots: [Slot], _ replica: Replica) -> Bool {
        slots.allSatisfy { replica.holds($0) && !lockTable.isLocked(at: $0, replica) }
    }

    private static func keyHashes(in draft: Draft) -> [UInt64] {
        draft.entries.compactMap { $0.database == nil || $0.kind == .unread ? nil : XXH3.hash($0.name) }
    }

    private func hasRoom(for part: BundleStep.Part, _ replica: Replica) -> Bool {
        var databases: [Database] { [.zero] + part.commands.homes.compactMap(Database.init(in:)) }
        return clearance.takesData(replica) && !(memory.isAnyDatabaseFull && databases.contains(where: evictor.isFull))
            && executor.hasRoomForReplies(replica)
    }

    /// Runs the commands, on the loop or on a thread.
    /// - Parameter slot: how they reach the node: `view` itself, or a gate to it.
    static func compute(
        _ part: BundleStep.Part, isWrite: Bool, by runner: any ProcedureRunner, on view: ProcedureView, through slot: any SlotView
    ) -> Result? {
        let draft: Draft = view.draft
        var replies: ProcedureReply = ProcedureReply(capacity: 256)
        var (work, lookups, misses): (Int, UInt32, UInt32) = (0, 0, 0)
        // What the write set has read stays locked.
        for watch in part.watches { _ = draft.entry(watch.expectation.key, in: watch.slot) }
        let isWhole: Bool = part.commands.forEach { item in
            guard draft.holds(item.slot) else { return false }
            view.advance(to: item.slot)
            guard let result = runner.run(item.command, on: slot), !view.hasScanned, !view.hasEnteredOthers, !draft.hasFlushes,
                !item.mustSucceed || result.reply.first != UInt8(ascii: "-")
            else { return false }
            if part.returnsEvents, let events = draft.events, !events.isEmpty {
                for event in events { replies.append(event: event) }
                draft.events = []
            }
            if let pieces = result.withMessages { replies.append(pieces: pieces) } else { replies.append(reply: result.reply) }
            if !item.command.isWrite, item.command.database != .zero {
                slot.noteLookups(Int(result.lookups.all), misses: Int(result.lookups.misses), in: item.command.database)
            } else if !item.command.isWrite {
                (lookups, misses) = (lookups + UInt32(result.lookups.all), misses + UInt32(result.lookups.misses))
            }
            work += item.mustSucceed ? 1 : splitKeysPerCommand
            let readsClock: Bool = item.command.script != nil || work >= commandsPerClockRead * splitKeysPerCommand
            if readsClock { work = 0 }
            return replies.bytes.count <= replyBytesMax && draft.changedBytes <= changedBytesMax
                && !(readsClock && slot.isTurnLong)
        }
        guard isWhole, part.needsRun, draft.packedBytes <= voteBytesMax else { return nil }
        if lookups > 0 { replies.append(ReadSummary(version: draft.version, lookups: lookups, misses: misses)) }
        var intent: Vote.Intent = Vote.Intent()
        for entry in draft.entries where entry.kind != .unread && intent.slots.last != entry.slot {
            intent.slots.append(entry.slot)
        }
        // A collection that was made and deleted here leaves no head by which the commit could find its pages.
        if isWrite, draft.makesPages { draft.noteGarbage() }
        intent.keys = keyHashes(in: draft)
        if isWrite { intent.changes = draft.packedChanges }
        return Result(replies: replies, intent: intent, events: draft.events ?? [])
    }
}
