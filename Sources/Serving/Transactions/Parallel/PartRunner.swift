import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Runs a shard's part of a bundle, behind all writes in the log. Its commands may use any key of database 0 in the shard. It changes
/// and locks nothing.
final class PartRunner: ReplicatorAccess {
    struct Result {
        let replies: [UInt8]
        var intent: Vote.Intent
        let events: [NameEvent]
        /// The keys that it has used and that others have locked. Unless those locks end first, the result is void.
        let conflict: Claim?
    }

    /// Larger parts are left to the general route, which stages long effects and sends long replies in pieces.
    private static let replyBytesMax: Int = 1 << 20
    private static let changedBytesMax: Int = 4 << 20
    private static let commandsPerClockRead: Int = 256
    /// One key of a split command counts as this fraction of a command.
    private static let splitKeysPerCommand: Int = 64

    let replicator: Replicator
    private let lockTable: LockTable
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
        _ replicator: Replicator, _ lockTable: LockTable, _ runState: RunState, _ cold: ColdReads, _ clearance: Clearance,
        _ evictor: Evictor, _ memory: MemoryLimits, _ reservations: Reservations, _ keyLocks: KeyLocks, _ writeSets: WriteSets,
        _ executor: Executor
    ) {
        (self.replicator, self.lockTable, self.runState, self.cold) = (replicator, lockTable, runState, cold)
        (self.clearance, self.evictor, self.memory, self.reservations) = (clearance, evictor, memory, reservations)
        (self.keyLocks, self.writeSets, self.executor) = (keyLocks, writeSets, executor)
    }

    /// - Returns: nil if the commands need the general route.
    func run(_ part: BundleStep.Part, isWrite: Bool, anchor: Slot, _ replica: Replica) -> Result? {
        if let scope = part.flush { return lockAll(for: scope, replica) }
        guard let runner = runState.runner, !isWrite || hasRoom(replica) else { return nil }
        let view: ProcedureView = writeSets.begin(replica.log.position, in: anchor, of: replica)
        let draft: Draft = view.draft
        defer {
            draft.end()
            runState.clearOverrun()
        }
        if isWrite { draft.idVersion = reservations.issueTicket(in: replica) } else { view.verifiesEntries = false }
        draft.spanShard()
        guard areUnchanged(part.watches), let replies = run(part, by: runner, on: view, replica),
            let slots = freeSlots(of: draft, replica)
        else {
            draft.isVoid = true
            return nil
        }
        var intent: Vote.Intent = Vote.Intent()
        intent.slots = has(.lockFirstSlotOnly) ? Array(slots.prefix(1)) : slots
        // A collection that was made and deleted here leaves no head by which the commit could find its pages.
        if isWrite, draft.makesPages { draft.noteGarbage() }
        intent.keys = Self.keyHashes(in: draft)
        if isWrite { intent.changes = draft.packedChanges }
        let conflict: Claim? = keyLocks.conflict(of: view, isWrite: isWrite, replica)
        return Result(replies: replies.bytes, intent: intent, events: draft.events ?? [], conflict: conflict)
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
        return Result(replies: [], intent: intent, events: part.events, conflict: nil)
    }

    /// - Returns: nil while a long command or a stored lock holds a slot.
    private func lockAll(for scope: FlushScope, _ replica: Replica) -> Result? {
        guard lockTable.lockedSlots(of: replica).isEmpty else { return nil }
        var intent: Vote.Intent = Vote.Intent()
        (intent.slots, intent.flush) = (Array(replica.slots), scope)
        let conflict: Claim? = keyLocks.conflict(of: Claim(scope: .shard, isWrite: true), replica)
        return Result(replies: [], intent: intent, events: [], conflict: conflict)
    }

    /// The general route gives the answer if one has changed.
    private func areUnchanged(_ watches: [WatchedKey]) -> Bool {
        watches.isEmpty || executor.unmet(watches.map(\.expectation), watchedAt: watches.map(\.position)) == nil
            || has(.ignoreWatchesOfParts)
    }

    /// The slots that the commands have used, some perhaps repeatedly. Nil if a long command or a stored lock holds one.
    private func freeSlots(of draft: Draft, _ replica: Replica) -> [Slot]? {
        var slots: [Slot] = []
        for entry in draft.entries where entry.kind != .unread && slots.last != entry.slot {
            guard replica.holds(entry.slot), !lockTable.isLocked(at: entry.slot, replica) else { return nil }
            slots.append(entry.slot)
        }
        return slots
    }

    private static func keyHashes(in draft: Draft) -> [UInt64] {
        draft.entries.compactMap { $0.database == nil || $0.kind == .unread ? nil : XXH3.hash($0.name) }
    }

    private func hasRoom(_ replica: Replica) -> Bool {
        clearance.takesData(replica) && !(memory.isAnyDatabaseFull && evictor.isFull(.zero))
            && executor.hasRoomForReplies(replica)
    }

    private func run(_ part: BundleStep.Part, by runner: any ProcedureRunner, on view: ProcedureView, _ replica: Replica)
        -> ProcedureReply?
    {
        let (writeSets, draft): (WriteSets, Draft) = (writeSets, view.draft)
        var replies: ProcedureReply = ProcedureReply(capacity: 256)
        var (work, lookups, misses): (Int, UInt32, UInt32) = (0, 0, 0)
        let isWhole: Bool = part.commands.forEach { item in
            guard replica.holds(item.slot) else { return false }
            writeSets.advance(to: item.slot)
            guard let result = runner.run(item.command, on: view), !view.hasScanned, !view.hasEnteredOthers, !draft.hasFlushes,
                !item.mustSucceed || result.reply.first != UInt8(ascii: "-")
            else { return false }
            if part.returnsEvents, let events = draft.events, !events.isEmpty {
                for event in events { replies.append(event: event) }
                draft.events = []
            }
            if let pieces = result.withMessages { replies.append(pieces: pieces) } else { replies.append(reply: result.reply) }
            if !item.command.isWrite {
                (lookups, misses) = (lookups + UInt32(result.lookups.all), misses + UInt32(result.lookups.misses))
            }
            work += item.mustSucceed ? 1 : Self.splitKeysPerCommand
            let readsClock: Bool = item.command.script != nil || work >= Self.commandsPerClockRead * Self.splitKeysPerCommand
            if readsClock { work = 0 }
            return replies.bytes.count <= Self.replyBytesMax && draft.changedBytes <= Self.changedBytesMax
                && !(readsClock && runState.isTurnLong())
        }
        guard isWhole, part.needsRun else { return nil }
        guard lookups > 0 else { return replies }
        if !cold.hasMissed { memory.noteLookups(Int(lookups), misses: Int(misses), in: .zero) }
        replies.append(ReadSummary(version: replica.log.position, lookups: lookups, misses: misses))
        return replies
    }
}
