import TorcBase
import TorcModel

/// Says when the union of a merge may be proposed and accepted (docs/design/shards.md#merging).
///
/// Invariants: no member votes in a retired shard until it knows that the receiver's epoch has ended without the union. A member
/// accepts a union only if it is complete in every part. So no timeout decides who owns a slot.
final class MergeRules: OwnedByReplicator {
    private static let donorsPerTimeout: Int = 256

    let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    // MARK: At the leader

    /// How long the shard may stay closed. A receiver waits for a decision of each donor, unless one has given up.
    func closingTimeout(of leadership: Leadership) -> Duration {
        guard let donors = donors(of: leadership), !donors.contains(where: { $0.leadership?.phase == .open }) else {
            return settings.closingTimeout
        }
        return settings.closingTimeout * (1 + donors.count / Self.donorsPerTimeout)
    }

    /// Nil unless the shard is closing to receive others.
    private func donors(of leadership: Leadership) -> [Replica]? {
        guard case .union(let parts) = leadership.reshaping else { return nil }
        return parts.dropFirst().map { replica($0.shard) }
    }

    /// False while the shard is closing for a union that too few members could accept yet. A member that is left out has to compare its copy
    /// afterwards, so all are awaited at first.
    func areDonorsReady(for leadership: Leadership, closedFor time: Duration) -> Bool {
        guard let donors = donors(of: leadership), let configuration = leadership.replica.configuration else { return true }
        let receiver: SlotEpoch = SlotEpoch(slot: leadership.replica.firstSlot, epoch: configuration.epoch)
        guard donors.allSatisfy({ $0.configuration?.receiver == receiver && $0.isComplete }) else { return false }
        let readyCount: Int = configuration.members.count { member in
            member == me || donors.allSatisfy { $0.leadership?.isDeclared(member) == true }
        }
        return readyCount >= (time < closingTimeout(of: leadership) / 4 ? configuration.members.count : configuration.majority)
    }

    /// The value to propose once `areDonorsReady`; nil if the shard is closing for another reason.
    func union(into receiver: Replica, _ leadership: Leadership) -> Configuration? {
        guard let donors = donors(of: leadership), let members = receiver.configuration?.members else { return nil }
        let all: [Replica] = [receiver] + donors
        let epoch: Epoch = all.reduce(0) { max($0, $1.epoch) } + 1
        return Configuration(
            epoch: epoch, members: members, base: all.reduce(.zero) { max($0, $1.log.position) },
            slots: all.reduce(into: SlotSet()) { $0.formUnion($1.slots) }, shapeEpoch: epoch,
            reshaping: .union(all.map { Reshaping.Part(shard: $0.shard, epoch: $0.epoch, end: $0.log.position) }))
    }

    // MARK: At any member

    /// False while the shard is retired and may have become part of a union.
    func mayVote(in replica: Replica) -> Bool {
        guard replica.isRetired, let receiver = replica.configuration?.receiver else { return true }
        return self.replica(receiver.shard).epoch > receiver.epoch || has(.thawEarly)
    }

    /// Whether this node is complete in the other shards that `value` unites, if there are any.
    func holdsDonors(of value: Configuration) -> Bool {
        has(.uniteWithoutTheParts)
            || value.parts.dropFirst().allSatisfy { part in
                let donor: Replica = replica(part.shard)
                return donor.epoch == part.epoch && donor.isComplete && donor.log.position == part.end
            }
    }
}
