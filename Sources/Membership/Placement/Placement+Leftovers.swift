/// Places the replicas that the first pass could not: each node with spare quota, or its zone, already holds the slot.
///
/// A swap is tried first, since it breaks no rule: a node with spare quota replaces a holder of another slot, which moves to
/// this one. Failing that, the zone rule is relaxed, then the load rule, and the slot counts as relaxed.
extension Placement {
    /// After this many failures, the zones or weights themselves do not fit, and the slow search would fail for thousands of
    /// slots.
    private static let failedSwapsMax = 2

    mutating func placeLeftovers() {
        var failedSwaps = 0
        for slot in 0..<slots {
            var relaxedZone = false
            var relaxedLoad = false
            while filled[slot] < replicas {
                if failedSwaps < Placement.failedSwapsMax {
                    if swapHolder(for: slot) { continue }
                    failedSwaps += 1
                }
                if let node = walk(from: slot, under: Rules(zones: false)) {
                    relaxedZone = true
                    assign(slot, to: node)
                } else if let node = walk(from: slot, under: Rules(loads: false)) {
                    relaxedLoad = true
                    assign(slot, to: node)
                } else if let node = walk(from: slot, under: Rules(zones: false, loads: false)) {
                    relaxedZone = true
                    relaxedLoad = true
                    assign(slot, to: node)
                } else {
                    break
                }
            }
            if relaxedZone { relaxed.zoneSlots += 1 }
            if relaxedLoad { relaxed.loadSlots += 1 }
        }
    }

    /// Fills the next follower position of `slot` by one swap, or returns false. It tries the following slots first, since
    /// nearby slots share nodes.
    private mutating func swapHolder(for slot: Int) -> Bool {
        let belowQuota = nodes.indices.filter { places[$0] < quota.places[$0] }
        guard filled[slot] > 0, !belowQuota.isEmpty else { return false }
        for step in 1..<slots {
            let other = (slot + step) % slots
            let first = max(pinned.isEmpty ? 1 : pinned[other] ?? 1, 1)
            for place in first..<max(filled[other], first) {
                let holder = Int(table[other * replicas + place])
                guard mayHold(slot, holder, under: Rules(loads: false)),
                    let taker = belowQuota.first(where: { canReplace(holder, by: $0, in: other) })
                else { continue }
                table[other * replicas + place] = Int32(taker)
                places[taker] += 1
                places[holder] -= 1
                assign(slot, to: holder)
                return true
            }
        }
        return false
    }

    /// Whether `taker` in place of `holder` leaves the zones of `slot` as well spread as they are.
    private func canReplace(_ holder: Int, by taker: Int, in slot: Int) -> Bool {
        var inTakersZone = 0
        var inHoldersZone = 0
        let base = slot * replicas
        for index in base..<(base + filled[slot]) {
            let node = Int(table[index])
            if node == taker { return false }
            if nodes[node].zone == nodes[taker].zone { inTakersZone += 1 }
            if nodes[node].zone == nodes[holder].zone { inHoldersZone += 1 }
        }
        return nodes[taker].zone == nodes[holder].zone || inTakersZone < inHoldersZone
    }
}
