import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// The end of a turn, at which all that it has produced leaves together: one batch to the store, one message to each peer.
///
/// The driver calls these steps in this order, and may do its own work between them:
///
///     runTimers()
///     beginFlush()
///     repeat {
///         commitAcknowledged(); handleOwnMessages(); stepShards()
///         if confirmations.isRoundDue { confirmations.ask() }
///         flush(); releaseDurable(); sendAcknowledgements()
///     } while hasWork
///     endFlush()
///
/// Whatever vouches for data waits in the batch, and only `releaseDurable` lets it out. So no driver can send before it has persisted.
extension Replicator {
    /// True if there is nothing to do but to wait for the store.
    package var isQuiet: Bool {
        !hasWork && !agenda.isReviewing && supplier.isIdle && !isAnyChangeWaiting
            && failover.isIdle && !outgoing.isSettledDue(now: now)
    }

    package var isAwaitingStore: Bool { !batch.isSettled }

    /// How long something has waited for the store, since a batch last became durable.
    package var diskStall: Duration { batch.stall }

    package var hasWork: Bool {
        !acknowledged.isEmpty || !ownMessages.isEmpty || agenda.isAnyDue || streamAgenda.isAnyDue || !outgoing.streaming.isEmpty
            || confirmations.isRoundDue || !batch.isEmpty || !unsaved.areNone || spreader.isDue
    }

    /// When a turn is needed even if nothing happens.
    package var nextTurnAt: Instant? {
        if agenda.isReviewing { return now }
        return confirmations.nextVoteAt.orEarlier(reconfigurer.nextBatchAt).orEarlier(copier.nextBatchAt)
            .orEarlier(outgoing.settledDueAt).orEarlier(unsent.dueAt)
    }

    package func runTimers() {
        if rounds.subject != nil { endRoundIfCommitted() }
        if let time = confirmations.nextVoteAt, time <= now { paxos.resumeHeldAccepts() }
        sendUnsentWritesIfDue()
    }

    /// Starts the work that has a budget for each turn.
    package func beginFlush() {
        budget.beginTurn()
        if failover.isCheckDue { failover.watchLeaders() }
        supplier.supplyWaiting()
        if copier.hasParked { copier.resumeParked() }
    }

    package func handleOwnMessages() {
        while !ownMessages.isEmpty {
            for message in Swift.exchange(&ownMessages, with: []) { handle(message, from: me.node, member: me) }
        }
    }

    /// Steps the shards to which something has happened, and those whose turn has come.
    package func stepShards() {
        spreader.sendTableIfDue()
        if agenda.isReviewing || isAnyChangeWaiting { scheduleWaiting() }
        if agenda.isAnyDue { for shard in agenda.takeDue() { step(replica(shard)) } }
        if spreader.isDue { spreader.sendDue() }
    }

    /// Sends new entries to the members, and hands the batch to the store.
    package func flush() {
        if readReplicas.hasQuestions { readReplicas.answerReaders() }
        sendUnsentWritesIfDue()
        emitStreams()
        if readReplicas.hasQuestions { readReplicas.sendAnswersToReaders() }
        if !unsaved.areNone { flushUnsaved() }
        if failover.hasUnsentAwaited { failover.sendAwaited() }
        commitBatch()
    }

    /// Also to be called, with `sendAcknowledgements`, whenever the store has synced.
    package func releaseDurable() {
        if failure == nil, let failed = store.failure { fail(failed) }
        guard failure == nil else { return }
        guard !batch.isSettled else { return }
        let durable: Ticket = store.durable
        while let effects = batch.takeOldest(through: durable) {
            for effect in effects { release(effect) }
            batch.recycle(effects)
        }
    }

    package func endFlush() {
        agenda.endTurn()
        reconfigurer.endTurn()
        copier.endTurn()
    }

    /// Takes the next step of whatever is under way in the shard. A part that has to wait has it stepped again.
    package func step(_ replica: Replica) {
        guard replica.configuration != nil else { return }
        copier.step(replica)
        repairer.step(replica)
        failover.step(replica)
        forced.step(replica)
        reshaper.step(replica)
        if replica.isRetired { merger.step(donor: replica) }
        if let leadership = replica.leadership { reconfigurer.step(replica, leadership) }
        if has(.dropEarly), replica.leadership == nil, !targets[replica.firstSlot].contains(me), replica.holding == .whole {
            drop(replica)
        }
        surplusCopies.step(replica)
        reporter.noteRest(of: replica)
    }

    private var isAnyChangeWaiting: Bool {
        !budget.waiting.isEmpty || !reconfigurer.isIdle || !copier.isQuiet
    }

    private func scheduleWaiting() {
        while let (shard, isIntroduction) = agenda.nextReview() {
            if isIntroduction, replica(shard).isComplete { declare(replica(shard)) }
        }
        budget.scheduleWaiting(preferring: suspicions.awaited)
        copier.scheduleWaiting()
        // After a ring change, reviews keep all nodes busy for a tenth of a second. No shard should be closed for that long.
        guard !agenda.isReviewing else { return }
        reconfigurer.scheduleWaiting()
    }

    // MARK: The batch

    /// Stores the batch of a turn during which the node ends, since clients may have been answered early in it.
    package func endTurnEarly() {
        guard failure == nil else { return }
        sendUnsentWrites()
        flushUnsaved()
        commitBatch()
    }

    private func commitBatch() {
        guard failure == nil else { return batch.discard() }
        guard !batch.isEmpty else { return }
        let ticket: Ticket = batch.isAwaited ? store.commit(mustSync: batch.mustSync) : store.commitUnawaited()
        batch.commit(as: ticket)
    }

    private func release(_ effect: Deferred) {
        switch effect {
        case .position(let shard, let generation, let version):
            onDurablePosition(replica(shard), generation: generation, version: version)
        case .held(let shard, let generation, let epoch):
            onHeldDurably(replica(shard), generation: generation, epoch: epoch)
        case .accepted(let shard, let generation, let acceptance):
            paxos.onAcceptedDurably(replica(shard), generation: generation, acceptance)
        case .send(let message, let node, let session):
            if node == me.node || peers[node]?.session == session { send(message, to: node) }
        }
    }

    func flushUnsaved() {
        unsaved.writeRecords { replica in
            store.setMeta(.shard(replica.shard), to: replica.encodeRecord(isFollowed: feedTail.isKept))
            batch.noteChange()
        }
        unsaved.writeProgress { replica in
            setMeta(.progress(replica.shard), replica.encodeProgress)
            batch.noteChange()
        }
        census.tallies.save(to: store)
    }
}
