import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Decides the successor of a shard's configuration among its members, by single-decree Paxos.
///
/// `Acceptor` and `Proposer` have the rules. This type connects them to the log, the disk and the other nodes.
///
/// Sources: Lamport, Paxos Made Simple, 2001. The value carries a base, as in Vertical Paxos (Lamport, Malkhi, Zhou, 2009).
package final class Paxos: ReplicationPart {
    /// The number of open proposals, at most `proposalsMax`.
    private(set) var activeCount: Int = 0
    /// At most `startsPerTurnMax`. A leader's proposals without a prepare phase do not count.
    private var startsInTurn: Int = 0
    /// The shards whose proposals are held back by these two limits.
    private(set) var waiting: ShardSet = ShardSet()

    private var startsLeft: Int { max(0, min(settings.proposalsMax - activeCount, settings.startsPerTurnMax - startsInTurn)) }

    func beginTurn() { startsInTurn = 0 }

    /// Schedules a step for the shards whose proposals may start now.
    func scheduleWaiting() {
        for _ in 0..<min(startsLeft, waiting.count) {
            if let shard = waiting.removeFirst(preferring: failover.awaited) { attend(replica(shard)) }
        }
    }

    // MARK: Proposing

    /// Proposes `members`, the leader first, as the next configuration.
    /// - Parameter lost: in a forced reconfiguration, the members that the operator has given up.
    func propose(_ members: [Member], for replica: Replica, lost: [Member] = []) {
        guard let configuration = replica.configuration, mayPropose(members, for: replica) else { return }
        guard startsLeft > 0 else { return waiting.insert(replica.shard) }
        startsInTurn += 1
        activeCount += 1
        let ballot = replica.proposer.begin(
            members, after: configuration, lost: lost, quorum: quorum(of: configuration, lost: lost), by: me,
            above: replica.acceptor.promised, now: now)
        watch(replica)
        let prepare = Prepare(shard: replica.shard, epoch: replica.epoch, ballot: ballot)
        onPrepare(prepare, from: me.node)
        // Sent while the local promise is still syncing. It is safe if a crash makes this node reuse the ballot: the answers do
        // not outlive the connections, and no value was proposed under it (`Proposer`).
        sendToOthers(.prepare(prepare), of: replica)
    }

    private func mayPropose(_ members: [Member], for replica: Replica) -> Bool {
        replica.isComplete && replica.isMember(me) && replica.proposer.proposal == nil && replica.epoch < EpochBudget.lastEpoch
            && merger.mayVote(in: replica) && members.count <= Configuration.membersMax && areDistinct(members)
    }

    private func areDistinct(_ members: [Member]) -> Bool {
        members.indices.allSatisfy { index in !members[..<index].contains { $0.node == members[index].node } }
    }

    /// Proposes as the epoch's leader, which skips the prepare phase: nothing is committed beyond its own position.
    ///
    /// The leader's ballot carries only one value. A leadership uses it once, and an epoch has only one leadership.
    func proposeAsLeader(_ members: [Member], for replica: Replica, _ leadership: Leadership) {
        guard !leadership.hasProposed else { return propose(members, for: replica) }
        guard let configuration = replica.configuration, mayPropose(members, for: replica) else { return }
        guard activeCount < settings.proposalsMax else { return waiting.insert(replica.shard) }
        leadership.hasProposed = true
        activeCount += 1
        watch(replica)
        let value: Configuration =
            merger.union(into: replica, leadership)
            ?? configuration.successor(members: members, base: replica.log.position, reshaping: leadership.reshaping)
        let ballot = replica.proposer.begin(value, quorum: quorum(of: configuration, lost: []), byLeader: me, now: now)
        let accept = Accept(shard: replica.shard, epoch: replica.epoch, ballot: ballot, value: value, holder: me)
        onAccept(accept, from: me.node)
        sendToOthers(.accept(accept), of: replica)
    }

    private func quorum(of configuration: Configuration, lost: [Member]) -> Quorum {
        if has(.decideByMinority), lost.isEmpty { return Quorum(count: max(1, configuration.majority - 1)) }
        if has(.repairWithoutAll), !lost.isEmpty { return Quorum(count: 0) }
        return Quorum(of: configuration, lost: lost)
    }

    private func sendToOthers(_ message: PeerMessage, of replica: Replica) {
        for member in replica.configuration?.members ?? [] where member != me && isReachable(member) {
            send(message, to: member.node)
        }
    }

    func onPromise(_ promise: Promise, from member: Member) {
        let replica = replica(promise.shard)
        guard promise.epoch == replica.epoch, replica.isMember(member), promise.position.epoch <= replica.epoch,
            let promises = replica.proposer.onPromise(promise, from: member), let furthest = furthest(promises)
        else { return }
        guard let value = value(following: replica, promises, base: furthest.position) else { return giveUpProposal(of: replica) }
        replica.proposer.propose(value)
        let accept = Accept(
            shard: replica.shard, epoch: replica.epoch, ballot: promise.ballot, value: value, holder: furthest.holder)
        for member in replica.configuration?.members ?? [] where isReachable(member) { send(.accept(accept), to: member.node) }
    }

    private func furthest(_ promises: Promises) -> (holder: Member, position: Version)? {
        has(.lowestPositionAsBase) ? promises.furthest(by: <) : promises.furthest()
    }

    /// The value to propose after a quorum's promises. An accepted value takes precedence. Nil if there is no valid value.
    private func value(following replica: Replica, _ promises: Promises, base: Version) -> Configuration? {
        guard let configuration = replica.configuration, let proposal = replica.proposer.proposal else { return nil }
        let bound = has(.ignoreAcceptedValues) ? nil : promises.bound
        guard proposal.lost.isEmpty else {
            let repaired = forced.rules.successor(
                of: configuration, by: proposal, bound: bound, furthest: base, source: replica.recoverySource,
                above: replica.repairFloor)
            if repaired == nil { notice(.error("epoch \(configuration.epoch) is too high for another repair")) }
            return repaired
        }
        // Only a node that has the parts of a union could enter it.
        return bound.map { merger.holdsDonors(of: $0) ? $0 : nil }
            ?? configuration.successor(members: proposal.members, base: base)
    }

    func onAccepted(_ accepted: Accepted, from member: Member) {
        let replica = replica(accepted.shard)
        guard accepted.epoch == replica.epoch, replica.isMember(member),
            let proposal = replica.proposer.onAccepted(accepted, from: member)
        else { return }
        replica.leadership?.flow(to: member)?.accepted = proposal.ballot
        guard let value = proposal.decided else { return }
        let former = replica.leadership?.flows.filter { $0.accepted == proposal.ballot && !$0.isAhead }.map(\.member) ?? []
        guard !value.changesShape else { return reshaper.onDecided(value) }
        epochs.adopt(value)
        spreader.spread(value, of: replica.shard)
        spreader.forgetIntroduction(replica.shard)
        epochs.countAcceptors(former, of: replica)
    }

    func onRejection(_ rejection: Rejection) {
        let replica = replica(rejection.shard)
        if rejection.epoch == replica.epoch, replica.proposer.onRejection(rejection) { giveUpProposal(of: replica) }
    }

    private func giveUpProposal(of replica: Replica) {
        endProposal(of: replica)
        replica.proposer.fail(now: now, settings, using: &replicator.random)
        watch(replica)
    }

    func endProposal(of replica: Replica) {
        guard replica.proposer.proposal != nil else { return }
        replica.proposer.end()
        activeCount -= 1
    }

    // MARK: Promising and accepting

    func onPrepare(_ prepare: Prepare, from node: NodeID) {
        let replica = replica(prepare.shard)
        guard prepare.epoch == replica.epoch else {
            return spreader.reconcile(replica, epoch: prepare.epoch, with: node)
        }
        guard replica.isComplete, replica.isMember(me), prepare.ballot.round < Ballot.roundMax, merger.mayVote(in: replica) else {
            return
        }
        if let leader = replica.configuration?.primary { failover.noteProgress(from: leader) }
        guard !hasRejected(prepare.ballot, of: replica, from: node) else { return }
        seal(replica, for: prepare.ballot)
        let promise = Promise(
            shard: replica.shard, epoch: replica.epoch, ballot: prepare.ballot,
            position: replica.log.position, accepted: replica.acceptor.accepted)
        replicator.sendDurably(.promise(promise), to: node)
    }

    /// Sends a rejection if this member has promised a higher ballot.
    private func hasRejected(_ ballot: Ballot, of replica: Replica, from node: NodeID) -> Bool {
        guard let promised = replica.acceptor.objection(to: ballot), !has(.promiseLowerBallots) else { return false }
        let rejection = Rejection(shard: replica.shard, epoch: replica.epoch, ballot: ballot, promised: promised)
        send(.rejected(rejection), to: node)
        return true
    }

    /// Ends this member's part in its epoch. The leader is told before the promise is sent, unless the leader is the proposer and
    /// so is sealed already.
    private func seal(_ replica: Replica, for ballot: Ballot) {
        let wasSealed = replica.isSealed
        replicator.check(replica.isComplete && replica.isMember(me), "only a complete member votes")
        replicator.check(replica.acceptor.objection(to: ballot) == nil, "promises never go down")
        replica.acceptor.promise(ballot)
        replicator.saveRecord(of: replica)
        replica.proposer.backOff(to: ballot, now: now, settings, using: &replicator.random)
        guard !wasSealed else { return }
        replica.acceptor.leasedUntil = confirmations.endOfLeases(on: replica)
        watch(replica)
        if !has(.sealSilently), !has(.followWhileSealed), ballot.proposer != replica.primary { replicator.declare(replica) }
    }

    func onAccept(_ accept: Accept, from node: NodeID) {
        let replica = replica(accept.shard)
        guard accept.epoch == replica.epoch else {
            return spreader.reconcile(replica, epoch: accept.epoch, with: node)
        }
        guard let configuration = replica.configuration, replica.isMember(me),
            forced.rules.mayFollow(accept.value, configuration), accept.ballot.round < Ballot.roundMax,
            merger.mayVote(in: replica), merger.holdsDonors(of: accept.value),
            !hasRejected(accept.ballot, of: replica, from: node)
        else { return }
        // A member may accept only if it durably holds the shard up to the base.
        guard replica.isComplete, replica.log.position >= accept.value.predecessorEnd || has(.acceptWithoutTheBase) else {
            replica.acceptor.park(accept)
            return attend(replica)
        }
        if accept.ballot != replica.acceptor.promised { seal(replica, for: accept.ballot) }
        guard !confirmations.holdForLease(accept, of: replica) else { return }
        let acceptance = Acceptance(ballot: accept.ballot, value: accept.value)
        replicator.check(replica.acceptor.promised == accept.ballot, "a member accepts only the ballot that it has promised")
        replica.acceptor.accept(acceptance)
        replicator.saveRecord(of: replica)
        replicator.whenDurable(.accepted(replica.shard, generation: replica.generation, acceptance))
        let accepted = Accepted(shard: replica.shard, epoch: replica.epoch, ballot: accept.ballot)
        replicator.sendDurably(.accepted(accepted), to: accept.ballot.proposer.node)
    }

    /// If the value has been decided meanwhile, the durable acceptance counts as a durable record of the decision.
    func onAcceptedDurably(_ replica: Replica, generation: UInt32, _ acceptance: Acceptance) {
        if !replica.acceptor.noteDurable(acceptance), replica.configuration == acceptance.value {
            replicator.onHeldDurably(replica, generation: generation, epoch: replica.epoch)
        }
    }

    func retryParkedAccept(of replica: Replica) {
        guard let parked = replica.acceptor.parked, replica.isComplete else { return }
        guard replica.log.position >= parked.value.predecessorEnd else { return watch(replica) }
        if let accept = replica.acceptor.takeParked() { onAccept(accept, from: accept.ballot.proposer.node) }
    }

    func step(_ replica: Replica) {
        guard replica.isMember(me), let configuration = replica.configuration else { return }
        if replica.proposer.proposal != nil {
            watch(replica)
            if replica.proposer.isOverdue(now: now, settings) { giveUpProposal(of: replica) }
            return
        }
        let heardSealed = replica.leadership?.heardSealed.map { now.since($0) > settings.sealedPatience }
        if !replica.isSealed, configuration.primary != me, failover.suspects(configuration.primary) {
            failover.failOverIfAgreed(replica, from: configuration.primary)
        }
        let mustReopen: Bool = replica.mustReopen || replica.isRetired && replica.leadership != nil
        guard mustReopen || replica.isSealed || replica.leadership?.heardSealed != nil else { return }
        // After a start, 16,384 shards may be waiting. `scheduleWaiting` steps each in its turn, so they need no step in every
        // tick.
        if startsLeft == 0, waiting.contains(replica.shard) { return }
        watch(replica)
        guard now >= replica.proposer.nextAt, replica.isComplete, !replicator.isOnTrial,
            replicator.reachesMajority(of: configuration)
        else {
            return
        }
        if replica.isSealed || mustReopen || heardSealed == true {
            propose(failover.successors(of: configuration), for: replica)
        }
    }
}
