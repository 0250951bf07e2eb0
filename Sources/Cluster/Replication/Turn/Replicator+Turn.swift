import TorcStore

/// The end of a turn: what it made goes out together, one batch to the store, one message to each peer.
extension Replicator {
    /// Closes the turn: streams what is new, commits the batch, and lets out what is durable.
    package func endTurn() {
        if rounds.subject != nil { endRoundIfCommitted() }
        if !census.flushing.isEmpty, let time = flushCollector.nextStepAt, time <= now { flushCollector.step() }
        if cold.isOn { resumeParked() }
        if hasMemoryLimits { evictor.step() }
        if let time = collector.nextStepAt, time <= now { collector.step() }
        if let time = locks.nextStepAt, time <= now { workOffLocks() }
        if let time = procedures.long.nextStepAt, time <= now { stepLongCommands() }
        if let time = leases.nextDueAt, time <= now { releaseHeldAccepts() }
        if hasUntoldEvents { tellEvents() }
        sendUnsentWritesIfDue()
        guard !isQuiet || !batch.isSettled || !passed.areNone else { return }
        proposals.beginTurn()
        if suspicions.isLookDue { watchPrimaries() }
        supplier.supplyWaiting()
        if !copier.places.parked.isEmpty { copier.takeParked() }
        tellOfConfigurations()
        workOffTurn()
        agenda.endTurn()
        closings.endTurn()
        copier.places.endTurn()
    }

    /// Closes the turn once more, for what has come since.
    package func finishTurn() {
        if !isQuiet { workOffTurn() }
        if hasMemoryLimits { reviewMemory() }
    }

    private func workOffTurn() {
        repeat {
            if !acknowledged.isEmpty { answerAcknowledged() }
            if cold.isOn { resumeParked() }
            drainLoopback()
            if procedures.waiters.isAnyDue { wakeWaiters() }
            if reads.areDue { answerReads() }
            fillFreePlaces()
            if agenda.isAnyDue { for slot in agenda.takeDue() { step(replica(slot)) } }
            if spreading.isDue {
                sendNews()
                introduceAsPrimary()
                sendDeclarations()
            }
            askForConfirmations()
            if !readerQuestions.isEmpty { answerReaders() }
            sendUnsentWritesIfDue()
            emitStreams()
            if !readerQuestions.isEmpty { sendAnswersToReaders() }
            if !unsaved.areNone { flushUnsaved() }
            if awaited.isAnyUntold { sendAwaited() }
            commitBatch()
            releaseDurable()
        } while hasWork
        if !pendingEvents.isEmpty { tellEvents() }
    }

    /// The node ends in the midst of a turn: what clients were told in it is kept, whole as every batch.
    func endTurnEarly() {
        guard failure == nil else { return }
        sendUnsentWrites()
        unsaved.hurryAll()
        flushUnsaved()
        commitBatch()
    }

    /// The store's durable ticket may have moved.
    package func onDurable() {
        releaseDurable()
    }

    /// True if there is nothing to do but to wait for the store.
    private var isQuiet: Bool {
        !hasWork && !agenda.isReviewing && !spreading.isAnyLagging && supplier.isIdle && proposals.waiting.isEmpty
            && closings.isIdle && copier.places.isQuiet && !awaited.isAnyUntold && !suspicions.isLookDue
            && !outgoing.isSettledDue(now: now)
    }

    private var hasWork: Bool {
        !acknowledged.isEmpty || reads.areDue || !loopback.isEmpty || agenda.isAnyDue || !outgoing.answering.isEmpty
            || untold.isAnyDue || procedures.waiters.isAnyDue
            || !outgoing.streaming.isEmpty || readRounds.isDue || !batch.isEmpty || !unsaved.areNone || spreading.isDue
    }

    private func drainLoopback() {
        guard !loopback.isEmpty else { return }
        while case let messages = loopback.takeMessages(), !messages.isEmpty {
            for message in messages { handle(message, from: me.node, member: me) }
        }
        for _ in 0..<loopback.answerCount { if let response = loopback.nextAnswer() { deliver(response, me.node) } }
        if case let run = loopback.takeResponses(), !run.isEmpty { deliverRun(run) }
        for (group, end) in loopback.takeReadGroups() { self.end(group, end) }
    }

    private func fillFreePlaces() {
        guard agenda.isReviewing || !proposals.waiting.isEmpty || !closings.isIdle || !copier.places.isQuiet else { return }
        while let (slot, isIntroduction) = agenda.nextReview() {
            if isIntroduction, replica(slot).isComplete { declare(replica(slot)) }
        }
        for slot in proposals.takeWaiting(preferring: awaited.slots) { agenda.attend(slot) }
        for slot in copier.places.takeWaiting(now: now) { agenda.attend(slot) }
        // Reviews take all nodes a tenth of a second at once, when the ring has changed: no slot is to be closed for that long.
        guard !agenda.isReviewing else { return }
        for slot in closings.takeWaiting(now: now) { agenda.attend(slot) }
    }

    private func commitBatch() {
        guard failure == nil else { return batch.discard() }
        guard !batch.isEmpty else { return }
        let ticket: Ticket = batch.isAwaited || !passed.areNone ? store.commit(mustSync: batch.mustSync) : store.commitUnawaited()
        passed.commit(ticket)
        batch.commit(as: ticket)
    }

    private func releaseDurable() {
        defer {
            // Before the responses, so that a writer's own cache hears of its write no later than the writer.
            changes?.send()
            sendAcknowledgements()
            sendResponses()
        }
        if failure == nil, let failed = store.failure { fail(failed) }
        guard failure == nil else { return }
        settle()
        guard !batch.isSettled else { return }
        let durable: Ticket = store.durable
        while let effects = batch.takeOldest(through: durable) {
            forEachAhead(effects, isBrief: true) { release($0) }
            batch.recycle(effects)
        }
    }

    private func release(_ effect: Deferred) {
        switch effect {
        case .position(let slot, let generation, let version):
            onDurablePosition(replica(slot), generation: generation, version: version)
        case .held(let slot, let generation, let epoch):
            onHeldDurably(replica(slot), generation: generation, epoch: epoch)
        case .accepted(let slot, let generation, let acceptance):
            onAcceptedDurably(replica(slot), generation: generation, acceptance)
        case .send(let message, let node, let session):
            if node == me.node || peers[node]?.session == session { send(message, to: node) }
        }
    }

    // MARK: What goes into the batch last

    private func flushUnsaved() {
        unsaved.writeRecords { replica in
            store.setMeta(.slot(replica.slot), to: replica.encodeRecord())
            batch.noteChange()
        }
        unsaved.writeProgress { replica in
            setMeta(.progress(replica.slot), replica.encodeProgress)
            batch.noteChange()
        }
    }
}
