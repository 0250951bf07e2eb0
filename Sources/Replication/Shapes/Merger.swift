import TorcBase
import TorcConsensus
import TorcModel

/// Merges shards that have the same targets (docs/design/shards.md#merging). It is a two-phase commit in which the receiver's next
/// configuration is the decision.
///
///     donor:    open ──▶ closing ──▶ retired ──▶ (part of the union)
///                                       └── the receiver's epoch has ended otherwise ──▶ a new epoch, open
///     receiver: open ──▶ closing ── all donors have retired ──▶ union
///                           └── timeout ──▶ open, and a new epoch if any donor has retired
final class Merger: OwnedByReplicator {
    /// Larger merges close their shards for longer. Smaller ones send the list of all configurations more often.
    private static let donorsMax: Int = 1_024
    /// A union searches the request ids of all its parts, and those that they have inherited, until they expire.
    private static let inheritedSourcesMax: Int = 32
    /// Each merge sends all configurations to all nodes. This is the pause after it, for each shard and node.
    private static let pause: Duration = .microseconds(7)
    private static let idleInterval: Duration = .seconds(1)
    /// More shards than this in one group wait neither for stable targets nor for their move to them. A migrated ring begins with thousands.
    fileprivate static let patientShardsMax: Int = 32

    private var nextAt: Instant = .zero
    /// Until then the targets may change again, which could undo a merge.
    private var stableAt: Instant = .zero
    private var latestDonors: [ShardID] = []

    let link: ReplicatorLink
    private let fitness: Fitness
    private let budget: ChangeBudget
    private let reconfigurer: Reconfigurer

    init(_ link: ReplicatorLink, _ fitness: Fitness, _ budget: ChangeBudget, _ reconfigurer: Reconfigurer) {
        (self.link, self.fitness, self.budget, self.reconfigurer) = (link, fitness, budget, reconfigurer)
    }

    func onNewPlacement() {
        stableAt = now + settings.mergeAfter
        nextAt = min(nextAt, stableAt)
    }

    /// Begins at most one merge.
    func onTick() {
        guard now >= nextAt, !replicator.isStopping, budget.closingCount == 0 else { return }
        // After a start, opening the shards comes first.
        let hurriedMin: Int = replicator.census.counts.mayOpen == 0 ? Self.patientShardsMax + 1 : .max
        let shardsMin: Int = now < stableAt ? hurriedMin : 2
        guard replicator.targets.shapesShards, case let led = replicator.configurations.led.shards(of: me), led.count >= shardsMin
        else {
            return nextAt = now + (now < stableAt ? min(stableAt.since(now), Self.idleInterval) : Self.idleInterval)
        }
        let groups: [Int: [Replica]] = Dictionary(grouping: led.map(replica).filter { !$0.needsSplit }) {
            replicator.targets.group(of: $0.firstSlot)
        }
        let pause: Duration = Self.pause * (replicator.configurations.shards.count * (replicator.connectedPeers.count + 1))
        nextAt = now + (groups.count < led.count ? pause : max(pause, Self.idleInterval))
        for (_, group) in groups.sorted(by: { $0.key < $1.key }) where group.count >= shardsMin {
            if case let ready = candidates(in: group), ready.count > 1 { return begin(ready.sorted { $0.shard < $1.shard }) }
        }
    }

    /// The most shards of the group that could merge now. They have the same members.
    private func candidates(in group: [Replica]) -> [Replica] {
        var (ready, best): ([Set<Member>: [Replica]], (members: Set<Member>, count: Int)) = ([:], ([], 0))
        // The smallest go first, so that a growing union is not closed for every merge.
        for replica in group.sorted(by: { $0.slotCount < $1.slotCount }) where best.count <= Self.donorsMax {
            guard isReady(replica, isCrowded: group.count > Self.patientShardsMax) else { continue }
            let members: Set<Member> = Set(replica.configuration?.members ?? [])
            ready[members, default: []].append(replica)
            if let count = ready[members]?.count, count > best.count { best = (members, count) }
        }
        return ready[best.members] ?? []
    }

    /// True if all its members are up to date, and the shard is where it belongs or is one of too many to move.
    private func isReady(_ replica: Replica, isCrowded: Bool) -> Bool {
        guard let leadership = replica.leadership, let members = replica.configuration?.members, now >= leadership.nextPlanAt,
            replica.epoch + 2 < EpochBudget.lastEpoch, !leadership.mustRenew,
            replica.inheritedRequests?.sourceCount ?? 0 <= Self.inheritedSourcesMax,
            let preferred = replicator.targets.first(of: replica.firstSlot)
        else { return false }
        return (preferred == me || !fitness.mayLead(preferred.node) || !members.contains(preferred))
            && (isCrowded || replicator.targets.areMet(in: replica.firstSlot, by: members))
            && members.allSatisfy(isAlive) && reconfigurer.mayReshape(replica, leadership)
    }

    /// - Parameter replicas: in ascending order, so the first one has the name of the union.
    private func begin(_ replicas: [Replica]) {
        let receiver: Replica = replicas[0]
        latestDonors = replicas.dropFirst().map(\.shard)
        delegate?.willReshape(replicas, into: [receiver.firstSlot])
        let parts: [Reshaping.Part] = replicas.map { Reshaping.Part(shard: $0.shard, epoch: $0.epoch, end: $0.log.position) }
        for replica in replicas {
            guard let leadership = replica.leadership, let members = replica.configuration?.members else { continue }
            let retirement: Reshaping = .retired(into: SlotEpoch(slot: receiver.firstSlot, epoch: receiver.epoch))
            reconfigurer.close(leadership, next: members, for: replica === receiver ? .union(parts) : retirement)
        }
    }

    /// A merge counts as one change, however many shards it closes.
    var closingDonorCount: Int {
        latestDonors.count { if case .retired = replica($0).leadership?.reshaping { true } else { false } }
    }

    /// Has the receiver's leader decide, one way or the other.
    func step(donor: Replica) {
        watch(donor)
        guard let awaited = donor.configuration?.receiver, case let receiver = replica(awaited.shard),
            receiver.epoch == awaited.epoch, let leadership = receiver.leadership
        else { return }
        if !leadership.isReceiving { leadership.mustRenew = true }
        attend(receiver)
    }
}

extension Replicator {
    /// True while many shards are about to merge. New targets would have to move each of them first.
    package var hasCrowdedGroups: Bool { configurations.shards.count > targets.groupCount * Merger.patientShardsMax }
}
