import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Locks the databases of a procedure that has exceeded its share of a turn, and queues it for `LongCommands`.
final class LongCommandQueue: ReplicatorAccess {
    /// When `LongCommands.step` is due.
    var nextStepAt: Instant?
    var pauses: [Slot: UpkeepPause] = [:]

    let replicator: Replicator
    private let lockTable: LockTable
    private let runState: RunState
    private let keyLocks: KeyLocks

    init(_ replicator: Replicator, _ lockTable: LockTable, _ runState: RunState, _ keyLocks: KeyLocks) {
        (self.replicator, self.lockTable, self.runState, self.keyLocks) = (replicator, lockTable, runState, keyLocks)
    }

    /// True if the request has just been abandoned on the loop for taking too long.
    func hasOverrun(_ request: ForwardedRequest) -> Bool {
        guard runState.overrun == request.slot, case .procedure(let procedure) = request.operation else { return false }
        return procedure.mayRunLong
    }

    /// - Parameters:
    ///   - joined: nil if the request is a procedure.
    ///   - hasScanned: whether its first run has walked or counted keys, so that holding keys will not do.
    func begin(
        _ request: ForwardedRequest, joining joined: JoinedRead? = nil, hasScanned: Bool, from origin: Origin, _ replica: Replica
    ) {
        var given: Procedure? = joined?.procedure
        if case .procedure(let procedure) = request.operation { given = procedure }
        guard let procedure = given else { return }
        if let claim = keyLocks.conflict(ofAllKeysFor: request.slot, isWrite: procedure.isWrite, replica) {
            runState.clearOverrun()
            return runState.noteAwaited(.keys(claim))
        }
        let home: Slot = lockTable.home(of: procedure.database, for: request.slot, replica)
        if lockTable.obstacles(at: home, replica) == .keyedCommand {
            runState.clearOverrun()
            return runState.noteAwaited(.database(procedure.database))
        }
        replicator.check(!lockTable.isLocked(at: home, replica), "a long command begins only in a free database")
        let command: LongCommand = LongCommand(procedure, for: request, from: origin, at: home, now: now)
        command.joinedRead = joined
        if replica.spansRing, joined != nil || !hasScanned { command.heldKeys = HeldKeys(for: procedure) }
        lockTable.set(longCommand: command, at: home, replica)
        pauses[home, default: UpkeepPause()].onCommandQueued(at: now)
        runState.clearOverrun()
        lockTable.longCommands.append(command)
        nextStepAt = now
    }

    /// Lets a procedure into another database of its shard, unless that is locked.
    /// - Parameter command: nil if the procedure runs on the loop.
    func admit(to database: Database, _ command: LongCommand?, in replica: Replica) -> Bool {
        let home: Slot = database.home(in: replica.shard)
        if command?.homes.contains(home) == true { return true }
        // A procedure on the loop is checked for locks on keys when it has run.
        if command == nil, lockTable.obstacles(at: home, replica) == .keyedCommand { return true }
        let claim: Claim? = command == nil ? nil : keyLocks.conflict(ofAllKeysFor: home, isWrite: true, replica)
        if let awaited: Awaited = lockTable.isLocked(at: home, replica) ? .database(database) : claim.map(Awaited.keys) {
            guard !has(.selectPastLocks) else { return true }
            if let command { command.awaited = awaited } else { runState.noteAwaited(awaited) }
            return false
        }
        if let command {
            command.homes.append(home)
            lockTable.set(longCommand: command, at: home, replica)
        }
        return true
    }
}
