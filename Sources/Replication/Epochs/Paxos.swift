import TorcBase
import TorcConsensus
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Decides the successor of a shard's configuration among its members, by single-decree Paxos.
///
/// `Acceptor` and `Proposer` have the rules. This type connects them to the log, the disk and the other nodes.
///
/// Sources: Lamport, Paxos Made Simple, 2001. The value carries a base, as in Vertical Paxos (Lamport, Malkhi, Zhou, 2009).
package final class Paxos: OwnedByReplicator {
    package let link: ReplicatorLink
    private let confirmations: Confirmations
    private let spreader: ConfigurationSpreader
    private let suspicions: Suspicions
    private let budget: ChangeBudget
    private let epochs: Epochs
    private let adopter: ConfigurationAdopter
    private let mergeRules: MergeRules

    init(
        _ link: ReplicatorLink, _ confirmations: Confirmations, _ spreader: ConfigurationSpreader, _ suspicions: Suspicions,
        _ budget: ChangeBudget, _ epochs: Epochs, _ adopter: ConfigurationAdopter, _ mergeRules: MergeRules
    ) {
        (self.link, self.confirmations, self.spreader, self.suspicions) = (link, confirmations, spreader, suspicions)
        (self.budget, self.epochs, self.adopter, self.mergeRules) = (budget, epochs, adopter, mergeRules)
    }

    // MARK: Proposing

    /// Proposes `members`, the leader first, as the next configuration.
    /// - Parameter lost: in a forced reconfiguration, the members that the operator has given up.
    func propose(_ members: [Member], for replica: Replica, lost: [Member] = []) {
        guard let configuration = replica.configuration, mayPropose(members, for: replica) else { return }
        guard budget.admitProposal(for: replica, hasPreparePhase: true) else { return }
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
            && mergeRules.mayVote(in: replica) && members.count <= Configuration.membersMax && areDistinct(members)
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
        guard budget.admitProposal(for: replica, hasPreparePhase: false) else { return }
        leadership.hasProposed = true
        watch(replica)
        let value: Configuration =
            mergeRules.union(into: replica, leadership)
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
            let repaired = replicator.recoveryRules.successor(
                of: configuration, by: proposal, bound: bound, furthest: base, source: replica.recoverySource,
                above: replica.repairFloor)
            if repaired == nil { notice(.error("epoch \(configuration.epoch) is too high for another repair")) }
            return repaired
        }
        // Only a node that has the parts of a union could enter it.
        return bound.map { mergeRules.holdsDonors(of: $0) ? $0 : nil }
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
        guard !value.changesShape else { return adopter.onDecided(value) }
        adopter.adopt(value)
        spreader.spread(value, of: replica.shard)
        spreader.forgetIntroduction(replica.shard)
        epochs.countAcceptors(former, of: replica)
    }

    func onRejection(_ rejection: Rejection) {
        let replica = replica(rejection.shard)
        if rejection.epoch == replica.epoch, replica.proposer.onRejection(rejection) { giveUpProposal(of: replica) }
    }

    func giveUpProposal(of replica: Replica) {
        budget.endProposal(of: replica)
        replica.proposer.fail(now: now, patience: settings.sealedPatience, using: &replicator.random)
        watch(replica)
    }

    // MARK: Promising and accepting

    func onPrepare(_ prepare: Prepare, from node: NodeID) {
        let replica = replica(prepare.shard)
        guard prepare.epoch == replica.epoch else {
            return spreader.reconcile(replica, epoch: prepare.epoch, with: node)
        }
        guard replica.isComplete, replica.isMember(me), prepare.ballot.round < Ballot.roundMax, mergeRules.mayVote(in: replica)
        else {
            return
        }
        if let leader = replica.configuration?.primary { suspicions.noteProgress(from: leader, now: now) }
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
        replica.proposer.backOff(to: ballot, now: now, patience: settings.sealedPatience, using: &replicator.random)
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
            replicator.recoveryRules.mayFollow(accept.value, configuration), accept.ballot.round < Ballot.roundMax,
            mergeRules.mayVote(in: replica), mergeRules.holdsDonors(of: accept.value),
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

    /// Votes on the proposals that have waited for the end of a lease.
    func resumeHeldAccepts() {
        for accept in confirmations.takeDueAccepts() where accept.epoch == replica(accept.shard).epoch {
            onAccept(accept, from: accept.ballot.proposer.node)
        }
    }
}
