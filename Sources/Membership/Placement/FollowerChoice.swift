/// Gives the slots of each leader their followers: the next nodes in one fixed order.
///
/// Among equal nodes that fits every quota, so each leader has one shard. Zones and weights may rule a node out, or leave it room for only
/// some of a leader's slots. The others then get a later node, and form a further shard.
///
/// Invariant: slots are divided only where a node reaches a bound of its quota, so the number of shards grows no faster than that of nodes.
struct FollowerChoice {
    /// Slots that have the same nodes so far, with the leader first.
    struct Block {
        var slots: ArraySlice<Int>
        var nodes: [Int]
        /// How many of the first nodes must stay: the leader, or those of a pin.
        let fixedCount: Int

        init(_ slots: [Int], at nodes: [Int]) { (self.slots, self.nodes, fixedCount) = (slots[...], nodes, nodes.count) }

        /// Moves up to `count` slots to a new block.
        fileprivate mutating func split(count: Int) -> Block {
            var part: Block = self
            (part.slots, slots) = (slots.prefix(count), slots.dropFirst(count))
            return part
        }
    }

    /// After this many failures, the zones or weights themselves do not fit, and the slow search would fail for most blocks.
    private static let failedSwapsMax: Int = 2

    /// Those that have all their nodes. Some may be empty.
    private(set) var blocks: [Block] = []
    /// How many slots each node holds.
    private(set) var held: [Int]

    private let zones: [Int]
    private let zoneCount: Int
    private let order: [Int]
    /// Where each node stands in `order`.
    private let ranks: [Int]
    private let replicas: Int
    private let quota: Quota

    init(for unfilled: [Block], nodes: [Placement.Node], order: [Int], replicas: Int, _ quota: Quota) {
        (zones, self.order, self.replicas, self.quota) = (nodes.map(\.zone), order, replicas, quota)
        (zoneCount, ranks) = ((zones.max() ?? 0) + 1, order.indices.sorted { order[$0] < order[$1] })
        held = Array(repeating: 0, count: nodes.count)
        for block in unfilled { for node in block.nodes { held[node] += block.slots.count } }
        fillLeftovers(offerNextNodes(to: unfilled))
        for node in order where held[node] < quota.placesMin[node] { topUp(node) }
    }

    var relaxed: Targets.Relaxed {
        let crowded: [Block] = blocks.filter { block in
            !block.nodes.indices.allSatisfy { fitsZones(block.nodes[$0], beside: block.nodes[..<$0]) }
        }
        return Targets.Relaxed(
            zoneSlots: crowded.reduce(0) { $0 + $1.slots.count }, loadSlots: held.indices.reduce(0) { $0 + max(-room(of: $1), 0) }
        )
    }

    // MARK: Rules

    private func room(of node: Int) -> Int { quota.places[node] - held[node] }

    private func node(_ distance: Int, after leader: Int) -> Int { order[(ranks[leader] + distance) % order.count] }

    /// Whether a slot's nodes can still be spread over the zones as evenly as possible.
    private func fitsZones(_ node: Int, beside others: ArraySlice<Int>) -> Bool {
        func count(in zone: Int) -> Int { others.count { zones[$0] == zone } }
        let (fewest, fullerZonesMax): (Int, Int) = replicas.quotientAndRemainder(dividingBy: zoneCount)
        let own: Int = count(in: zones[node])
        return own < fewest || own == fewest && others.count { count(in: zones[$0]) > fewest } < fullerZonesMax * (fewest + 1)
    }

    private func mayJoin(_ node: Int, _ block: Block) -> Bool {
        !block.nodes.contains(node) && fitsZones(node, beside: block.nodes[...])
    }

    /// Whether `node` in place of the one at `index` leaves the block's zones as well spread as they are.
    private func mayReplace(at index: Int, of block: Block, by node: Int) -> Bool {
        let (old, new): (Int, Int) = (zones[block.nodes[index]], zones[node])
        return index >= block.fixedCount && !block.nodes.contains(node)
            && (old == new || block.nodes.count { zones[$0] == new } < block.nodes.count { zones[$0] == old })
    }

    // MARK: Steps

    /// Adds the node to up to `count` slots of the block, which leave it.
    private mutating func add(_ node: Int, to block: inout Block, count: Int) -> Block {
        var part: Block = block.split(count: count)
        part.nodes.append(node)
        held[node] += part.slots.count
        return part
    }

    private mutating func replace(at index: Int, inBlock number: Int, by node: Int, count: Int) {
        var part: Block = blocks[number].split(count: count)
        held[part.nodes[index]] -= part.slots.count
        held[node] += part.slots.count
        part.nodes[index] = node
        blocks.append(part)
    }

    /// Sets the blocks aside that have all their nodes.
    /// - Returns: the others.
    private mutating func keepFilled(of candidates: [Block]) -> [Block] {
        blocks += candidates.filter { $0.nodes.count == replicas && !$0.slots.isEmpty }
        return candidates.filter { $0.nodes.count < replicas && !$0.slots.isEmpty }
    }

    /// Offers each block the node after its leader, then the one after that, and so on. So a node goes to the nearest leaders first.
    /// - Returns: the blocks that still lack a node.
    private mutating func offerNextNodes(to unfilled: [Block]) -> [Block] {
        var open: [Block] = keepFilled(of: unfilled)
        for distance in 1..<max(order.count, 1) where !open.isEmpty {
            let count: Int = open.count
            for index in 0..<count {
                guard case let next = node(distance, after: open[index].nodes[0]), room(of: next) > 0, mayJoin(next, open[index])
                else { continue }
                let part: Block = add(next, to: &open[index], count: room(of: next))
                open.append(part)
            }
            if open.count > count { open = keepFilled(of: open) }
        }
        return open
    }

    /// Every node with room, or its zone, already holds these blocks. A swap breaks no rule. Failing that, the zone rule is relaxed,
    /// and then the quota.
    private mutating func fillLeftovers(_ leftovers: [Block]) {
        var (open, failedSwaps): ([Block], Int) = (leftovers, 0)
        while var block = open.popLast() {
            let others: [Int] = (1..<order.count).map { node($0, after: block.nodes[0]) }.filter { !block.nodes.contains($0) }
            let fitting: [Int] = others.filter { mayJoin($0, block) }
            if failedSwaps < Self.failedSwapsMax, !fitting.contains(where: { room(of: $0) > 0 }), !makeRoom(for: block) {
                failedSwaps += 1
            }
            guard
                let next = fitting.first(where: { room(of: $0) > 0 }) ?? others.first(where: { room(of: $0) > 0 })
                    ?? (fitting.isEmpty ? others : fitting).max(by: { room(of: $0) < room(of: $1) })
            else { continue }
            let part: Block = add(next, to: &block, count: room(of: next) > 0 ? room(of: next) : block.slots.count)
            open += keepFilled(of: [block, part])
        }
    }

    /// Frees a node that may join the block, by giving as many of its other slots as possible to a node with room.
    private mutating func makeRoom(for block: Block) -> Bool {
        let takers: [Int] = order.filter { room(of: $0) > 0 }
        var best: (count: Int, number: Int, index: Int, taker: Int) = (0, 0, 0, 0)
        for (number, other) in blocks.enumerated() {
            for index in other.nodes.indices where room(of: other.nodes[index]) == 0 && mayJoin(other.nodes[index], block) {
                for taker in takers {
                    let count: Int = min(block.slots.count, other.slots.count, room(of: taker))
                    if count > best.count, mayReplace(at: index, of: other, by: taker) { best = (count, number, index, taker) }
                }
            }
        }
        if best.count > 0 { replace(at: best.index, inBlock: best.number, by: best.taker, count: best.count) }
        return best.count > 0
    }

    /// The room that the quotas leave can add up at one node. It then replaces followers of the leaders before it, the nearest first.
    private mutating func topUp(_ taker: Int) {
        func distance(_ number: Int) -> Int { (ranks[taker] + order.count - ranks[blocks[number].nodes[0]]) % order.count }
        for number in blocks.indices.sorted(by: { (distance($0), $0) < (distance($1), $1) }) {
            for index in blocks[number].nodes.indices.reversed() where held[taker] < quota.placesMin[taker] {
                let holder: Int = blocks[number].nodes[index]
                let count: Int = min(
                    blocks[number].slots.count, held[holder] - (quota.placesMin[holder] + quota.fair[holder]) / 2,
                    quota.fair[taker] - held[taker])
                if count > 0, mayReplace(at: index, of: blocks[number], by: taker) {
                    replace(at: index, inBlock: number, by: taker, count: count)
                }
            }
        }
    }
}
