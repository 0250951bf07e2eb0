import TorcBase

/// Drives replication's turn (`Replicator+Turn`), with serving's own work between its steps.
extension ShardService {
    /// Far more than any work needs. A loop of requests within this node would otherwise hang a test without a word.
    private static let roundsPerTurnMax: Int = 20_000

    /// To be called about every 50 ms, or less often while `isIdle`.
    /// - Parameter intervals: how many times 50 ms this tick stands for.
    package func onTick(intervals: Int = 1) {
        replicator.beginTick(intervals: intervals)
        flushMarkers.watchFlushes()
        expirer.onTick(intervals: intervals)
        accesses.onTick()
        if evicts { evictor.onTick() }
        replicator.integrity.stopCorruptCopies()
        reservations.onTick()
        votes.onTick()
        lockDrain.onTick()
        lockTable.onTick(replica: replicator.replica)
        backupCuts.onTick()
        feed.onTick()
        busyNotices.onTick()
        provisional.onTick()
        admission.onTick()
        parking.onTick()
        overtakenWrites.onTick()
        blockedClients.onTick()
        rollCall.onTick()
        executor.onTick()
        if keyEvents.areAnyPending { keyEvents.publish() }
        readPath.onTick()
        earlyAnswers.renewContacts()
        replicator.endTick()
    }

    /// True if nothing needs a tick within `span`.
    package func isIdle(for span: Duration) -> Bool {
        replicator.isIdle && nextTurnAt == nil && !memory.hasMemoryLimits && keyspace.flushing.isEmpty && storedCommits.isEmpty
            && votes.isEmpty && waitingRequests.blockedShards.isEmpty && lockTable.longCommands.isEmpty
            && expirer.isIdle(for: span)
            && !feed.isFollowed
    }

    /// When a turn is needed even if nothing happens.
    package var nextTurnAt: Instant? {
        if keyEvents.hasUnpublishedEvents { return replicator.now }
        return replicator.nextTurnAt.orEarlier(nextFlushStepAt).orEarlier(evicts ? evictor.nextStepAt : nil)
            .orEarlier(collector.nextStepAt).orEarlier(slotLocks.nextStepAt).orEarlier(longCommandQueue.nextStepAt)
            .orEarlier(longParts.nextStepAt).orEarlier(provisional.nextReminderAt)
    }

    /// Does the upkeep that is due, and sends and stores all that the turn has produced.
    package func endTurn() {
        if isDue(nextFlushStepAt) { flushCollector.step() }
        if replicator.isBeyondMemory { parking.resume() }
        if evicts { evictor.step() }
        if isDue(collector.nextStepAt) { collector.step() }
        if isDue(slotLocks.nextStepAt) { lockResolver.resolveLocks() }
        if isDue(longCommandQueue.nextStepAt), longCommands.step() { admission.resumeBlocked() }
        if isDue(longParts.nextStepAt) { voter.stepLongParts() }
        if keyEvents.hasUnpublishedEvents { keyEvents.publish() }
        if isDue(provisional.nextReminderAt) { provisional.remindSlowMembers() }
        if blockedClients.hasDeferred, !waitingRequests.blockedShards.isEmpty { blockedClients.retryDeferred() }
        replicator.runTimers()
        guard hasWork || !replicator.isQuiet || replicator.isAwaitingStore else { return }
        replicator.beginFlush()
        flush()
        replicator.endFlush()
    }

    /// Ends the turn once more, for what has come since `endTurn`.
    package func finishTurn() {
        if hasWork || !replicator.isQuiet { flush() }
        if memory.hasMemoryLimits { memory.review() }
    }

    /// The store may have synced.
    package func onDurable() {
        replicator.releaseDurable()
        // Before the responses, so that a writer's own cache hears of its write no later than the writer.
        keyEvents.changes?.send()
        replicator.sendAcknowledgements()
        provisional.sendResponses()
        responder.sendResponses()
    }

    /// A standby has the keys that its source has.
    private var evicts: Bool { memory.hasMemoryLimits && !config.isStandby }
    private var nextFlushStepAt: Instant? { keyspace.flushing.isEmpty ? nil : flushCollector.nextStepAt }
    private var hasWork: Bool {
        heldReads.isDue || responder.hasWork || blockedClients.isAnyDue || blockedClients.promises.hasEnded
            || waitingRequests.hasDrainedLog
    }
    private func isDue(_ time: Instant?) -> Bool { time.map { $0 <= replicator.now } ?? false }

    private func answerReads() { if readPath.answerReads() { admission.resumeBlocked() } }

    private func flush() {
        var rounds: Int = 0
        repeat {
            rounds += 1
            #if DEFECTS
                replicator.check(rounds < Self.roundsPerTurnMax, "a turn ends")
            #endif
            replicator.commitAcknowledged()
            if replicator.isBeyondMemory { parking.resume() }
            if waitingRequests.hasDrainedLog { admission.resumeBlocked() }
            replicator.handleOwnMessages()
            responder.deliverLocal()
            if blockedClients.isAnyDue { waker.wakeWaiters() }
            if exchange(&blockedClients.promises.hasEnded, with: false) { admission.resumeBlocked() }
            if heldReads.isDue { answerReads() }
            replicator.stepShards()
            if replicator.confirmations.isRoundDue {
                replicator.confirmations.ask()
                answerReads()
            }
            replicator.flush()
            onDurable()
        } while hasWork || replicator.hasWork
        if keyEvents.areAnyPending { keyEvents.publish() }
    }
}
