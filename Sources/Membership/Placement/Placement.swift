/// Gives the slots their nodes (docs/design/handover.md#placement).
///
/// A slot's leader is chosen by consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam: Consistent Hashing with Bounded
/// Loads, SODA 2018). Its followers depend on that leader (`FollowerChoice`).
struct Placement {
    /// An active node, identified by its index.
    struct Node {
        let weight: Int
        /// Numbered from 0 without gaps.
        let zone: Int
    }

    /// The nodes of slot s start at s × replicas, with the leader first.
    let table: [Int32]
    /// How many slots each node holds.
    let places: [Int]
    let relaxed: Targets.Relaxed
    /// The number of pinned replicas of each slot that has any.
    let pinned: [Int: Int]

    /// `replicas` is at least 1 and at most the number of nodes.
    /// - Parameter pins: the distinct nodes that come first in a slot. They count towards all quotas.
    init(nodes: [Node], circle: TokenCircle, slots: Int, replicas: Int, pins: [(slot: Int, nodes: [Int])] = []) {
        let quota: Quota = Quota(nodes: nodes, slots: slots, replicas: replicas)
        var (led, pinnedRows): ([[Int]], [[Int]: [Int]]) = (nodes.map { _ in [] }, [:])
        // How many more slots each node may hold, and lead.
        var (room, leaderRoom, pinned): ([Int], [Int], [Int: Int]) = (quota.places, quota.leaderships, [:])
        for pin in pins where !pin.nodes.isEmpty && pinned[pin.slot] == nil {
            let row: [Int] = Array(pin.nodes.prefix(replicas))
            if row.count == 1 { led[row[0]].append(pin.slot) } else { pinnedRows[row, default: []].append(pin.slot) }
            for node in row { room[node] -= 1 }
            leaderRoom[row[0]] -= 1
            pinned[pin.slot] = row.count
        }
        for slot in 0..<slots where pinned[slot] == nil {
            let leader: Int = circle.firstOwner(from: slot) { room[$0] > 0 && leaderRoom[$0] > 0 }
            led[leader].append(slot)
            room[leader] -= 1
            leaderRoom[leader] -= 1
        }
        let blocks: [FollowerChoice.Block] =
            pinnedRows.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map {
                FollowerChoice.Block($0.value.sorted(), at: $0.key)
            }
            + circle.order.map { FollowerChoice.Block(led[$0].sorted(), at: [$0]) }
        let choice: FollowerChoice = FollowerChoice(for: blocks, nodes: nodes, order: circle.order, replicas: replicas, quota)
        var table: [Int32] = Array(repeating: 0, count: slots * replicas)
        for block in choice.blocks {
            for slot in block.slots {
                for (index, node) in block.nodes.enumerated() { table[slot * replicas + index] = Int32(node) }
            }
        }
        (self.table, places, relaxed, self.pinned) = (table, choice.held, choice.relaxed, pinned)
    }
}
