import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Enters the epoch of a decided configuration: steps down, cuts the log at the base, and leads or follows.
///
/// Invariant: a leader serves only once a majority of its epoch is complete.
package final class Epochs: ReplicationPart {
    package private(set) var handOverTimes = HandOverTimes()

    /// `configuration` was decided. Decisions arrive in any order and any number of times.
    package func adopt(_ configuration: Configuration, of replica: Replica) {
        guard configuration.epoch > replica.epoch else { return }
        guard !replicator.isGateway else { return route(replica, by: configuration) }
        let isRemembered = hasAccepted(configuration, replica)
        bootstrap.startEmptyIfFirst(configuration, of: replica)
        if replica.leadership != nil || configuration.primary == me { delegate?.onLeaderChange() }
        let closedSince = stepDown(replica)
        replicator.rememberPending(of: replica)
        replica.previousMembers = replica.configuration?.members ?? []
        if let primary = replica.configuration?.primary { failover.noteProgress(from: primary) }
        replicator.setConfiguration(configuration, of: replica)
        replica.bases.add(configuration.base, of: configuration.epoch, after: configuration.predecessor)
        replica.forgetSuccession()
        if has(.loseRequestIDs) { replica.requests = nil }
        replica.floor = .zero
        let isSurplus = replica.holding != .nothing && !configuration.members.contains(me)
        replica.nextDropQueryAt = isSurplus ? now + settings.dropQueryInterval : .zero
        replica.dropDelay = nil
        replica.mustReopen = false
        replica.repairSource = nil
        replica.pullSource = nil
        failover.stopAwaiting(replica.shard)
        replica.hasGap = false
        alignLog(replica)
        replicator.saveRecord(of: replica)
        if replica.isHeld, !isRemembered { replicator.deferHeld(replica) }
        if configuration.primary == me {
            lead(replica, configuration)
            if configuration.epoch > 1 { replica.leadership?.handOver = closedSince.map { (.kept, $0) } ?? (.taken, now) }
        } else if let closedSince {
            handOverTimes.add(.given, since: closedSince, now: now)
        }
        if isRemembered, replica.isComplete {
            if replica.leadership != nil { openIfPossible(replica) } else { spreader.declare(replica.shard) }
        }
        replicator.noteReconfigured(replica)
        delegate?.onNewEpoch(of: replica)
        attend(replica)
    }

    /// Whatever this node did for the shard in the epoch that has ended.
    /// - Returns: since when it had been closed for a planned change.
    private func stepDown(_ replica: Replica) -> Instant? {
        var closedSince: Instant?
        if let leadership = replica.leadership {
            if case .closing(_, let since) = leadership.phase {
                reconfigurer.endClosing()
                closedSince = since
            }
            delegate?.onStepDown(from: leadership)
            replica.leadership = nil
        }
        paxos.endProposal(of: replica)
        copier.endPull(of: replica)
        return closedSince
    }

    /// Whether this member has accepted durably what has now been decided. So it cannot forget it: sealed, it asks what
    /// became of it. And it has all up to the base.
    private func hasAccepted(_ configuration: Configuration, _ replica: Replica) -> Bool {
        replica.isComplete && replica.acceptor.isAcceptedDurably && replica.acceptor.accepted?.value == configuration
            && replica.log.durable >= configuration.base
    }

    func lead(_ replica: Replica, _ configuration: Configuration) {
        replicator.check(replica.leadership == nil && configuration.primary == me, "a leadership lasts for one epoch")
        // It may have led this epoch before it was started: no version is given twice.
        guard configuration.epoch != replica.ledBefore || has(.leadTwice) else {
            replica.mustReopen = true
            return
        }
        if configuration.epoch > replica.ledBefore { replica.ledBefore = 0 }
        replica.leadership = Leadership(
            of: replica, flows: configuration.members.filter { $0 != me }.map { replicator.flow(to: $0, isMember: true) },
            ticketCount: delegate?.ticketCount ?? 0)
        replica.votes = nil
        // Who had a copy before asks soon whether those of the members are equal. Otherwise not while everything that
        // was lost is taken over at once.
        let isLeft = !replica.previousMembers.allSatisfy(configuration.members.contains)
        replica.nextVouchAt = now + (isLeft ? settings.dropQueryInterval / 2 : settings.antiEntropyInterval)
        if replica.isDisputed { replica.nextVouchAt = now }
        spreader.introduce(replica.shard)
    }

    /// This node goes on to lead. Who has durably accepted that has all up to the base, and is complete when the decision
    /// reaches it, which goes out before anything of the new epoch does.
    /// - Parameter acceptors: members whose connection has been the same since, and who have said nothing of a later
    ///   epoch: they have promised nothing in it.
    func countAcceptors(_ acceptors: [Member], of replica: Replica) {
        guard let leadership = replica.leadership, let base = replica.configuration?.base else { return }
        for member in acceptors {
            guard let flow = leadership.flow(to: member) else { continue }
            flow.isDeclared = true
            flow.isAssumed = true
            flow.acknowledged = base
            flow.sent = base
            flow.knows(base: base, isAllForgotten: replica.log.isEmpty)
        }
        openIfPossible(replica)
    }

    /// Makes the log equal to the base of each epoch that followed, as far as their bases are known and
    /// what is here reaches them.
    ///
    /// A log of epoch h is a prefix of the order of h. What of it lies beyond the base of h + 1 never
    /// happened; all before that base belongs to the shard for ever, and so is committed. A log that ends
    /// exactly at that base is complete in h + 1.
    private func alignLog(_ replica: Replica) {
        guard replica.holding == .whole else { return }
        while replica.heldEpoch < replica.epoch, let (next, base) = replica.bases.next(after: replica.heldEpoch) {
            guard base >= replica.log.commit else {
                return discardCopy(replica, "has committed writes beyond the base of epoch \(next)")
            }
            if !has(.keepBeyondTheBase) { replicator.truncate(replica, after: base) }
            replicator.advanceCommit(of: replica, to: replica.log.position)
            if has(.completeWithoutTheBase), replica.log.position < base { replica.log = ShardLog(at: base) }
            guard replica.log.position == base || has(.keepBeyondTheBase) else { return }
            replica.heldEpoch = next
        }
    }

    /// What must never be: the copy here contradicts what was decided. It is not used any more.
    private func discardCopy(_ replica: Replica, _ what: String) {
        notice(.contradiction("slot \(replica.shard) \(what); its copy here is replaced"))
        replica.holding = .partial
        replica.heldEpoch = 0
    }

    /// The leader serves once a majority of its epoch's members is complete: then all up to the base is
    /// committed, and nobody of the epoch before can commit anything more.
    func openIfPossible(_ replica: Replica) {
        guard let leadership = replica.leadership, leadership.phase == .opening, replica.isComplete,
            !replica.isSealed, replicator.isTimeKnown, let configuration = replica.configuration
        else { return }
        let complete = leadership.flows.filter {
            $0.isDeclared && configuration.members.contains($0.member)
        }
        guard complete.count + 1 >= configuration.majority else { return }
        replicator.check(replica.log.position == configuration.base, "a leader opens at the base of its epoch")
        leadership.phase = .open
        if let (kind, since) = leadership.handOver { handOverTimes.add(kind, since: since, now: now) }
        leadership.handOver = nil
        leadership.opened = replica.digestReport
        replicator.hurryStream(of: replica)
        delegate?.onResume(of: replica)
        attend(replica)
    }

    /// Says for how long shards were closed, once none has changed hands for `span`.
    package func reportHandOvers(quietFor span: Duration) {
        if let summary = handOverTimes.takeWords(now: now, quietFor: span) { notice(.info("hand-over: \(summary)")) }
    }

    /// All that a gateway does with a new configuration: its requests go to the new leader.
    private func route(_ replica: Replica, by configuration: Configuration) {
        replicator.setConfiguration(configuration, of: replica)
        replicator.noteReconfigured(replica)
        failover.stopAwaiting(replica.shard)
    }
}
