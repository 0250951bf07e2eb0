/// Gives the slots their nodes: consistent hashing with bounded loads (Mirrokni, Thorup, Zadimoghaddam:
/// Consistent Hashing with Bounded Loads, SODA 2018), for several distinct nodes a slot.
///
/// All leaders are assigned first, in slot order, then all second replicas, and so on. So followers never displace a leader.
/// Filling slot by slot would relax more rules and move more leaders (7 nodes in 5 zones: 1.18 times the minimum instead of
/// 0.98). Replicas that find no node are placed last (`Placement+Leftovers`).
struct Placement {
    /// An active node, identified by its index.
    struct Node {
        let weight: Int
        /// Numbered from 0 without gaps.
        let zone: Int
    }

    /// The constraints of a walk. Nodes are always distinct.
    struct Rules {
        var zones = true
        var loads = true
    }

    let nodes: [Node]
    let zoneCount: Int
    /// Replicas per slot.
    let replicas: Int
    let slots: Int
    let quota: Quota
    private let circle: TokenCircle

    /// The nodes of slot s start at s × replicas, with the leader first.
    var table: [Int32]
    /// How many nodes each slot has so far.
    var filled: [Int]
    /// How many slots each node holds so far, and how many it leads.
    var places: [Int]
    var leaderships: [Int]
    var relaxed = Targets.Relaxed()

    /// The number of pinned replicas of each slot that has any.
    private(set) var pinned: [Int: Int] = [:]

    /// `replicas` is at least 1 and at most the number of nodes.
    /// - Parameter pins: the distinct nodes that come first in a slot. They count towards all quotas.
    init(nodes: [Node], circle: TokenCircle, slots: Int, replicas: Int, pins: [(slot: Int, nodes: [Int])] = []) {
        self.nodes = nodes
        self.circle = circle
        self.slots = slots
        self.replicas = replicas
        zoneCount = (nodes.map(\.zone).max() ?? -1) + 1
        quota = Quota(nodes: nodes, slots: slots, replicas: replicas)
        table = Array(repeating: -1, count: slots * replicas)
        filled = Array(repeating: 0, count: slots)
        places = Array(repeating: 0, count: nodes.count)
        leaderships = places

        for pin in pins {
            for node in pin.nodes.prefix(replicas) { assign(pin.slot, to: node) }
            pinned[pin.slot] = filled[pin.slot]
        }
        for place in 0..<replicas {
            for slot in 0..<slots where filled[slot] == place {
                guard let node = walk(from: slot, under: Rules()) else { continue }
                assign(slot, to: node)
            }
        }
        placeLeftovers()
    }

    /// The first node clockwise of `slot` that may hold its next replica.
    func walk(from slot: Int, under rules: Rules) -> Int? {
        let count = circle.owners.count
        var token = Int(circle.starts[slot])
        for step in 0..<count {
            // Before walking the whole circle, check that some node qualifies.
            if step == 2 * nodes.count {
                guard nodes.indices.contains(where: { mayHold(slot, $0, under: rules) }) else { return nil }
            }
            if token >= count { token = 0 }
            let node = Int(circle.owners[token])
            if mayHold(slot, node, under: rules) { return node }
            token += 1
        }
        return nil
    }

    /// Whether `node` may hold the next replica of `slot`.
    func mayHold(_ slot: Int, _ node: Int, under rules: Rules) -> Bool {
        let place = filled[slot]
        if rules.loads {
            guard places[node] < quota.places[node] else { return false }
            guard place > 0 || leaderships[node] < quota.leaderships[node] else { return false }
        }
        var inZone = 0
        let zone = nodes[node].zone
        let base = slot * replicas
        for index in base..<(base + place) {
            let holder = Int(table[index])
            if holder == node { return false }
            if nodes[holder].zone == zone { inZone += 1 }
        }
        // Every zone has one before any has two, and so on.
        return !rules.zones || inZone <= place / zoneCount
    }

    mutating func assign(_ slot: Int, to node: Int) {
        table[slot * replicas + filled[slot]] = Int32(node)
        if filled[slot] == 0 { leaderships[node] += 1 }
        filled[slot] += 1
        places[node] += 1
    }
}
