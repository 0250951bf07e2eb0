/// How many slots each node may lead and hold: up to 1.10 times its fair share. It should hold at least 0.85 times that share.
///
/// The fair share follows the node's weight, as far as distinct nodes and zones allow. A node in a small zone must take more,
/// or replicas would share a zone. It takes at most twice its share (`zoneStretch`), so that a lone node in its own zone does
/// not get a copy of everything. Beyond that, the zone rule is relaxed.
struct Quota {
    private static let zoneStretch = 2

    /// The fair share of the slots that each node holds, and its bounds.
    let fair: [Int]
    let placesMin: [Int]
    let places: [Int]
    /// The most slots that each node may lead.
    let leaderships: [Int]

    /// - Parameters:
    ///   - nodes: weight and zone of each; zones are numbered from 0 without gaps.
    ///   - replicas: nodes a slot, at most as many as there are nodes.
    init(nodes: [Placement.Node], slots: Int, replicas: Int) {
        let total = slots * replicas * Shares.place
        let all = slots * Shares.place
        let byWeight = Shares.divide(total, among: nodes.map { .init(weight: $0.weight, atMost: all) })
        let stretched = byWeight.map { min($0 * Quota.zoneStretch, all) }
        let zoned = Quota.zoneShares(nodes: nodes, atMost: stretched, all: all, replicas: replicas)
        let shares = Shares.divide(
            total,
            among: nodes.indices.map {
                .init(weight: nodes[$0].weight, atLeast: zoned[$0], atMost: all)
            })
        let leaderShares = Shares.divide(
            all, among: nodes.indices.map { .init(weight: nodes[$0].weight, atMost: shares[$0]) })
        fair = shares.map { $0 / Shares.place }
        placesMin = fair.map { $0 * 85 / 100 }
        places = shares.map { min(Shares.bound(of: $0), slots) }
        leaderships = leaderShares.map(Shares.bound)
    }

    /// The share of each node that spreads every slot's replicas evenly over the zones. The sum falls short if `atMost` is too
    /// low.
    private static func zoneShares(
        nodes: [Placement.Node], atMost: [Int], all: Int, replicas: Int
    ) -> [Int] {
        let zoneCount = (nodes.map(\.zone).max() ?? -1) + 1
        var members: [[Int]] = Array(repeating: [], count: zoneCount)
        for (index, node) in nodes.enumerated() { members[node.zone].append(index) }

        let zones = members.map { members in
            let limit = members.reduce(0) { $0 + atMost[$1] }
            let fewest = min(replicas / zoneCount, members.count) * all
            let most = min((replicas + zoneCount - 1) / zoneCount, members.count) * all
            return Shares.Party(
                weight: members.reduce(0) { $0 + nodes[$1].weight },
                atLeast: min(fewest, limit), atMost: min(most, limit))
        }
        let shares = Shares.divide(replicas * all, among: zones)

        var result = Array(repeating: 0, count: nodes.count)
        for (members, share) in zip(members, shares) {
            let parts = Shares.divide(
                share, among: members.map { .init(weight: nodes[$0].weight, atMost: atMost[$0]) })
            for (index, part) in zip(members, parts) { result[index] = part }
        }
        return result
    }
}
