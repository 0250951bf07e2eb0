import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Reruns procedures that have exceeded their share of a turn, from the start and in slices (docs/design/procedures.md).
///
/// Invariant: from the moment a long command enters a database to its answer, the leader admits no other request for that database in
/// the shard (`LockTable`), or none that changes the command's keys (`HeldKeyRules`). The same goes for upkeep from the first slice on. So all
/// slices see the same state, and the command is atomic. A database has one long command at a time, which never waits for another
/// database while it holds this one.
package final class LongCommands: ServingPart {
    /// In the order of their next steps.
    private(set) var commands: [LongCommand] = []
    private(set) var nextStepAt: Instant?
    private var pauses: [Slot: UpkeepPause] = [:]

    /// Each running command needs a thread, a write set and an interpreter.
    private static let runningMax: Int = 16
    /// How often the loop polls a command that is waiting, or computing on its own thread.
    private static let pollInterval: Duration = .milliseconds(1)
    /// Expiry may lag this much before long commands pause for it.
    private static let expiryLagMilliseconds: UInt64 = 500
    /// SCRIPT KILL spares scripts that have only just begun.
    package static let killableAfter: Duration = .milliseconds(100)

    /// True if the request has just been abandoned on the loop for taking too long.
    func hasOverrun(_ request: ForwardedRequest) -> Bool {
        guard executor.overrun == request.slot, case .procedure(let procedure) = request.operation else { return false }
        return procedure.mayRunLong
    }

    /// - Parameter joined: nil if the request is a procedure.
    func begin(_ request: ForwardedRequest, joining joined: JoinedRead? = nil, from origin: Origin, _ replica: Replica) {
        var given: Procedure? = joined?.procedure
        if case .procedure(let procedure) = request.operation { given = procedure }
        guard let procedure = given else { return }
        if let claim = keyLocks.conflict(ofAllKeysFor: request.slot, isWrite: procedure.isWrite, replica) {
            executor.clearOverrun()
            return executor.noteAwaited(.keys(claim))
        }
        let home: Slot = lockTable.home(of: procedure.database, for: request.slot, replica)
        if lockTable.obstacles(at: home, replica) == .keyedCommand {
            executor.clearOverrun()
            return executor.noteAwaited(.database(procedure.database))
        }
        replicator.check(!lockTable.isLocked(at: home, replica), "a long command begins only in a free database")
        let command: LongCommand = LongCommand(procedure, for: request, from: origin, at: home, now: now)
        command.joinedRead = joined
        if replica.spansRing, joined != nil || !writeSets.view.hasScanned { command.heldKeys = HeldKeys(for: procedure) }
        lockTable.set(longCommand: command, at: home, replica)
        pauses[home, default: UpkeepPause()].onCommandQueued(at: now)
        executor.clearOverrun()
        commands.append(command)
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
            if let command { command.awaited = awaited } else { executor.noteAwaited(awaited) }
            return false
        }
        if let command {
            command.homes.append(home)
            lockTable.set(longCommand: command, at: home, replica)
        }
        return true
    }

    /// Advances one command in each turn, round-robin.
    func step() {
        if let index = commands.firstIndex(where: { $0.dueAt <= now }), case let command = commands[index],
            case let replica = replica(command.request.slot), let leadership = replica.leadership
        {
            commands.append(commands.remove(at: index))
            command.dueAt = now + Self.pollInterval
            step(command, replica, leadership)
        }
        nextStepAt = commands.map(\.dueAt).min()
    }

    func commands(in replica: Replica) -> [LongCommand] { commands.filter { replica.holds($0.request.slot) } }

    /// A repair may begin and end between two steps of a command.
    func onSuspend(of replica: Replica) {
        guard !has(.resumeLongCommandsAfterRepair) else { return }
        for command in commands(in: replica) { command.wasSuspended = true }
    }

    private func step(_ command: LongCommand, _ replica: Replica, _ leadership: Leadership) {
        integrity.stopIfCorrupt(replica)
        let mayContinue: Bool = replica.isTrusted && !replica.isSealed && !replica.isDisputed && !command.wasSuspended
        guard failure == nil, command.isDecided || mayContinue else { return requeue(command, replica) }
        if command.awaited != nil {
            requeue(command, replica)
            return admission.resumeBlocked()
        }
        // Fail instead of retrying: the command's own staged effects may have filled the member.
        if !command.isDecided, let write = command.capacityNeeded, let reason = memory.shortage(in: replica, for: .write(write)) {
            command.undoSideEffects()
            return end(command, replica) {
                responder.respond(
                    .outcome(.full(reason)), to: command.request.number, at: command.origin)
            }
        }
        if command.heldKeys.map(heldKeyRules.mustGiveUp) == true { command.restartExclusively() }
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
                readPath.awaitConfirmation(of: command.request, from: command.origin, replica, outcome: outcome)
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
        return pauses[home]?.holds(
            at: now, hasWork: spansShard ? replica.slots.contains(where: hasOverdueUpkeep) : hasOverdueUpkeep(in: home))
            == true
    }

    func hasOverdueUpkeep(in slot: Slot) -> Bool {
        census.expiries.soonest(in: slot).milliseconds < wallTime.milliseconds.less(Self.expiryLagMilliseconds)
            || collector.hasWork(in: slot) || keyspace.flushing.contains(slot)
    }

    package var scriptTimeLimit: Duration { .milliseconds(service.parameters.scriptTimeLimitMilliseconds) }

    // MARK: Running

    private func start(_ command: LongCommand, _ replica: Replica) {
        if memory.hasMemoryLimits, command.allowsRemovals, evictor.catchUp(in: command.procedure.database) { return }
        let (procedure, gate): (Procedure, Gate) = (command.procedure, Gate())
        guard commands.count(where: \.isRunning) < Self.runningMax, let runner = executor.runner?.makeRunner(behind: gate)
        else { return }
        let own: ProcedureView = ProcedureView(at: service, behind: gate)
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
            changes < service.settings.stagedChangesMax
            && writeSets.view.draft.changedBytes + reply.bytes.count <= Limits.piecePayloadMax
        let answer: WriteAnswer = executor.settle(reply.bytes, digested: reply, ofWrite: request, mayStage: !fits)
        return (answer, fits ? nil : service.settings.stagedChangesMax)
    }

    private func advance(_ command: LongCommand) {
        guard case .running(let run, let own) = command.phase else { return }
        let progress: SlicedRun<LongResult>.Progress = writeSets.showing(own) { run.advance(by: service.settings.slice) }
        if own.hasScanned, command.heldKeys != nil { return command.restartExclusively() }
        switch progress {
        case .reading: command.dueAt = now + service.settings.slicePause
        case .computing: break
        case .finished(let result):
            (command.phase, command.effects, command.events) = (.computed(result.answer), result.effects, result.events[...])
            (command.pages, command.capacityNeeded, command.dueAt) = (result.pages, result.capacityNeeded, now)
            command.outcome = result.outcome
        }
    }

    /// The long commands with a script that may still be running, and for how long.
    package var runningScripts: [(procedure: Procedure, time: Duration)] {
        commands.filter(\.runsScript).map { ($0.procedure, $0.runTime) }
    }

    /// SCRIPT KILL. Nothing of a script that still runs has been applied, so it can always be ended.
    /// - Returns: how many were ended.
    package func killScripts() -> Int {
        let scripts: [LongCommand] = commands.filter { $0.runsScript && $0.runTime >= Self.killableAfter }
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
        admission.resumeBlocked()
    }

    /// Drops a long command. Its request is held again, ahead of those that came after it.
    func requeue(_ command: LongCommand, _ replica: Replica) {
        remove(command, replica)
        guard !command.isDecided else { return responder.respond(.again, to: command.request.number, at: command.origin) }
        command.undoSideEffects()
        admission.holdFirst(command.request, from: command.origin, replica, awaited: command.awaited)
    }

    private func remove(_ command: LongCommand, _ replica: Replica) {
        commands.removeAll { $0 === command }
        pauses[command.homes[0]]?.onCommandEnded(at: now)
        for home in command.homes {
            lockTable.set(longCommand: nil, at: home, replica)
            slotLocks.noticeLock(in: home)
        }
    }
}

extension Procedure {
    /// A piece of a long reply is short, and needs its snapshot.
    var mayRunLong: Bool { if case .piece = manner { false } else { !isInquiry } }
}
