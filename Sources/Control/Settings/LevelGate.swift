import TorcBase
import TorcModel

/// The one gate for rolling upgrades: whatever an earlier release could not store or honour names its `FeatureLevel`, and asks here.
///
/// Invariant: nothing passes while a member may run a release below its level. Once the ring's settings record a level, the handshake
/// keeps lower ones out, so from then on it does not matter who is away. Every member has `FeatureLevel.oldestPeer`.
package final class LevelGate {
    /// The highest level that the ring's settings should record.
    private var usedLevel: FeatureLevel = .one
    private var nextRecording: Instant = .zero
    /// As of each node's latest link, open or not.
    private var lastLevels: NodeTable<FeatureLevel> = NodeTable()

    private unowned let local: any LocalNode
    private let settings: ReplicatedSettings

    package init(_ local: any LocalNode, settings: ReplicatedSettings) { (self.local, self.settings) = (local, settings) }

    package var knownPeers: [NodeID] { lastLevels.sortedNodes }

    /// This release uses `oldestPeer` without asking. A node of 0.2.0 still asks, and unless the level is recorded, an absent member
    /// makes it refuse commands and take backups without a cut.
    package func onLinkOpened(with node: NodeID, _ features: PeerFeatures) {
        let level: FeatureLevel = FeatureLevel(of: features)
        if level == .oldestPeer { usedLevel = max(usedLevel, level) }
        if !features.contains(.isGateway) { lastLevels[node] = level }
    }

    /// The members that are below `level`, or of which this process cannot tell. Evicted nodes are not members.
    /// - Parameter orAway: whether to list every member without a link, too.
    package func nodes(below level: FeatureLevel, orAway: Bool = false) -> [NodeID] {
        let isRecorded: Bool = settings.level >= level
        let (local, me): (any LocalNode, NodeID) = (local, local.me)
        func isBelow(_ node: NodeID) -> Bool {
            guard node != me else { return false }
            if local.isLinked(node) { return FeatureLevel(of: local.features(of: node)) < level }
            return orAway || !isRecorded && (lastLevels[node] ?? .oldestPeer) < level
        }
        var found: [NodeID] = []
        for record in local.ring.records where record.status != .down && record.status != .gone && isBelow(record.node) {
            found.append(record.node)
        }
        for node in local.linkedNodes where isBelow(node) && !found.contains(node) { found.append(node) }
        return found
    }

    /// Why something that needs `level` is refused; nil if it may go ahead.
    package func obstacle(to level: FeatureLevel, orAway: Bool = false) -> String? {
        let nodes: [NodeID] = nodes(below: level, orAway: orAway)
        guard !nodes.isEmpty else { return nil }
        let (verb, object): (String, String) = nodes.count == 1 ? ("is", "it") : ("are", "them")
        let names: String = nodes.map(\.text).joined(separator: ", ")
        return "\(names) \(verb) away, or of an earlier release: upgrade or forget \(object) first"
    }

    /// As `obstacle(to:)`, for a request that goes ahead if there is none. The ring's settings then record the level.
    package func obstacle(toUsing level: FeatureLevel) -> String? {
        if let obstacle = obstacle(to: level) { return obstacle }
        usedLevel = max(usedLevel, level)
        return nil
    }

    /// A level that is in use and not recorded yet; at most once a second.
    func nextLevelToRecord() -> FeatureLevel? {
        guard let recorded = settings.current?.level, recorded < usedLevel, local.now >= nextRecording,
            obstacle(to: usedLevel) == nil
        else { return nil }
        nextRecording = local.now + .seconds(1)
        return usedLevel
    }
}
