import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Reruns procedures that have exceeded their share of a turn, from the start and in slices (docs/design/procedures.md).
///
/// Invariant: from the moment a long command enters a database to its answer, the leader admits no other request for that database in
/// the shard (`LockTable`), or none that changes the command's keys (`HeldKeyRules`). The same goes for upkeep from the first slice on. So all
/// slices see the same state, and the command is atomic. A database has one long command at a time, which never waits for another
/// database while it holds this one.
package final class LongCommands: ReplicatorAccess {
    private var hasFreedDatabase: Bool = false

    /// Each running command needs a thread, a write set and an interpreter.
    private static let runningMax: Int = 16
    /// How often the loop polls a command that is waiting, or computing on its own thread.
    private static let pollInterval: Duration = .milliseconds(1)

    package let replicator: Replicator
    let config: ServingConfiguration
    let lockTable: LockTable
    private let runState: RunState
    private let responder: Responder
    let keyspace: Keyspace
    private let waitingRequests: WaitingRequests
    private let heldReads: HeldReads
    private let upkeep: UpkeepAgenda
    private let evictor: Evictor
    private let memory: MemoryLimits
    let slotLocks: SlotLocks
    let reservations: Reservations
    private let longCommandQueue: LongCommandQueue
    let writeSets: WriteSets
    let executor: Executor
    private let writePath: WritePath

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ runState: RunState,
        _ responder: Responder, _ keyspace: Keyspace, _ waitingRequests: WaitingRequests, _ heldReads: HeldReads,
        _ upkeep: UpkeepAgenda, _ evictor: Evictor, _ memory: MemoryLimits, _ slotLocks: SlotLocks, _ reservations: Reservations,
        _ longCommandQueue: LongCommandQueue, _ writeSets: WriteSets, _ executor: Executor, _ writePath: WritePath
    ) {
        (self.replicator, self.config, self.lockTable, self.runState) = (replicator, config, lockTable, runState)
        (self.responder, self.keyspace, self.waitingRequests, self.heldReads) = (responder, keyspace, waitingRequests, heldReads)
        (self.upkeep, self.evictor, self.memory, self.slotLocks) = (upkeep, evictor, memory, slotLocks)
        (self.reservations, self.longCommandQueue, self.writeSets) = (reservations, longCommandQueue, writeSets)
        (self.executor, self.writePath) = (executor, writePath)
    }

    /// Advances one command in each turn, round-robin.
    /// - Returns: true if a database has become free.
    func step() -> Bool {
        if let index = lockTable.longCommands.firstIndex(where: { $0.dueAt <= now }),
            case let command = lockTable.longCommands[index],
            case let replica = replica(command.request.slot), let leadership = replica.leadership
        {
            lockTable.longCommands.append(lockTable.longCommands.remove(at: index))
            command.dueAt = now + Self.pollInterval
            step(command, replica, leadership)
        }
        longCommandQueue.nextStepAt = lockTable.longCommands.map(\.dueAt).min()
        return exchange(&hasFreedDatabase, with: false)
    }

    /// A repair may begin and end between two steps of a command.
    func onSuspend(of replica: Replica) {
        guard !has(.resumeLongCommandsAfterRepair) else { return }
        for command in lockTable.longCommands(in: replica) { command.wasSuspended = true }
    }

    private func step(_ command: LongCommand, _ replica: Replica, _ leadership: Leadership) {
        integrity.stopIfCorrupt(replica)
        let mayContinue: Bool = replica.isTrusted && !replica.isSealed && !replica.isDisputed && !command.wasSuspended
        guard failure == nil, command.isDecided || mayContinue else { return requeue(command, replica) }
        if command.awaited != nil {
            requeue(command, replica)
            return hasFreedDatabase = true
        }
        // Fail instead of retrying: the command's own staged effects may have filled the member.
        if !command.isDecided, let write = command.capacityNeeded, let reason = memory.shortage(in: replica, for: .write(write)) {
            command.undoSideEffects()
            return end(command, replica) {
                responder.respond(
                    .outcome(.full(reason)), to: command.request.number, at: command.origin)
            }
        }
        if command.heldKeys.map(mustGiveUp) == true { command.restartExclusively() }
        if case .computed(.refused) = command.phase { command.undoSideEffects() }
        switch command.phase {
        case .queued where waitsForUpkeep(command, replica): command.skipTime(until: now)
        case .queued, .running:
            command.countTime(until: now)
            if command.runTime > scriptTimeLimit { return command.phase = .computed(.refused(.procedureTooSlow)) }
            if command.isRunning { advance(command) } else { start(command, replica) }
        case .computed(let answer) where !command.procedure.isWrite:
            let outcome: Outcome = command.outcome ?? executor.outcome(ofRead: answer, replica)
            end(command, replica) {
                heldReads.awaitConfirmation(of: command.request, from: command.origin, replica, outcome: outcome)
            }
        case .computed where !command.pages.isEmpty: if leadership.phase == .open { writePages(of: command, replica) }
        case .computed(let answer): if leadership.phase == .open { appendEffects(of: command, answer, replica, leadership) }
        case .staging(let answer, let lock):
            if leadership.phase == .open { stage(command, answer, under: lock, replica, leadership) }
        case .applying(let answer):
            if !lockTable.hasStoredLock(at: command.homes[0], replica) { self.answer(command, with: answer, replica, leadership) }
        }
    }

    private func waitsForUpkeep(_ command: LongCommand, _ replica: Replica) -> Bool {
        guard command.allowsRemovals else { return false }
        let spansShard: Bool = replica.spansRing && command.procedure.database == .zero
        let home: Slot = command.homes[0]
        return longCommandQueue.pauses[home]?.holds(
            at: now,
            hasWork: spansShard ? replica.slots.contains(where: upkeep.hasOverdueUpkeep) : upkeep.hasOverdueUpkeep(in: home))
            == true
    }

    package var scriptTimeLimit: Duration { .milliseconds(config.parameters.scriptTimeLimitMilliseconds) }

    // MARK: Running

    private func start(_ command: LongCommand, _ replica: Replica) {
        if memory.hasMemoryLimits, command.allowsRemovals, evictor.catchUp(in: command.procedure.database) { return }
        let (procedure, gate): (Procedure, Gate) = (command.procedure, Gate())
        guard lockTable.longCommands.count(where: \.isRunning) < Self.runningMax,
            let runner = runState.runner?.makeRunner(behind: gate)
        else { return }
        let own: ProcedureView = writeSets.makeView(behind: gate)
        // New collections get their ids from this version. If the command commits, an entry has used the version, so they are
        // unique.
        let version: Version = procedure.isWrite ? replica.nextVersion ?? .zero : replica.log.position
        writeSets.showing(own) { _ = writeSets.begin(version, in: command.request.slot, of: replica) }
        own.command = command
        // In a shard of several slots, a write to another database may take that version.
        own.draft.idVersion = reservations.issueTicket(in: replica)
        if !procedure.isWrite { own.verifiesEntries = false }
        let (slot, request): (GatedView, RequestID) = (GatedView(own, behind: gate), command.request.request)
        let (holdsKeys, joined): (Bool, JoinedRead?) = (command.heldKeys != nil, command.joinedRead)
        // This node may be gone before the thread ends, but not while the gate is open.
        let node: Unmanaged<LongCommands> = Unmanaged.passUnretained(self)
        let run: SlicedRun<LongResult>? = SlicedRun(behind: gate) {
            if let joined { return LongResult(joined: joined.outcome(in: slot)) }
            let reply: [UInt8]
            do throws(OperationFault) { reply = try runner.run(procedure, on: slot) } catch { return LongResult(.refused(error)) }
            if slot.draft.hasSideEffects, gate.pass({ own.command?.sideEffects = slot.draft.takeSideEffects() }) == nil {
                slot.draft.isVoid = true
            }
            guard procedure.isWrite else { return LongResult(.written(.reply(reply))) }
            if slot.draft.databasesUnderFlush.contains(where: slot.draft.hasFlushed) { gate.pass { own.hasScanned = true } }
            // This also reads, and so holds, every key that the command has replaced without looking.
            if slot.draft.makesPages || holdsKeys
                || gate.pass({ node.takeUnretainedValue().writeSets.mustSeeHeads(own.replica) }) == true
            {
                slot.draft.updateTimers()
                slot.draft.noteGarbage()
            }
            var changes: Int = 0
            slot.draft.forEachChanged { _ in changes += 1 }
            let content: Content = Content(digesting: reply)
            guard
                let (answer, countMax) = gate.pass({
                    node.takeUnretainedValue().settleLong(content, to: request, changes: changes)
                })
            else { return LongResult(.refused(.interrupted)) }
            guard case .written = answer else { return LongResult(answer) }
            return LongResult(answer, changesOf: slot, countMax: countMax)
        }
        if let run { command.phase = .running(run, own) }
    }

    /// - Returns: the answer, and how many changes go into one log entry; nil if all do, because they are few or a member cannot stage them.
    private func settleLong(_ reply: Content, to request: RequestID, changes: Int) -> (WriteAnswer, Int?) {
        let fits: Bool =
            changes < config.settings.stagedChangesMax
            && writeSets.view.draft.changedBytes + reply.bytes.count <= Limits.piecePayloadMax
        let answer: WriteAnswer = executor.settle(reply.bytes, digested: reply, ofWrite: request, mayStage: !fits)
        return (answer, fits ? nil : config.settings.stagedChangesMax)
    }

    private func advance(_ command: LongCommand) {
        guard case .running(let run, let own) = command.phase else { return }
        let progress: SlicedRun<LongResult>.Progress = writeSets.showing(own) { run.advance(by: config.settings.slice) }
        if own.hasScanned, command.heldKeys != nil { return command.restartExclusively() }
        switch progress {
        case .reading: command.dueAt = now + config.settings.slicePause
        case .computing: break
        case .finished(let result):
            (command.phase, command.effects, command.events) = (.computed(result.answer), result.effects, result.events[...])
            (command.pages, command.capacityNeeded, command.dueAt) = (result.pages, result.capacityNeeded, now)
            command.outcome = result.outcome
        }
    }

    /// The long commands with a script that may still be running, and for how long.
    package var runningScripts: [(procedure: Procedure, time: Duration)] {
        lockTable.longCommands.filter(\.runsScript).map { ($0.procedure, $0.runTime) }
    }

    /// SCRIPT KILL. Nothing of a script that still runs has been applied, so it can always be ended.
    /// - Returns: how many were ended.
    package func killScripts() -> Int {
        let scripts: [LongCommand] = lockTable.longCommands.filter {
            $0.runsScript && $0.runTime >= ServingSettings.killableAfter
        }
        for script in scripts { script.phase = .computed(.refused(.killed)) }
        return scripts.count
    }

    // MARK: Ending

    /// Answers once the whole log is committed.
    func answer(_ command: LongCommand, with answer: WriteAnswer, _ replica: Replica, _ leadership: Leadership) {
        end(command, replica) {
            writePath.wait(replica.log.position, wallTime, answer, command.request, from: command.origin, replica, leadership)
        }
    }

    /// Frees its databases for the requests that have waited.
    private func end(_ command: LongCommand, _ replica: Replica, answering: () -> Void) {
        remove(command, replica)
        answering()
        // Start the transfer before admitting the next request, which may be long too.
        if command.delaysTransfer { replicator.step(replica) }
        hasFreedDatabase = true
    }

    /// Drops a long command. Its request is held again, ahead of those that came after it.
    func requeue(_ command: LongCommand, _ replica: Replica) {
        remove(command, replica)
        guard !command.isDecided else { return responder.respond(.again, to: command.request.number, at: command.origin) }
        command.undoSideEffects()
        waitingRequests.holdFirst(command.request, from: command.origin, replica, awaited: command.awaited)
    }

    private func remove(_ command: LongCommand, _ replica: Replica) {
        lockTable.longCommands.removeAll { $0 === command }
        longCommandQueue.pauses[command.homes[0]]?.onCommandEnded(at: now)
        for home in command.homes {
            lockTable.set(longCommand: nil, at: home, replica)
            slotLocks.noticeLock(in: home)
        }
    }

    /// Whether the command has to start again and hold its databases. A database that lives in one slot cannot evict while a key there is
    /// held, so its writes must wait before it grows far beyond its `maxmemory`.
    private func mustGiveUp(_ held: HeldKeys) -> Bool {
        held.areInsufficient(at: wallTime)
            || memory.hasMemoryLimits && held.slots.contains { Database(in: $0).map(evictor.isFarBehind) == true }
    }
}

extension Procedure {
    /// A piece of a long reply is short, and needs its snapshot. A pipeline ends before a long command.
    var mayRunLong: Bool { if case .piece = manner { false } else { !isInquiry && manner != .pipeline } }
}
