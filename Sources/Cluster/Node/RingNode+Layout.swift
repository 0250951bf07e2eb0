import TorcModel
import TorcStore

/// Where the ring keeps database 0 (`DatabaseLayout`).
///
/// Invariant: a node knows the layout before it is in the ring, and clients are served only from then on.
/// - The founder of a `single` ring makes its first settings, so that ring is never without any.
/// - Members send those settings on a new link before anything that lets the other side join.
/// - The data folder records the layout in the same write as the ring's id (`NodeSettings.storedLayout`).
extension RingNode {
    package var layout: DatabaseLayout { sharedSettings?.layout ?? .sharded }

    /// Called by the founder, before the data folder names the ring.
    func chooseFirstSettings() {
        var clusterCommands: ClusterCommands = settings.clusterCommands
        if clusterCommands != .auto, let older = founding?.cofounders(now: now)?.first(where: { $0.level < .six }) {
            host.note(
                .warning(
                    "-cluster-commands does not apply, since \(older.record.node) is of an earlier release: upgrade it, then run "
                        + "torc RING cluster-commands=\(clusterCommands.rawValue)"))
            clusterCommands = .auto
        }
        sharedSettings = .founding(replicas: settings.replicas, settings.layout, clusterCommands)
    }

    /// Called on a restart. A crash may have come after the data folder named the ring and before the store had its settings. The
    /// founding ones stand in until a peer sends later ones.
    func restoreSettings(from memory: RingMemory?) throws(StoreError) {
        let founding: RingSettings = .foundingSingle(replicas: memory?.replicas ?? settings.replicas)
        sharedSettings = memory?.settings ?? (settings.storedLayout == .single ? founding : nil)
        if let obstacle = obstacle(to: layout) { throw StoreError(obstacle) }
    }

    /// Why this node cannot serve a ring of that layout, or nil if it can.
    func obstacle(to layout: DatabaseLayout) -> String? {
        guard layout == .single, settings.redirectsClients else { return nil }
        return "this ring has database 0 in one slot, so it cannot act as a Redis Cluster: start the node without -redis-cluster"
    }

    /// Called when a link opens. Ring records may be sent on a link that is still held, and a node joins on the first that it gets.
    func introduceLayout(to node: NodeID) {
        if layout == .single || replicator.parameters.clusterCommands != .auto { tellSettings(to: node) }
    }

    func noteIgnoredLayoutFlag() {
        guard layout != settings.layout else { return }
        host.note(.info("this ring was founded with -db0 \(layout.rawValue), so -db0 \(settings.layout.rawValue) does not apply"))
    }
}
