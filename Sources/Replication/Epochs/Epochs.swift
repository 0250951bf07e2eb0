import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Enters the epoch of a decided configuration: steps down, cuts the log at the base, and leads or follows.
///
/// Invariant: a leader serves only once a majority of its epoch is complete.
package final class Epochs: OwnedByReplicator {
    package private(set) var reconfigurationTimes = ReconfigurationTimes()

    package let link: ReplicatorLink
    private let spreader: ConfigurationSpreader
    private let copier: Copier
    private let suspicions: Suspicions
    private let budget: ChangeBudget

    init(
        _ link: ReplicatorLink, _ spreader: ConfigurationSpreader, _ copier: Copier, _ suspicions: Suspicions,
        _ budget: ChangeBudget
    ) {
        (self.link, self.spreader, self.copier, self.suspicions, self.budget) = (link, spreader, copier, suspicions, budget)
    }

    func enter(_ configuration: Configuration, _ replica: Replica) {
        replicator.check(configuration.epoch > replica.epoch, "a shard's epoch only rises")
        if let old = replica.primary, old != configuration.primary, !replicator.isAlive(old) { delegate?.onFailover() }
        guard !replicator.isGateway else { return route(replica, by: configuration) }
        let isRemembered = hasAccepted(configuration, replica)
        startEmptyIfFirst(configuration, of: replica)
        if replica.leadership != nil || configuration.primary == me { delegate?.onLeaderChange() }
        let closedSince = stepDown(replica)
        replicator.rememberPending(of: replica)
        replica.previousMembers = replica.configuration?.members ?? []
        if let leader = replica.configuration?.primary { suspicions.noteProgress(from: leader, now: now) }
        replicator.setConfiguration(configuration, of: replica)
        // A union continues no single log.
        replica.bases.add(
            configuration.base, of: configuration.epoch, after: configuration.parts.isEmpty ? configuration.predecessor : 0)
        replica.forgetSuccession()
        if configuration.repair?.source != nil { replica.chosenAt = configuration.base }
        if has(.loseRequestIDs) { replica.requests = nil }
        replica.floor = .zero
        let isSurplus = replica.holding != .nothing && !configuration.members.contains(me)
        replica.nextDropQueryAt = isSurplus ? now + settings.dropQueryInterval : .zero
        replica.dropDelay = nil
        replica.mustReopen = false
        replica.recoverySource = nil
        replica.pullSource = nil
        suspicions.awaited.remove(replica.shard)
        replica.hasGap = false
        alignLog(replica)
        replicator.saveRecord(of: replica)
        if replica.isHeld, !isRemembered { replicator.deferHeld(replica) }
        if configuration.primary == me {
            lead(replica, configuration)
            if configuration.epoch > 1 { replica.leadership?.reconfiguration = closedSince.map { (.kept, $0) } ?? (.taken, now) }
        } else if let closedSince {
            reconfigurationTimes.add(.given, slots: replica.slotCount, since: closedSince, now: now)
        }
        if isRemembered, replica.isComplete {
            if replica.leadership != nil { openIfPossible(replica) } else { spreader.declare(replica.shard) }
        }
        replicator.noteReconfigured(replica)
        delegate?.onNewEpoch(of: replica)
        attend(replica)
    }

    /// A member of epoch 1 needs no copy: nothing precedes that epoch, and a disk that knows no configuration of the shard has
    /// never acknowledged or promised anything in it. It is as complete as a member that missed all writes.
    private func startEmptyIfFirst(_ configuration: Configuration, of replica: Replica) {
        guard configuration.epoch == 1, replica.epoch == 0, configuration.members.contains(me),
            replica.log.position == .zero, replica.tally.bytes == 0
        else { return }
        replica.holding = .whole
        replica.heldEpoch = configuration.epoch
    }

    /// Ends this node's leadership, proposal and pull of the old epoch.
    /// - Returns: when the shard was closed, if this is a planned change.
    func stepDown(_ replica: Replica) -> Instant? {
        var closedSince: Instant?
        if let leadership = replica.leadership {
            if case .closing(_, let since) = leadership.phase {
                budget.closingCount -= 1
                closedSince = since
            }
            delegate?.onStepDown(from: leadership)
            replica.leadership = nil
        }
        budget.endProposal(of: replica)
        copier.endPull(of: replica)
        return closedSince
    }

    /// Whether this member has durably accepted the decided value, and has the log up to its base. If so, it cannot lose the
    /// decision: after a crash it is still sealed, and finds out the outcome.
    private func hasAccepted(_ configuration: Configuration, _ replica: Replica) -> Bool {
        replica.isComplete && replica.acceptor.isAcceptedDurably && replica.acceptor.accepted?.value == configuration
            && replica.log.durable >= configuration.base
    }

    func lead(_ replica: Replica, _ configuration: Configuration) {
        replicator.check(replica.leadership == nil && configuration.primary == me, "a leadership lasts for one epoch")
        // This node may have led the epoch before a restart, and must not issue a version twice.
        guard configuration.epoch != replica.ledBefore || has(.leadTwice) else {
            replica.mustReopen = true
            return
        }
        if configuration.epoch > replica.ledBefore { replica.ledBefore = 0 }
        replica.leadership = Leadership(
            of: replica, flows: configuration.members.filter { $0 != me }.map { replicator.flow(to: $0, isMember: true) },
            ticketCount: delegate?.ticketCount ?? 0)
        replica.votes = nil
        // A former member will soon ask whether the members' digests agree. Otherwise compare later, so as not to slow down a
        // failover of many shards.
        let isLeft = !replica.previousMembers.allSatisfy(configuration.members.contains)
        replica.nextDigestCheckAt = now + (isLeft ? settings.dropQueryInterval / 2 : settings.antiEntropyInterval)
        if replica.isDisputed { replica.nextDigestCheckAt = now }
        spreader.introduce(replica.shard)
    }

    /// If this node remains the leader, counts the acceptors as complete without waiting for their declarations. They have the
    /// log up to the base, and the decision reaches them before any message of the new epoch.
    /// - Parameter acceptors: the members that accepted on their current connection and have not mentioned a later epoch, and so
    ///   have promised nothing in it.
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

    /// Cuts the log at the base of each following epoch, as far as the bases are known and the log reaches them.
    ///
    /// A log of epoch h is a prefix of the order of h. Entries beyond the base of h + 1 are discarded, and those up to it are
    /// committed. A log that ends exactly at that base is complete in h + 1.
    private func alignLog(_ replica: Replica) {
        guard replica.holding == .whole else { return }
        while replica.heldEpoch < replica.epoch, let (next, base) = replica.bases.next(after: replica.heldEpoch) {
            guard base >= replica.log.commit else { return discardCopy(replica, aheadOf: next) }
            if !has(.keepBeyondTheBase) { replicator.truncate(replica, after: base) }
            replicator.advanceCommit(of: replica, to: replica.log.position)
            if has(.completeWithoutTheBase), replica.log.position < base { replica.log = ShardLog(at: base) }
            guard replica.log.position == base || has(.keepBeyondTheBase) else { return }
            replica.heldEpoch = next
        }
    }

    /// Stops using a copy that has committed writes beyond the base of `epoch`. Only REPAIR can rightly cause that: its base comes from
    /// the remaining members, and a read replica or learner may be ahead of them.
    private func discardCopy(_ replica: Replica, aheadOf epoch: Epoch) {
        if epoch == replica.epoch, replica.configuration?.repair != nil, !replica.isMember(me) {
            notice(.warning("REPAIR has given up the latest writes of slot \(replica.shard); its copy here is replaced"))
        } else {
            let what: String = "has committed writes beyond the base of epoch \(epoch)"
            notice(.contradiction("slot \(replica.shard) \(what); its copy here is replaced"))
        }
        replica.holding = .partial
        replica.heldEpoch = 0
    }

    /// The leader serves once a majority of its epoch's members is complete. Everything up to the base is then committed, and the
    /// previous epoch can commit nothing more.
    func openIfPossible(_ replica: Replica) {
        guard let leadership = replica.leadership, leadership.phase == .opening, replica.isComplete,
            !replica.isSealed, replicator.isTimeKnown, let configuration = replica.configuration, !replica.isRetired
        else { return }
        // Asked first, so that both waits overlap.
        guard leadership.reconfiguration?.0 == .kept || delegate?.delaysOpening(of: replica) != true else {
            return watch(replica)
        }
        let complete = leadership.flows.filter {
            $0.isDeclared && configuration.members.contains($0.member)
        }
        guard complete.count + 1 >= configuration.majority else { return }
        replicator.check(replica.log.position == configuration.base, "a leader opens at the base of its epoch")
        // Requests read pending entries, and one that this node has received may lack its values (`LogEntry.logged`).
        replicator.advanceCommit(of: replica, to: configuration.base)
        leadership.phase = .open
        if let (kind, since) = leadership.reconfiguration {
            reconfigurationTimes.add(kind, slots: replica.slotCount, since: since, now: now)
        }
        leadership.reconfiguration = nil
        leadership.opened = replica.digestReport
        replicator.hurryStream(of: replica)
        delegate?.onResume(of: replica)
        attend(replica)
    }

    /// Logs how long shards were closed, once none has been reconfigured for `span`.
    package func reportReconfigurations(quietFor span: Duration) {
        if let summary = reconfigurationTimes.takeSummary(now: now, quietFor: span) { notice(.info("hand-over: \(summary)")) }
    }

    /// A gateway uses a configuration only to route requests.
    private func route(_ replica: Replica, by configuration: Configuration) {
        replicator.setConfiguration(configuration, of: replica)
        replicator.noteReconfigured(replica)
        suspicions.awaited.remove(replica.shard)
    }
}
