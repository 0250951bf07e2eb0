import TorcBase
import TorcConsensus
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Moves each shard that this node leads towards its targets: invites learners, closes the shard, and proposes the next members.
package final class Reconfigurer: OwnedByReplicator {
    /// Shards close in batches, at most this many at a time, with pauses in which clients are served.
    private(set) var closingMax: Int
    private var batches: Batches
    private var waiting: ShardSet = ShardSet()
    /// The shards that have closed in order to shrink, and wait to hear from their remaining members.
    private var unconfirmed: ShardSet = ShardSet()
    private var use: ClientUse
    private var sweepRound: ShardCursor = ShardCursor()

    package let link: ReplicatorLink
    let fitness: Fitness
    private let capacity: Capacity
    private let loading: DataLoading
    private let confirmations: Confirmations
    private let antiEntropy: AntiEntropy
    private let supplier: Supplier
    private let budget: ChangeBudget
    private let epochs: Epochs
    private let mergeRules: MergeRules
    private let paxos: Paxos

    init(
        _ link: ReplicatorLink, _ fitness: Fitness, _ capacity: Capacity, _ loading: DataLoading, _ confirmations: Confirmations,
        _ antiEntropy: AntiEntropy, _ supplier: Supplier, _ budget: ChangeBudget, _ epochs: Epochs, _ mergeRules: MergeRules,
        _ paxos: Paxos, _ settings: ReplicatorSettings, now: Instant
    ) {
        (self.link, self.fitness, self.capacity, self.loading) = (link, fitness, capacity, loading)
        (self.confirmations, self.antiEntropy, self.supplier, self.budget) = (confirmations, antiEntropy, supplier, budget)
        (self.epochs, self.mergeRules, self.paxos) = (epochs, mergeRules, paxos)
        use = ClientUse(now: now)
        closingMax = settings.closingMax
        batches = Batches(size: settings.closingMax, rate: settings.changeRate)
    }

    var isIdle: Bool { waiting.isEmpty && batches.isIdle }
    var nextBatchAt: Instant? { !waiting.isEmpty && budget.closingCount <= closingMax / 2 ? batches.nextAt : nil }

    /// Schedules a step for the shards that may close now.
    func scheduleWaiting() {
        batches.begin(now: now, underWay: budget.closingCount, waiting: waiting.count)
        for _ in 0..<min(batches.left, waiting.count) {
            if let shard = waiting.removeFirst() { attend(replica(shard)) }
        }
    }

    func endTurn() { batches.endTurn() }
    func onConfirmation() { if !unconfirmed.isEmpty { for shard in unconfirmed.take() { attend(replica(shard)) } } }

    /// Checks a few shards in each tick, and all within `sweepInterval`. Whether a member is alive and ready can change without
    /// an event.
    func sweep(intervals: Int) {
        let ticks = max(1, Int(settings.sweepInterval.wholeMicroseconds / 50_000))
        for shard in sweepRound.next((ShardID.count / ticks + 1) * intervals, of: replicator.configurations.shards) {
            let replica = replica(shard)
            if let leadership = replica.leadership, !isUneventful(replica, leadership) { attend(replica) }
            supplier.expirePins(of: replica)
        }
    }

    /// True if a step would find nothing to do: the shard is where it belongs, all its members follow, and no comparison is due.
    private func isUneventful(_ replica: Replica, _ leadership: Leadership) -> Bool {
        !replicator.census.unsettled.contains(replica.shard) && now < replica.nextDigestCheckAt && !replicator.isStopping
            && replicator.targets.readers.isEmpty && !fitness.isDegraded(me.node)
            && replica.isIdle && leadership.isIdle && leadership.flows.allSatisfy { $0.isMember && $0.isDeclared }
            && !isEpochSpent(in: replica) && delegate?.isIdle(replica) != false
    }

    /// True if this node leads the shard and should start a new epoch, even with the same members.
    package func isEpochSpent(in replica: Replica) -> Bool {
        replica.leadership?.budget.isSpent(
            in: replica.epoch, position: replica.log.position, ticketCount: delegate?.ticketCount ?? 0) ?? false
    }

    func step(_ replica: Replica, _ leadership: Leadership) {
        switch leadership.phase {
        case .opening:
            watch(replica)
            epochs.openIfPossible(replica)
        case .open:
            guard !replica.isSealed, replica.isComplete else { return }
            hurryDigestCheck(of: replica, leadership)
            antiEntropy.step(replica)
            inviteLearners(for: replica, leadership)
            plan(replica, leadership)
        case .closing(let next, let since):
            stepClosing(replica, leadership, next: next, since: since)
        }
    }

    // MARK: Learners

    private func inviteLearners(for replica: Replica, _ leadership: Leadership) {
        let wanted = replicator.targets(of: replica) + replicator.targets.readers
        leadership.flows.removeAll { flow in
            !flow.isMember
                && !(wanted.contains(flow.member) && capacity.hasSpace(flow.member)
                    && flow.isReader == replicator.targets.readers.contains(flow.member))
        }
        let invited: [Member] = awaitsMerge(replica) ? replicator.targets.readers : wanted
        for member in invited where member != me && leadership.flow(to: member) == nil && capacity.hasSpace(member) {
            leadership.flows.append(replicator.flow(to: member, isMember: false))
        }
        guard let configuration = replica.shardConfiguration else { return }
        for flow in leadership.flows where !flow.isMember && !flow.isInvited && isReachable(flow.member) {
            flow.isInvited = true
            send(.learn(configuration), to: flow.member.node)
        }
    }

    /// The thousands of shards of an upgraded ring merge first, so that few have to move.
    private func awaitsMerge(_ replica: Replica) -> Bool {
        replica.slotCount == 1 && replicator.isMigrating && now.since(replicator.startedAt) < MigrationActivity.durationMax
            && replica.configuration?.members.allSatisfy(isAlive) == true
    }

    // MARK: The next configuration

    private func plan(_ replica: Replica, _ leadership: Leadership) {
        // The last epoch has no successor, so closing it would only stop its writes.
        guard let present = replica.configuration?.members, replica.epoch < EpochBudget.lastEpoch else { return }
        // A renewal goes first, since a change of members can wait for a slow node indefinitely.
        let renewal: [Member]? = leadership.mustRenew || isEpochSpent(in: replica) && !has(.neverRenewEpochs) ? present : nil
        guard let next = renewal ?? planner(for: replica).successors(of: present, { standing(of: $0, in: replica, leadership) })
        else { return planSplit(of: replica, leadership) }
        // A shard must not lose a copy because this node has yet to hear of a member. New targets bring it here again.
        guard next.count >= present.count || present.allSatisfy({ next.contains($0) || replicator.areTargetsCurrent($0) }) else {
            return
        }
        // The next leader would have to restart a long command.
        if !replicator.isStopping, delegate?.delaysTransfer(of: replica) == true { return }
        guard now >= leadership.nextPlanAt else { return watch(replica) }
        // `scheduleWaiting` steps the shard again. Thousands may be waiting, too many to step in every tick.
        // A split or merge may have taken the room that the batch was given.
        guard budget.closingCount < closingMax || has(.closeBesideReshaping), batches.admit() else {
            return waiting.insert(replica.shard)
        }
        close(leadership, next: next)
        if next.count < replica.memberCount {
            for member in next where member != me { confirmations.wantAnswer(from: member.node) }
        }
        stepClosing(replica, leadership, next: next, since: now)
    }

    /// How long a split waits for a member that lags. Only the parts can replace one that never catches up.
    private static let splitPatience: Duration = .seconds(5)

    /// The parts move to their targets afterwards, as any shard does.
    private func planSplit(of replica: Replica, _ leadership: Leadership) {
        guard replica.needsSplit else { return leadership.splitWantedSince = nil }
        watch(replica)
        let since: Instant = leadership.splitWantedSince ?? now
        leadership.splitWantedSince = since
        guard let present = replica.configuration?.members, now >= leadership.nextPlanAt, !replicator.isStopping,
            budget.closingCount < closingMax, !replica.spansRing || now.since(since) >= settings.splitNotice,
            delegate?.delaysTransfer(of: replica) != true,
            mayReshape(replica, leadership, awaitsAll: now.since(since) < Self.splitPatience)
        else { return }
        let parts: [SlotSet] = replicator.targets.parts(of: replica.slots)
        delegate?.willReshape([replica], into: parts.compactMap { $0.first(from: 0) })
        close(leadership, next: present, for: .split(parts))
    }

    /// Whether the shard could close for a split or merge now, and would soon be settled.
    func mayReshape(_ replica: Replica, _ leadership: Leadership, awaitsAll: Bool = true) -> Bool {
        guard leadership.phase == .open, replica.isTrusted, !replica.isSealed, !replica.isDisputed, !leadership.hasProposed,
            replicator.failure == nil, replicator.hasRoom(replica), let configuration = replica.configuration
        else { return false }
        // A member that is behind now would have to compare its whole copy afterwards.
        let living: [Member] = configuration.members.filter { $0 != me && isAlive($0) }
        let readyCount: Int = living.count { standing(of: $0, in: replica, leadership).contains(.isReady) }
        return readyCount + 1 >= configuration.majority && (readyCount == living.count || !awaitsAll)
            && delegate?.mayReshape(replica) != false
    }

    /// Stops new writes. `stepClosing` proposes the change once the pending ones are committed.
    func close(_ leadership: Leadership, next: [Member], for reshaping: Reshaping? = nil) {
        budget.closingCount += 1
        leadership.phase = .closing(next: next, since: now)
        leadership.reshaping = reshaping
        if reshaping != nil { attend(leadership.replica) }
    }

    private func planner(for replica: Replica) -> Planner {
        Planner(
            me: me, isStopping: replicator.isStopping || fitness.isDegraded(me.node) || yieldsLeadership(in: replica),
            wanted: replicator.targets(of: replica))
    }

    private func standing(of member: Member, in replica: Replica, _ leadership: Leadership) -> Planner.Standing {
        guard isAlive(member) else { return [] }
        // A node that has just left the ring may still answer.
        guard !replicator.isLost(member) else { return .isAlive }
        var standing: Planner.Standing = capacity.hasSpace(member) ? [.isAlive, .mayCome] : .isAlive
        // It is not waited for, but still counts where a majority needs it.
        if fitness.isDegraded(member.node) { standing.remove(.isAlive) }
        guard let flow = leadership.flow(to: member), flow.isDeclared else { return standing }
        if flow.acknowledged == replica.log.position { standing.insert(.hasEverything) }
        if isClose(flow.acknowledged, in: replica) {
            standing.insert(.isReady)
            let planner: Planner = planner(for: replica)
            if replicator.peers[member.node]?.isStopping != true, !awaitsDigest(of: member, in: replica),
                !loading.shouldPassOver(flow, of: leadership, mustYield: planner.isStopping),
                !fitness.shouldPassOver(member, of: leadership, mustYield: planner.isStopping || !planner.wanted.contains(me))
            {
                standing.insert(.mayLead)
            }
        } else {
            // No event reports that it has caught up.
            watch(replica)
        }
        return standing
    }

    /// A member that lacks fewer writes catches up before clients notice that the shard is closed.
    private static let lagMax = 64

    /// At thousands of writes a second, more than `lagMax` are always in flight. The age of the oldest one then decides.
    private func isClose(_ position: Version, in replica: Replica) -> Bool {
        let lag = replica.log.count(after: position)
        guard position < replica.log.commit, lag >= Self.lagMax else { return true }
        let written = replica.log[replica.log.count - lag].timestamp
        return replica.log.reaches(position) && written <= replicator.wallTime
            && .milliseconds(replicator.wallTime.milliseconds - written.milliseconds) < settings.closingTimeout / 5
    }

    private func stepClosing(
        _ replica: Replica, _ leadership: Leadership, next: [Member], since: Instant
    ) {
        watch(replica)
        guard replica.proposer.proposal == nil, !replica.isSealed else { return }
        if next.count < replica.memberCount, !wereHeard(next, since: since) {
            unconfirmed.insert(replica.shard)
        } else if isSettled(next, replica, leadership), mergeRules.areDonorsReady(for: leadership, closedFor: now.since(since)) {
            return paxos.proposeAsLeader(next, for: replica, leadership)
        }
        guard now.since(since) > mergeRules.closingTimeout(of: leadership) else { return }
        budget.closingCount -= 1
        leadership.phase = .open
        leadership.reshaping = nil
        leadership.nextPlanAt = now + settings.closingTimeout
        delegate?.onResume(of: replica)
    }

    private func isSettled(_ next: [Member], _ replica: Replica, _ leadership: Leadership) -> Bool {
        if has(.takeInLaggingLearners) { return true }
        guard replica.log.commit == replica.log.position, let present = replica.configuration?.members else { return false }
        return planner(for: replica).mayFollow(next, present) { standing(of: $0, in: replica, leadership) }
    }

    /// Fewer members tolerate fewer failures, and a dead machine is noticed only after a delay. So before a shard shrinks, the
    /// remaining members must have been heard from since it closed. `plan` has asked them.
    private func wereHeard(_ members: [Member], since: Instant) -> Bool {
        members.allSatisfy { $0 == me || !isAlive($0) || replicator.knownPeer($0.node).lastMessageAt > since }
    }

    // MARK: Stopping
    //
    // A node that stops transfers its leaderships in batches, without a pause. A shard is closed for as long as its batch takes, so
    // batches are large only while no client is waiting.

    /// After this long without a read or write, the node counts as unused.
    private static let quiet = Duration.seconds(1)

    var isUnused: Bool { use.isQuiet(for: Self.quiet, now: now) }

    package func onStopping() {
        replicator.beginStopping()
        closingMax = isUnused ? max(settings.closingMax, settings.closingMaxAtQuietStop) : settings.closingMax
        batches = Batches(size: closingMax, rate: 0)
        for node in replicator.connectedPeers { send(.stopping, to: node) }
        transferLeaderships()
    }

    /// Called in every tick. Writes show as batches, and reads at `quorum` or `all` as rounds of confirmations.
    func noteUse() { use.note(store.durable &+ confirmations.roundsForReads, now: now) }

    /// Whether any shard is closing, or waiting to close.
    package var isTransferring: Bool { budget.closingCount > 0 || !waiting.isEmpty }

    /// Retries every shard that this node still leads, since a successor may be ready now.
    package func transferLeaderships() {
        for replica in replicator.configuredReplicas where replica.leadership != nil { waiting.insert(replica.shard) }
    }
}
