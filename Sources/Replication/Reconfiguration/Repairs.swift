import TorcBase
import TorcModel

/// How a shard goes on that has lost its majority for ever.
///
/// A member is *lost* when the ring has put its disk out (`gone`), or knows its node with another disk. A shard that
/// has lost a majority of its members can decide nothing by itself. On an operator's word, and never without, the
/// next configuration may be decided by *all members that are left*, in the same instance of Paxos as any other
/// successor of that epoch, with the same promises, which seal.
///
/// Invariants:
/// - any two of these quorums that share a member agree, as in Paxos: two operators at once make one chain. And a
///   majority of which one member is left agrees with them as well: what it may have decided binds in its base;
/// - the base is the highest position among all that are left, or one that covers all that was ever committed in
///   the epoch: of committed writes nothing is lost but what only lost members had;
/// - an acceptor itself holds all members that are given up for lost: no node that is in the ring is outvoted;
/// - the epoch is `epochStep` beyond, and depends on who is left: whatever lost members decided or will decide
///   among themselves comes before it in the shard's order of configurations, and whoever hears of it goes on with
///   it, and discards what it has beyond its base.
struct Repairs {
    /// Lost members that do not know that they are would have to change hands as often to catch up.
    private static let epochStep: Epoch = 1 << 15

    let me: Member
    /// Whether the ring holds that member for lost.
    let isLost: (Member) -> Bool

    func lostMembers(of configuration: Configuration) -> [Member] { configuration.members.filter(isLost) }

    func isNeeded(by configuration: Configuration) -> Bool { isNeeded(by: configuration.members) }

    /// Whether fewer than a majority of these are left.
    func isNeeded(by members: [Member]) -> Bool { members.count { !isLost($0) } <= members.count / 2 }

    /// Whether this member may accept `value` as what follows `configuration`, by a repair or as always.
    func mayFollow(_ value: Configuration, _ configuration: Configuration) -> Bool {
        guard let repair = value.repair else { return value.epoch == configuration.epoch + 1 }
        return repair.after == configuration.epoch && value.epoch > configuration.epoch
            && repair.lost.allSatisfy { isLost($0) && configuration.members.contains($0) && $0 != me }
            && repair.lost.count > configuration.members.count - configuration.majority
            && value.members.allSatisfy { configuration.members.contains($0) && !repair.lost.contains($0) }
    }

    /// What a repair proposes. One that some member has accepted binds as any value does. Of another value
    /// only the base does: it may have been decided, but by members of which most are lost now.
    /// - Parameters:
    ///   - bound: what was accepted.
    ///   - source: whose copy the shard begins anew with; nil: there is a complete one.
    /// - Returns: nil where there is no epoch left.
    func successor(
        of configuration: Configuration, by proposal: Proposal, bound: Configuration?, furthest: Version, source: Member?
    ) -> Configuration? {
        if let bound, bound.repair != nil { return bound }
        return successor(
            of: configuration, proposal.members, base: bound?.base ?? furthest, lost: proposal.lost, source: source)
    }

    /// What this node alone decides, where no member is left, not even itself.
    func successor(of configuration: Configuration, base: Version) -> Configuration? {
        successor(of: configuration, [me], base: base, lost: configuration.members, source: me)
    }

    private func successor(
        of configuration: Configuration, _ members: [Member], base: Version, lost: [Member], source: Member?
    ) -> Configuration? {
        let epoch = Self.epoch(after: configuration.epoch, decidedBy: members)
        guard epoch < Version.epochMax else { return nil }
        return Configuration(
            epoch: epoch, members: members, base: base, repair: Repair(after: configuration.epoch, lost: lost, source: source))
    }

    /// Different for different members: operators on two sides of a cut who give up each other's nodes make two
    /// chains, of which one goes on when they meet.
    private static func epoch(after epoch: Epoch, decidedBy members: [Member]) -> Epoch {
        var writer = ByteWriter()
        writer.write(members.sorted())
        let mark = Epoch(truncatingIfNeeded: XXH3.hash(writer.bytes)) % epochStep
        return (epoch / epochStep + 2) * epochStep + mark
    }
}
