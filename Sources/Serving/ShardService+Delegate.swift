import TorcBase
import TorcModel
import TorcReplication
import TorcStore
import TorcWire

extension ShardService: ReplicationDelegate {
    package func onCommit(in replica: Replica, _ leadership: Leadership, everywhere: Version) {
        readPath.onCommit()
        leadership.waiting.provisionalSince = nil
        writePath.answer(replica, leadership, everywhere: everywhere)
    }

    package var hasParkedRequests: Bool { parking.parkedCount > 0 }

    package func onConfirmationsChanged() { heldReads.hurry() }
    package func onResume(of replica: Replica) {
        lockResolver.restoreLocks(of: replica)
        feed.onResume(of: replica)
        admission.resume(replica)
    }

    package func onSuspend(of replica: Replica) {
        longCommands.onSuspend(of: replica)
        longParts.cancel { replica.holds($0.request.slot) }
        for read in readPath.withdrawReads(of: replica) { admission.dispatch(read.request, from: read.origin) }
        admission.resume(replica)
    }

    package func onEntryDiscarded(in replica: Replica) {
        keyEvents.discardEvents(of: replica)
        lockTable.onEntryDiscarded(in: replica)
    }

    /// Hands the admitted requests back to their coordinators. `onNewEpoch` redirects those that still wait at the gate.
    package func onStepDown(from leadership: Leadership) {
        let replica: Replica = leadership.replica
        provisional.onStepDown(from: leadership)
        leadership.waiting.removeAll { responder.respond(.again, to: $0.number, at: $0.origin) }
        for command in lockTable.longCommands(in: replica) { longCommands.requeue(command, replica) }
        readPath.handBackReads(of: replica)
        lockTable.clear(replica)
        votes.onStepDown(from: replica)
    }

    package func delaysOpening(of replica: Replica) -> Bool { rollCall.isUnderWay(in: replica) }

    /// The next leader would have to run a long command from the start.
    package func delaysTransfer(of replica: Replica) -> Bool {
        let commands: [LongCommand] = lockTable.longCommands(in: replica)
        for command in commands { command.delaysTransfer = true }
        return !commands.isEmpty
    }

    /// A lock and a flush marker of database 0 mean something else in a ring of one shard than in one of several.
    package func mayReshape(_ replica: Replica) -> Bool {
        guard keyspace.latestFlush(of: .zero, in: replica.firstSlot) == nil || replicator.has(.reshapeWhileFlushing) else {
            return false
        }
        if !replica.needsSplit, mirrorHold.holds(replica) { return false }
        let hasVotes: Bool = votes.hasPrepared(in: replica) && !replicator.has(.reshapePastVotes)
        if lockTable.lockedSlots(of: replica).isEmpty, replica.tally.spaces.locks == 0, !hasVotes { return true }
        if lockTable.longCommands(in: replica).isEmpty { lockDrain.request(for: replica) }
        return false
    }

    package func willReshape(_ replicas: [Replica], into firstSlots: [Slot]) {
        backupCuts.passMarks(of: replicas, to: firstSlots)
        if replicas.count == 1 { mirror.passHold(from: replicas[0], to: firstSlots) }
    }

    package func onReshape(from old: [Replica], to new: [Replica]) {
        backupCuts.passSnapshots(of: old, to: new)
        feed.onReshape(from: old, to: new)
        lockDrain.onReshape(from: old)
        for replica in old {
            keyEvents.discardEvents(of: replica)
            admission.resume(replica)
        }
    }

    package func isIdle(_ replica: Replica) -> Bool { clearance.isIdle(replica) }
    package func hasCommittedReplies(asOf time: Instant, in replica: Replica?) -> Bool {
        provisional.areCommitted(asOf: time, in: replica)
    }

    package var ticketCount: UInt64 { reservations.ticketCount }
    package func onLeaderChange() { keyEvents.noteChangeOfLeader() }
    package func onFailover() { if keyEvents.notesEvents { keyEvents.onEventsLost() } }

    package func onNewEpoch(of replica: Replica) { admission.resume(replica) }

    package func onFollow(_ replica: Replica) { if memory.notesAccesses { accesses.noteFollowing(replica) } }

    package func willApply(_ entry: LogEntry, after previous: Version, in replica: Replica) {
        backupCuts.keepOriginals(changedBy: entry, after: previous, in: replica)
        feed.willApply(entry, after: previous, in: replica)
    }

    package func onPut(_ name: UnsafeRawBufferPointer, by version: Version, in slot: Slot) {
        keyEvents.noteChange(of: name, by: version, in: slot)
    }

    package func onChange(of name: [UInt8], from old: Entry?, to new: Entry?, by version: Version, in slot: Slot) {
        keyEvents.noteChange(of: name, from: old, to: new, by: version, in: slot)
    }

    package func onShortLived(_ name: [UInt8], by version: Version, in slot: Slot) {
        watchHistory.noteRemoval(of: name, version, in: slot)
    }

    package func onTableLoaded(of replica: Replica) { watchHistory.noteUnseenWrites(of: replica) }

    package func willRemove(_ name: [UInt8], _ old: Entry, in slot: Slot) {
        watchHistory.noteRemoval(of: name, old.version, in: slot)
        if memory.notesAccesses { memory.noteRemoval(of: name, old, in: slot) }
    }

    package func onUpkeepChange(in slot: Slot, _ tally: Tally) {
        expirer.setNeedsUpkeep(tally.needsUpkeep, in: slot)
        if tally.spaces.flushMarkers > 0 { keyspace.setFlushing(true, in: slot) }
    }

    package func onSoonerExpiry(in slot: Slot) { expirer.noteUrgency(in: slot) }
    package func onDrop(of replica: Replica) { replica.forEachSlot(accesses.forget) }

    package func onSessionOpened(with node: NodeID) {
        backupCuts.exchangeCuts(with: node)
        feed.announce(to: node)
    }

    package func onSessionClosed(with node: NodeID) {
        responder.onSessionClosed(with: node)
        blockedClients.forgetWaiters(of: node)
        rollCall.onSessionClosed(with: node)
        reservations.endAll(of: node)
        votes.onSessionClosed(with: node)
    }

    package func onMessage(_ message: PeerMessage, from node: NodeID) {
        provisional.commitAcknowledged()
        switch message {
        case .requests(let run): requestRuns.onRequests(run, from: node)
        case .request(let request):
            if let session = replicator.session(with: node) { parking.admit(request, from: Origin(session: session)) }
        case .resentWrites(let list):
            if let session = replicator.session(with: node) { overtakenWrites.note(list, from: Origin(session: session)) }
        case .waiter(let message): waker.onWaiter(message, from: node)
        case .cache(let message): memory.onCacheMessage(message, from: node)
        case .cuts(let latest, let list): backupCuts.onCuts(latest: latest, list)
        case .feed(let message): feed.onMessage(message)
        default: break
        }
    }
}
