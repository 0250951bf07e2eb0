import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Fetches what this node lacks of a shard from a node that has it: the log where that reaches back far enough, else the table by copy or
/// comparison (docs/design/sync.md).
///
/// Invariants:
/// - A copy counts as whole only once its digest equals the source's at the same position.
/// - At most `pullsMax` pulls run at a time. The shards with the fewest copies go first, and learners start in batches.
package final class Copier: OwnedByReplicator {
    /// The shards that have a pull.
    private(set) var active: ShardSet = ShardSet()
    private var waitingAsMember: RiskQueue = RiskQueue()
    private var waitingAsLearner: RiskQueue = RiskQueue()
    private var learnerBatches: Batches
    var parked: [ParkedSupply] = []
    private var lastFetchNumber: UInt64 = 0

    package let link: ReplicatorLink
    let capacity: Capacity
    let fullMember: FullMember
    let integrity: Integrity
    let patcher: PatchApplier
    let formerRequests: FormerRequests
    private let supplier: Supplier

    init(
        _ link: ReplicatorLink, _ capacity: Capacity, _ fullMember: FullMember, _ integrity: Integrity, _ patcher: PatchApplier,
        _ formerRequests: FormerRequests, _ supplier: Supplier, _ settings: ReplicatorSettings
    ) {
        (self.link, self.capacity, self.fullMember, self.integrity) = (link, capacity, fullMember, integrity)
        (self.patcher, self.formerRequests, self.supplier) = (patcher, formerRequests, supplier)
        learnerBatches = Batches(size: settings.pullsMax, rate: settings.changeRate, span: settings.learningTime)
    }

    // MARK: Scheduling

    private var hasWaiting: Bool { !waitingAsMember.isEmpty || !waitingAsLearner.isEmpty }
    var isIdle: Bool { active.isEmpty && !hasWaiting }
    /// True if a turn has nothing to do here.
    var isQuiet: Bool { !hasWaiting && learnerBatches.isIdle && parked.isEmpty }
    var isFull: Bool { active.count >= settings.pullsMax }
    var nextBatchAt: Instant? { !waitingAsLearner.isEmpty && active.count <= settings.pullsMax / 2 ? learnerBatches.nextAt : nil }

    func learningTime(of count: Int) -> Duration { learnerBatches.time(for: count) }

    /// Schedules a step for the shards whose pulls may start now.
    func scheduleWaiting() {
        learnerBatches.begin(now: now, underWay: active.count, waiting: waitingAsLearner.count)
        let free: Int = max(0, settings.pullsMax - active.count)
        for _ in 0..<min(free, waitingAsMember.count) {
            if let shard = waitingAsMember.removeFirst() { attend(replica(shard)) }
        }
        for _ in 0..<min(free, learnerBatches.left) {
            if let shard = waitingAsLearner.removeFirst() { attend(replica(shard)) }
        }
    }

    func endTurn() { learnerBatches.endTurn() }

    func step(_ replica: Replica) {
        guard !fullMember.skips(replica) else { return endPull(of: replica) }
        guard let pull = replica.pull else { return wantsPull(replica) ? startPull(of: replica) : () }
        watch(replica)
        let patience: Duration = replica.holding == .partial ? supplier.patience(withCopyOf: replica) : .zero
        if now.since(pull.lastHeard) > settings.pullTimeout + patience + replicator.sizeAllowance.span { failPull(of: replica) }
    }

    // MARK: Pulls

    func awaitSpace(for replica: Replica) {
        capacity.postpone(replica)
        endPull(of: replica)
    }

    /// Whether this node lacks data that it should have.
    func wantsPull(_ replica: Replica) -> Bool {
        guard replica.configuration != nil else { return false }
        if let accept = replica.acceptor.parked, replica.isHeld {
            return replica.log.position < accept.value.predecessorEnd
        }
        if replica.hasGap { return true }
        let isInvited = replica.invitedEpoch == replica.epoch && replicator.targets.wantCopy(of: replica.firstSlot, at: me)
        let isWanted = replica.isMember(me) || isInvited
        return isWanted && !replica.isHeld
    }

    private func startPull(of replica: Replica) {
        guard !fullMember.awaitsExcuses else { return watch(replica) }
        // A whole copy may lack only the log, which needs no space, unless an earlier attempt has shown otherwise.
        let mayLackLogOnly = replica.holding == .whole && !capacity.isPostponed(replica.shard)
        guard mayLackLogOnly || capacity.hasSpaceForTable(of: replica) else { return awaitSpace(for: replica) }
        // A member's copy makes writes safe. A learner's does not yet, so it can wait.
        if replica.isMember(me) {
            guard !isFull else { return waitingAsMember.insert(replica.shard, copies: replicator.livingCopies(of: replica)) }
        } else if isFull || learnerBatches.left == 0 {
            return waitingAsLearner.insert(replica.shard, copies: replicator.livingCopies(of: replica))
        }
        guard let source = nextSource(for: replica), let session = replicator.session(with: source.node) else {
            return watch(replica)
        }
        if !replica.isMember(me) { _ = learnerBatches.admit() }
        active.insert(replica.shard)
        replica.pull = Pull(source: source, session: session, lastHeard: now)
        watch(replica)
        if resumeCopy(of: replica, from: source) { return }
        guard replica.holding == .whole else { return fetchTable(of: replica, from: source) }
        fetch(.log(heldEpoch: replica.heldEpoch, position: replica.log.position), of: replica, from: source)
    }

    /// Sources are tried in turn: the holder that a proposal names, the leader, the other members, then former members. Each learner begins with another.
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
        let rank: Int = replicator.targets(of: replica).filter { !replica.isMember($0) }.firstIndex(of: me) ?? 0
        return candidates[(rank + replica.pullAttempts) % candidates.count]
    }

    func fetch(_ want: Fetch.Want, of replica: Replica, from source: Member) {
        let number: UInt64 = sendFetch(want, of: replica, to: source)
        replica.pull?.number = number
    }

    /// - Returns: the number that the answer will carry.
    func sendFetch(_ want: Fetch.Want, of replica: Replica, to source: Member) -> UInt64 {
        lastFetchNumber += 1
        send(.fetch(Fetch(shard: replica.shard, epoch: replica.epoch, number: lastFetchNumber, want: want)), to: source.node)
        return lastFetchNumber
    }

    func fetchTable(of replica: Replica, from source: Member) {
        replica.pull?.phase = .copying(after: nil, start: nil)
        replica.pull?.newestChunk = .zero
        fetchChunk(of: replica, after: nil, from: source)
    }

    func endPull(of replica: Replica) { if removePull(of: replica) { attend(replica) } }

    /// The next attempt asks another source.
    func failPull(of replica: Replica) {
        replica.pullAttempts += 1
        if removePull(of: replica) { watch(replica) }
    }

    private func removePull(of replica: Replica) -> Bool {
        guard let pull = replica.pull else { return false }
        suspendCopy(of: replica, pull)
        replica.pull = nil
        active.remove(replica.shard)
        parked.removeAll { $0.supply.shard == replica.shard }
        return true
    }

    func onSupply(_ supply: Supply, from member: Member, mayPark: Bool = true) {
        let replica = replica(supply.shard)
        guard var pull = replica.pull, pull.source == member,
            pull.session == replicator.session(with: member.node), pull.number == supply.number
        else { return }
        guard supply.epoch == replica.epoch else { return failPull(of: replica) }
        pull.lastHeard = now
        replica.pull = pull
        if supply.content.replacesTable, mustKeepTable(replica) { return failPull(of: replica) }
        if mayPark, park(supply, for: replica, pull) { return }
        switch supply.content {
        case .later: break
        case .refused: failPull(of: replica)
        case .copyNeeded: onLogTrimmed(for: replica, pull)
        case .chunk(let entries, let through, let applied, let tail):
            onChunk(entries, through: through, applied: applied, tail: tail, for: replica, pull)
        case .differs(let through): fetchDifference(of: replica, through: through, pull)
        case .difference(let difference): onDifference(difference, for: replica, pull)
        case .equalSlots(let slots): onEqualSlots(slots, for: replica, pull)
        case .log(let previous, let entries, let commit, let digest):
            onLog(entries, after: previous, commit: commit, digest: digest, for: replica, pull)
        }
    }

    /// An acceptance guarantees the data up to its base, so no copy may replace that data. A parked later ballot lifts this rule:
    /// if it has another value, the earlier one was never decided.
    private func mustKeepTable(_ replica: Replica) -> Bool {
        replica.isHeld && replica.acceptor.accepted != nil && replica.acceptor.parked == nil
    }

    // MARK: The log

    private func onLog(
        _ entries: [LogEntry], after previous: Version, commit: Version, digest: UInt64?, for replica: Replica, _ pull: Pull
    ) {
        let isLast = digest != nil
        guard replicator.follows(entries, previous, in: replica.epoch) else { return failPull(of: replica) }
        if case .copying = pull.phase { return follow(entries, after: previous, commit: commit, whileCopying: replica, pull) }
        if replica.isHeld {
            return fillGap(of: replica, with: entries, after: previous, commit: commit, isLast: isLast)
        }
        guard previous <= replica.log.position, previous >= replica.log.commit else {
            // The entries do not connect to the local log.
            return fetchTable(of: replica, from: pull.source)
        }
        replicator.truncate(replica, after: previous)
        replicator.append(entries.filter { $0.version > replica.log.position }, to: replica)
        guard isLast else {
            if pull.phase == .log { keepProgress(of: replica, commit: commit) }
            return fetchMore(of: replica, from: pull.source)
        }
        // A copy that is behind what this member acknowledged or promised in the epoch must not count.
        guard replica.log.position >= replica.floor else { return failPull(of: replica) }
        replicator.advanceCommit(of: replica, to: commit, isSettled: false)
        guard matchesSourceDigest(replica, commit: commit, digest: digest, pull) else { return failPull(of: replica) }
        replica.holding = .whole
        replica.heldEpoch = replica.epoch
        replica.hasGap = false
        replica.pullAttempts = 0
        replicator.saveRecord(of: replica)
        replicator.deferHeld(replica)
        endPull(of: replica)
    }

    /// Applies a piece of a long catch-up, so that its end does not have to apply all of them in one turn.
    ///
    /// A log that ends in some epoch has everything up to that epoch's base, so the copy is held as of that epoch. Otherwise the
    /// next decision would cut the log at an earlier base, below what has been applied.
    private func keepProgress(of replica: Replica, commit: Version) {
        guard replica.holding == .whole, replica.log.position >= replica.floor else { return }
        if replica.log.position.epoch > replica.heldEpoch, !has(.applyBeyondTheHeldEpoch) {
            replica.heldEpoch = replica.log.position.epoch
            replicator.saveRecord(of: replica)
            if replica.isHeld {
                replica.hasGap = true
                replicator.deferHeld(replica)
            }
        }
        replicator.advanceCommit(of: replica, to: commit, isSettled: false)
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
        if let accept = replica.acceptor.parked, replica.log.position < accept.value.predecessorEnd {
            return failPull(of: replica)
        }
        replica.pullAttempts = 0
        endPull(of: replica)
        // The leader resumes the stream from this member's new position.
        replicator.declare(replica)
        replicator.onCaughtUp(replica)
    }

    private func fetchMore(of replica: Replica, from source: Member) {
        fetch(
            .log(heldEpoch: replica.epoch, position: replica.log.position), of: replica, from: source)
    }
}
