import TorcBase
import TorcMembership
import TorcModel
import TorcWire

/// What brings each slot from its configuration to what the ring records wish for.
extension Replicator {
    /// The ring records changed.
    package func onTargets(_ targets: Targets) {
        self.targets = targets
        peers.note(targets.readers)
        census.unsettled.formUnion(configurations.slots)
        for replica in configuredReplicas
        where replica.leadership != nil || replica.holding != .nothing || replica.invitedEpoch == replica.epoch {
            agenda.review(replica.slot)
        }
    }

    /// Looks at a few slots that this node leads, all of them within `sweepInterval`: whether somebody is
    /// alive and ready changes with time, without any event.
    func sweep() {
        let ticks = max(1, Int(settings.sweepInterval.wholeMicroseconds / 50_000))
        for slot in sweepRound.next(Slot.count / ticks + 1, of: configurations.slots) {
            let replica = replica(slot)
            if let leadership = replica.leadership, !isUneventful(replica, leadership) { attend(replica) }
            if replica.pinnedUntil != .zero, now >= replica.pinnedUntil {
                replica.pinnedUntil = .zero
                replica.logPins = []
            }
            if replica.keptUntil != .zero, now >= replica.keptUntil { replica.keptUntil = .zero }
        }
    }

    /// True if a step would find nothing to do: the slot is where it belongs, all its members follow, and no comparison is due.
    private func isUneventful(_ replica: Replica, _ leadership: Leadership) -> Bool {
        !census.unsettled.contains(replica.slot) && now < replica.nextVouchAt && !isStopping && targets.readers.isEmpty
            && replica.sparse == nil && leadership.sparse == nil && leadership.flows.allSatisfy { $0.isMember && $0.isDeclared }
            && !isEpochSpent(in: replica)
    }

    /// True if this node leads the slot and should start a new epoch, even with the same members.
    package func isEpochSpent(in replica: Replica) -> Bool {
        replica.leadership?.budget.isSpent(
            in: replica.epoch, position: replica.log.position, ticketCount: reservations.ticketCount) ?? false
    }

    /// Looks at one slot: takes the next step of whatever is under way, and sees to it that the slot is
    /// looked at again while anything is.
    func step(_ replica: Replica) {
        stepEarly(replica)
        guard replica.configuration != nil else { return }
        stepPull(replica)
        integrity.stepMend(replica)
        stepProposal(replica)
        stepRepair(replica)
        if let leadership = replica.leadership { stepLeadership(replica, leadership) }
        if has(.dropEarly), replica.leadership == nil, !targets[replica.slot].contains(me),
            replica.holding == .whole
        {
            drop(replica)
        }
        if isSuperfluous(replica) {
            askToDrop(replica)
            surplus.append(replica.slot)
        }
        noteRest(of: replica)
    }

    private func stepPull(_ replica: Replica) {
        if let pull = replica.pull {
            agenda.watch(replica.slot)
            let patience = replica.holding == .partial ? supplier.patience(withCopyOf: replica) : .zero
            if now.since(pull.lastHeard) > settings.pullTimeout + patience + sizeAllowance.span { copier.failPull(of: replica) }
        } else if copier.wantsPull(replica) {
            copier.startPull(of: replica)
        }
    }

    private func stepEarly(_ replica: Replica) {
        guard !replica.early.isEmpty else { return }
        replica.removeEarly { now.since($0.since) >= settings.requestTimeout }
        agenda.watch(replica.slot)
    }

    private func stepProposal(_ replica: Replica) {
        guard replica.isMember(me), let configuration = replica.configuration else { return }
        if replica.proposer.proposal != nil {
            agenda.watch(replica.slot)
            if replica.proposer.isOverdue(now: now, settings) { giveUpProposal(of: replica) }
            return
        }
        let heardSealed = replica.leadership?.heardSealed.map { now.since($0) > settings.sealedPatience }
        if !replica.isSealed, configuration.primary != me, suspicions.contains(configuration.primary) {
            takeOverIfAgreed(replica, from: configuration.primary)
        }
        guard replica.mustReopen || replica.isSealed || replica.leadership?.heardSealed != nil else { return }
        // After a start 16,384 slots wait for their turn: each is looked at when it comes (`fillFreePlaces`), not in every tick.
        if !proposals.mayStart, proposals.waiting.contains(replica.slot) { return }
        agenda.watch(replica.slot)
        guard now >= replica.proposer.nextAt, replica.isComplete, !isOnTrial, reachesMajority(of: configuration) else {
            return
        }
        if replica.isSealed || replica.mustReopen || heardSealed == true {
            propose(successors(of: configuration), for: replica)
        }
    }

    func reachesMajority(of configuration: Configuration) -> Bool {
        configuration.members.count(where: isReachable) >= configuration.majority
    }

    private func stepLeadership(_ replica: Replica, _ leadership: Leadership) {
        expireHeld(of: replica, leadership)
        switch leadership.phase {
        case .opening:
            agenda.watch(replica.slot)
            openIfPossible(replica)
        case .open:
            guard !replica.isSealed, replica.isComplete else { return }
            hurryVouch(of: replica, leadership)
            integrity.stepVouch(replica)
            inviteLearners(for: replica, leadership)
            plan(replica, leadership)
        case .closing(let next, let since):
            stepClosing(replica, leadership, next: next, since: since)
        }
    }

    // MARK: Learners

    private func inviteLearners(for replica: Replica, _ leadership: Leadership) {
        let wanted = targets[replica.slot] + targets.readers
        leadership.flows.removeAll { flow in
            !flow.isMember
                && !(wanted.contains(flow.member) && hasRoom(flow.member)
                    && flow.isReader == targets.readers.contains(flow.member))
        }
        for member in wanted where member != me && leadership.flow(to: member) == nil && hasRoom(member) {
            leadership.flows.append(flow(to: member, isMember: false))
            replica.share()
        }
        guard let configuration = replica.configuration else { return }
        for flow in leadership.flows where !flow.isMember && !flow.isInvited && isReachable(flow.member) {
            flow.isInvited = true
            send(
                .learn(SlotConfiguration(slot: replica.slot, configuration: configuration)),
                to: flow.member.node)
        }
    }

    // MARK: The next configuration

    private func plan(_ replica: Replica, _ leadership: Leadership) {
        // The last epoch has no successor, so closing it would only stop its writes.
        guard let present = replica.configuration?.members, replica.epoch < EpochBudget.lastEpoch else { return }
        // A renewal goes first, since a change of members can wait for a slow node indefinitely.
        let renewal: [Member]? = isEpochSpent(in: replica) && !has(.neverRenewEpochs) ? present : nil
        guard let next = renewal ?? planner(for: replica).successors(of: present, { standing(of: $0, in: replica, leadership) })
        else { return }
        // A slot must not lose a copy because this node has yet to hear of a member. New targets bring it here again.
        guard next.count >= present.count || present.allSatisfy({ next.contains($0) || areTargetsCurrent($0) }) else { return }
        // The next primary would have to run it from the start.
        if let command = leadership.longCommand, !isStopping { return command.delaysHandover = true }
        guard now >= leadership.nextPlanAt else {
            agenda.watch(replica.slot)
            return
        }
        // Looked at again when a place becomes free: thousands that wait must not cost every tick.
        guard closings.begin(replica.slot) else { return }
        leadership.phase = .closing(next: next, since: now)
        if next.count < replica.memberCount {
            for member in next where member != me { readRounds.wantWord(of: member.node) }
        }
        stepClosing(replica, leadership, next: next, since: now)
    }

    private func planner(for replica: Replica) -> Planner {
        Planner(me: me, isStopping: isStopping || givesWay(in: replica), wanted: targets[replica.slot])
    }

    private func standing(of member: Member, in replica: Replica, _ leadership: Leadership) -> Planner.Standing {
        guard isAlive(member) else { return [] }
        // Who has just left the ring may still answer.
        guard !isLost(member) else { return .isAlive }
        var standing: Planner.Standing = hasRoom(member) ? [.isAlive, .mayCome] : .isAlive
        guard let flow = leadership.flow(to: member), flow.isDeclared else { return standing }
        if flow.acknowledged == replica.log.position { standing.insert(.hasEverything) }
        if isClose(flow.acknowledged, in: replica) {
            standing.insert(.isReady)
            if peers[member.node]?.isStopping != true, !awaitsDigest(of: member, in: replica) { standing.insert(.mayLead) }
        } else {
            // Nothing else tells when it has caught up.
            agenda.watch(replica.slot)
        }
        return standing
    }

    /// Whose copy lacks fewer writes has them before clients notice that the slot is closed.
    private static let lagMax = 64

    /// Under thousands of writes a second more than `lagMax` are always on their way: then it counts how old the first of them is.
    private func isClose(_ position: Version, in replica: Replica) -> Bool {
        let lag = replica.log.count(after: position)
        guard position < replica.log.commit, lag >= Self.lagMax else { return true }
        let written = replica.log[replica.log.count - lag].timestamp
        return replica.log.reaches(position) && written <= wallTime
            && .milliseconds(wallTime.milliseconds - written.milliseconds) < settings.closingTimeout / 5
    }

    private func stepClosing(
        _ replica: Replica, _ leadership: Leadership, next: [Member], since: Instant
    ) {
        agenda.watch(replica.slot)
        guard replica.proposer.proposal == nil, !replica.isSealed else { return }
        if next.count < replica.memberCount, !haveSpoken(next, since: since) {
            closings.waitForWord(replica.slot)
        } else if isSettled(next, replica, leadership) {
            return proposeAsPrimary(next, for: replica, leadership)
        }
        guard now.since(since) > settings.closingTimeout else { return }
        closings.end()
        leadership.phase = .open
        leadership.nextPlanAt = now + settings.closingTimeout
        takeUpHeld(of: leadership)
    }

    private func isSettled(_ next: [Member], _ replica: Replica, _ leadership: Leadership) -> Bool {
        if has(.takeInLaggingLearners) { return true }
        guard replica.log.commit == replica.log.position, let present = replica.configuration?.members else { return false }
        return planner(for: replica).mayFollow(next, present) { standing(of: $0, in: replica, leadership) }
    }

    /// Fewer members bear fewer losses, so where a slot shrinks those that stay must have been heard from since:
    /// one whose machine is gone is only missed after a while. `plan` has asked them for a word.
    private func haveSpoken(_ members: [Member], since: Instant) -> Bool {
        members.allSatisfy { $0 == me || !isAlive($0) || knownPeer($0.node).lastWord > since }
    }
}
