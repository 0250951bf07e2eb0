import TorcBase
import TorcModel

/// The one gate for rolling upgrades: whatever an earlier release could not store or honour names its `FeatureLevel`, and asks here.
///
/// Invariant: nothing passes while a member may run a release below its level. Once the ring's settings record a level, the handshake
/// keeps lower ones out, so from then on it does not matter who is away.
extension RingNode {
    /// The members that are below `level`, or of which this process cannot tell. Evicted nodes are not members.
    /// - Parameter orAway: whether to list every member without a link, too.
    func nodes(below level: FeatureLevel, orAway: Bool = false) -> [NodeID] {
        let isRecorded: Bool = sharedSettings?.level ?? .one >= level
        func isBelow(_ node: NodeID) -> Bool {
            guard node != me else { return false }
            if links.contains(node) { return FeatureLevel(of: features(of: node)) < level }
            return orAway || !isRecorded && lastLevel(of: node) < level
        }
        // Newer commands ask each time they run, so nothing is allocated unless a node is found.
        var found: [NodeID] = []
        for record in ring.records where record.status != .down && record.status != .gone && isBelow(record.node) {
            found.append(record.node)
        }
        for node in linkedNodes where isBelow(node) && !found.contains(node) { found.append(node) }
        return found
    }

    /// Why what needs `level` is refused, in words for an operator; nil if it may go ahead.
    func obstacle(to level: FeatureLevel, orAway: Bool = false) -> String? {
        let nodes: [NodeID] = nodes(below: level, orAway: orAway)
        guard !nodes.isEmpty else { return nil }
        let (verb, object): (String, String) = nodes.count == 1 ? ("is", "it") : ("are", "them")
        let names: String = nodes.map(\.text).joined(separator: ", ")
        return "\(names) \(verb) away, or of an earlier release: upgrade or forget \(object) first"
    }

    /// As `obstacle(to:)`, for a request that goes ahead if there is none. The ring's settings then record the level.
    func obstacle(toUsing level: FeatureLevel) -> String? {
        if let obstacle = obstacle(to: level) { return obstacle }
        usedLevel.level = max(usedLevel.level, level)
        return nil
    }

    /// Every tick. A node of an earlier release that joined later could not copy what has been written.
    func recordUsedLevel() {
        let level: FeatureLevel = usedLevel.level
        guard let recorded = sharedSettings?.level, recorded < level, now >= usedLevel.recordAt, obstacle(to: level) == nil else {
            return
        }
        usedLevel.recordAt = now + .seconds(1)
        write([(.level(level), "the ring uses feature level \(level.rawValue): earlier releases cannot join any more")])
    }

    /// Cheap enough for every request. A ring with settings has level two, which scripts, databases and the history itself need.
    var nodeBelowLevelTwo: NodeID? { sharedSettings?.level == nil ? nodes(below: .two).first : nil }

    /// The founding plan counts too: a node that dies in a ring's first second must not hold up databases and scripts.
    private func lastLevel(of node: NodeID) -> FeatureLevel {
        let isFounder: Bool =
            foundingPlan.map { plan in plan.records.contains { $0.node == node } && !plan.olderNodes.contains(node) } ?? false
        return max(FeatureLevel(of: links.lastFeatures(of: node)), isFounder ? .two : .one)
    }
}
