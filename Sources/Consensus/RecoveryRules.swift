import TorcBase
import TorcModel

/// The rules of a forced reconfiguration, which recovers a shard that has permanently lost its majority.
///
/// A member is *lost* when the ring has removed its disk (`gone`), or knows its node with another disk. A shard without a
/// majority can decide nothing by itself. Only on the operator's order may *all remaining members* decide the next configuration.
/// They use the same instance of Paxos as for any other successor of the epoch, and their promises seal as usual.
///
/// Invariants:
/// - Two such quorums that share a member agree, so concurrent operators produce one chain. So does a majority that includes a
///   remaining member: the base of a value that it may have decided is kept.
/// - The base is the highest position of the remaining members, or covers all that was committed in the epoch. A committed write
///   is lost only if no remaining member had it.
/// - An acceptor checks for itself that the members given up are lost, so no node of the ring is outvoted.
/// - The epoch jumps by at least `epochStep`, and depends on the remaining members. It therefore supersedes whatever the lost
///   members decide among themselves. A node that learns of it adopts it, and discards its entries beyond the base.
package struct RecoveryRules {
    /// Lost members that keep running would need this many reconfigurations to catch up.
    private static let epochStep: Epoch = 1 << 15

    package let me: Member
    /// Whether the ring considers the member lost.
    package let isLost: (Member) -> Bool

    package init(me: Member, isLost: @escaping (Member) -> Bool) { (self.me, self.isLost) = (me, isLost) }

    package func lostMembers(of configuration: Configuration) -> [Member] { configuration.members.filter(isLost) }

    package func isNeeded(by configuration: Configuration) -> Bool { isNeeded(by: configuration.members) }

    /// Whether fewer than a majority of `members` remain.
    package func isNeeded(by members: [Member]) -> Bool { members.count { !isLost($0) } <= members.count / 2 }

    /// Whether this member may accept `value`, forced or not, as the successor of `configuration`.
    package func mayFollow(_ value: Configuration, _ configuration: Configuration) -> Bool {
        guard value.hasShape(of: configuration) || !value.parts.isEmpty else { return false }
        guard let repair = value.repair else { return value.predecessor == configuration.epoch }
        return repair.after == configuration.epoch && value.epoch > configuration.epoch
            && repair.lost.allSatisfy { isLost($0) && configuration.members.contains($0) && $0 != me }
            && repair.lost.count > configuration.members.count - configuration.majority
            && value.members.allSatisfy { configuration.members.contains($0) && !repair.lost.contains($0) }
    }

    /// The value to propose. An accepted forced value is proposed again. Of an accepted ordinary value only the base is kept: it
    /// may have been decided, but most of its members are lost.
    /// - Parameters:
    ///   - bound: the value accepted under the highest ballot.
    ///   - source: the member whose incomplete copy the shard starts from; nil if a complete copy exists.
    ///   - floor: an epoch that the lost members may have reached by merging the shard.
    /// - Returns: nil if the epochs are used up.
    package func successor(
        of configuration: Configuration, by proposal: Proposal, bound: Configuration?, furthest: Version, source: Member?,
        above floor: Epoch = 0
    ) -> Configuration? {
        if let bound, bound.repair != nil { return bound }
        return successor(
            of: configuration, proposal.members, base: bound?.predecessorEnd ?? furthest, lost: proposal.lost, source: source,
            above: floor)
    }

    /// The value that this node decides alone when no member remains.
    package func successor(of configuration: Configuration, base: Version, above floor: Epoch = 0) -> Configuration? {
        successor(of: configuration, [me], base: base, lost: configuration.members, source: me, above: floor)
    }

    private func successor(
        of configuration: Configuration, _ members: [Member], base: Version, lost: [Member], source: Member?, above floor: Epoch
    ) -> Configuration? {
        let epoch = Self.epoch(after: max(configuration.epoch, floor), decidedBy: members)
        guard epoch < Version.epochMax else { return nil }
        return configuration.successor(
            epoch: epoch, members: members, base: base, repair: Repair(after: configuration.epoch, lost: lost, source: source))
    }

    /// The epoch depends on the members. If operators on both sides of a partition give up each other's nodes, they create two
    /// chains, and the higher one wins when the partition heals.
    private static func epoch(after epoch: Epoch, decidedBy members: [Member]) -> Epoch {
        var writer = ByteWriter()
        writer.write(members.sorted())
        let mark = Epoch(truncatingIfNeeded: XXH3.hash(writer.bytes)) % epochStep
        return (epoch / epochStep + 2) * epochStep + mark
    }
}
