import TorcModel
import TorcWire

/// Starts and ends pulls, and applies the log that a source sends.
extension Copier {
    /// The leader invites this node to become a learner.
    func onLearn(_ invitation: ShardConfiguration, from node: NodeID) {
        let replica = replica(invitation.shard)
        epochs.adopt(invitation.configuration, of: replica)
        guard replica.epoch == invitation.configuration.epoch else {
            return spreader.reconcile(replica, epoch: invitation.configuration.epoch, with: node)
        }
        // A node that has left the ring may exit at any time, so it takes no more copies.
        guard !replicator.hasLeftRing else { return }
        replica.invitedEpoch = replica.epoch
        if replica.isComplete { replicator.declare(replica) }
        attend(replica)
    }

    /// Whether this node lacks data that it should have.
    func wantsPull(_ replica: Replica) -> Bool {
        guard replica.configuration != nil else { return false }
        if let accept = replica.acceptor.parked, replica.isHeld {
            return replica.log.position < accept.value.base
        }
        if replica.hasGap { return true }
        let isInvited = replica.invitedEpoch == replica.epoch && replicator.targets.wantCopy(of: replica.slot, at: me)
        let isWanted = replica.isMember(me) || isInvited
        return isWanted && !replica.isHeld
    }

    func startPull(of replica: Replica) {
        guard replica.pull == nil else { return }
        // A whole copy may lack only the log, which needs no room, unless an earlier attempt has shown otherwise.
        let mayLackLogOnly = replica.holding == .whole && !capacity.isPutOff(replica.shard)
        guard mayLackLogOnly || capacity.hasRoomForTable(of: replica) else { return capacity.putOff(replica) }
        // A member's copy makes writes safe. A learner's does not yet, so it can wait.
        let isLesson = !replica.isMember(me)
        guard places.mayBegin(isLesson: isLesson) else {
            return places.wait(replica.shard, isLesson: isLesson, copies: replicator.livingCopies(of: replica))
        }
        guard let source = nextSource(for: replica), let session = replicator.session(with: source.node)
        else {
            watch(replica)
            return
        }
        places.begin(replica.shard, isLesson: isLesson)
        replica.pull = Pull(source: source, session: session, lastHeard: now)
        watch(replica)
        if replica.holding == .whole {
            fetchLog(of: replica, from: source)
        } else {
            replica.pull?.phase = .copying(after: nil, start: nil)
            fetchPiece(of: replica, after: nil, from: source)
        }
    }

    /// Sources are tried in turn: the holder that a proposal names, the leader, the other members, then former members.
    private func nextSource(for replica: Replica) -> Member? {
        var candidates: [Member] = []
        if let accept = replica.acceptor.parked, replica.isHeld { candidates.append(accept.holder) }
        if let source = replica.pullSource { candidates.append(source) }
        for member in (replica.configuration?.members ?? []) + replica.previousMembers
        where !candidates.contains(member) {
            candidates.append(member)
        }
        candidates.removeAll { $0 == me || !isReachable($0) }
        guard !candidates.isEmpty else { return nil }
        return candidates[replica.pullAttempts % candidates.count]
    }

    func fetch(_ want: Fetch.Want, of replica: Replica, from source: Member) {
        let number: UInt64 = replicator.nextFetchNumber()
        replica.pull?.number = number
        let fetch = Fetch(shard: replica.shard, epoch: replica.epoch, number: number, want: want)
        send(.fetch(fetch), to: source.node)
    }

    private func fetchLog(of replica: Replica, from source: Member) {
        fetch(
            .log(heldEpoch: replica.heldEpoch, position: replica.log.position), of: replica, from: source)
    }

    func endPull(of replica: Replica) {
        guard replica.pull != nil else { return }
        replica.pull = nil
        places.end(replica.shard)
        attend(replica)
    }

    /// The next attempt asks another source.
    func failPull(of replica: Replica) {
        replica.pullAttempts += 1
        guard replica.pull != nil else { return }
        replica.pull = nil
        places.end(replica.shard)
        watch(replica)
    }

    func onSupply(_ supply: Supply, from member: Member, mayPark: Bool = true) {
        let replica = replica(supply.shard)
        guard var pull = replica.pull, pull.source == member,
            pull.session == replicator.session(with: member.node), pull.number == supply.number
        else { return }
        guard supply.epoch == replica.epoch else { return failPull(of: replica) }
        pull.lastHeard = now
        replica.pull = pull
        if supply.content.replacesTable, keepsWhatItAccepted(replica) { return failPull(of: replica) }
        if mayPark, park(supply, for: replica, pull) { return }
        switch supply.content {
        case .later: break
        case .refused:
            failPull(of: replica)
        case .copyNeeded:
            replica.pull?.phase = .copying(after: nil, start: nil)
            fetchPiece(of: replica, after: nil, from: member)
        case .chunk(let entries, let through, let applied, let tail):
            take(entries, through: through, applied: applied, tail: tail, into: replica, pull)
        case .differs(let through): fetchDifference(of: replica, through: through, pull)
        case .difference(let difference): take(difference, into: replica, pull)
        case .log(let previous, let entries, let commit, let digest):
            take(entries, after: previous, commit: commit, digest: digest, into: replica, pull)
        }
    }

    /// An acceptance vouches for the data up to its base, so no copy may replace that data. A parked later ballot lifts this: if it
    /// has another value, the earlier one was never decided.
    private func keepsWhatItAccepted(_ replica: Replica) -> Bool {
        replica.isHeld && replica.acceptor.accepted != nil && replica.acceptor.parked == nil
    }

    // MARK: The log

    private func take(
        _ entries: [LogEntry], after previous: Version, commit: Version, digest: UInt64?,
        into replica: Replica, _ pull: Pull
    ) {
        let isLast = digest != nil
        guard replicator.follows(entries, previous, in: replica.epoch) else { return failPull(of: replica) }
        if case .copying = pull.phase { return follow(entries, after: previous, commit: commit, whileCopying: replica, pull) }
        if replica.isHeld {
            return fillGap(of: replica, with: entries, after: previous, commit: commit, isLast: isLast)
        }
        guard previous <= replica.log.position, previous >= replica.log.commit else {
            // The entries do not connect to the local log.
            replica.pull?.phase = .copying(after: nil, start: nil)
            return fetchPiece(of: replica, after: nil, from: pull.source)
        }
        replicator.truncate(replica, after: previous)
        replicator.append(entries.filter { $0.version > replica.log.position }, to: replica)
        guard isLast else { return fetchMore(of: replica, from: pull.source) }
        // A copy that is behind what this member acknowledged or promised in the epoch must not count.
        guard replica.log.position >= replica.floor else { return failPull(of: replica) }
        replicator.advanceCommit(of: replica, to: commit, isSettled: false)
        guard isProven(replica, commit: commit, digest: digest, pull) else { return failPull(of: replica) }
        replica.holding = .whole
        replica.heldEpoch = replica.epoch
        replica.hasGap = false
        replica.pullAttempts = 0
        replicator.saveRecord(of: replica)
        replicator.deferHeld(replica)
        endPull(of: replica)
    }

    /// The local log is a prefix of the source's, and may have grown since the fetch.
    private func fillGap(
        of replica: Replica, with entries: [LogEntry], after previous: Version, commit: Version, isLast: Bool
    ) {
        guard let source = replica.pull?.source, previous <= replica.log.position else {
            return failPull(of: replica)
        }
        replicator.append(entries.filter { $0.version > replica.log.position }, to: replica)
        replicator.advanceCommit(of: replica, to: commit, isSettled: false)
        guard isLast else { return fetchMore(of: replica, from: source) }
        replica.hasGap = false
        // This source does not reach the proposed base either: another may.
        if let accept = replica.acceptor.parked, replica.log.position < accept.value.base {
            return failPull(of: replica)
        }
        replica.pullAttempts = 0
        endPull(of: replica)
        // The leader goes on from where this member stands now.
        replicator.declare(replica)
        paxos.retryParkedAccept(of: replica)
    }

    private func fetchMore(of replica: Replica, from source: Member) {
        fetch(
            .log(heldEpoch: replica.epoch, position: replica.log.position), of: replica, from: source)
    }
}
