import TorcAdmin
import TorcBase
import TorcInterface
import TorcMembership
import TorcModel

/// This node's copy of the settings that all nodes share (`RingSettings`), and how they spread.
///
/// Invariants:
/// - A node keeps the settings with the highest number that it has seen, also across a restart. Each link evens out both ends.
/// - A node knows where the ring keeps database 0 (`DatabaseLayout`) before it serves clients. The founder of a `single` ring makes its
///   first settings, members send them before anything that lets a node join, and the data folder stores the layout with the ring's id.
package final class ReplicatedSettings {
    /// Nil until the ring has any; each node then goes by its flags.
    package private(set) var current: RingSettings?
    /// From the flag or the data folder.
    private var defaultReplicas: Int

    private unowned let local: any LocalNode
    private let redirectsClients: Bool
    private let onChange: (_ isAdopted: Bool) -> Void

    package init(_ local: any LocalNode, replicas: Int, redirectsClients: Bool, onChange: @escaping (_ isAdopted: Bool) -> Void) {
        (self.local, defaultReplicas, self.redirectsClients, self.onChange) = (local, replicas, redirectsClients, onChange)
    }

    /// How many nodes are to keep each key.
    package var replicas: Int { current?.replicas ?? defaultReplicas }
    package var placementRules: PlacementRules { PlacementRules(current) ?? PlacementRules(replicas: replicas) }
    package var report: AdministrationAnswer { .told(.settings(current ?? RingSettings(number: 0, replicas: replicas))) }

    /// Starts over with what the disk or the flags say. Only before the node enters a ring.
    package func reset(to settings: RingSettings?, replicas: Int? = nil) {
        invariant(!local.isInRing, "a node in a ring keeps its settings")
        (current, defaultReplicas) = (settings, replicas ?? defaultReplicas)
        onChange(false)
    }

    /// Why this node cannot serve a ring of that layout, or nil if it can.
    package func obstacle(to layout: DatabaseLayout) -> String? {
        guard layout == .single, redirectsClients else { return nil }
        return "this ring has database 0 in one slot, so it cannot act as a Redis Cluster: start the node without -redis-cluster"
    }

    package func onMessage(_ heard: RingSettings, from node: NodeID) {
        if heard.number < current?.number ?? 0 { send(to: node) } else { adopt(heard) }
    }

    package func send(to node: NodeID) {
        if let current { local.send(.settings(current), to: node) }
    }

    /// Their author and the history's leader tell all peers; new links correct the rest.
    func broadcast() {
        for node in local.linkedPeers { send(to: node) }
    }

    /// - Returns: true if they are new.
    @discardableResult
    package func adopt(_ new: RingSettings) -> Bool {
        guard new.number > current?.number ?? 0 else { return false }
        if let obstacle = obstacle(to: new.layout) {
            local.end(failing: obstacle)
            return false
        }
        let (old, oldLayout): (Int, DatabaseLayout) = (replicas, current?.layout ?? .sharded)
        current = new
        // Each peer must know of `sharding=auto` before this node tells it of a merge.
        if new.layout != oldLayout, local.isInRing { broadcast() }
        onChange(true)
        if old != new.replicas { local.note(.info("each key is to have \(new.replicas) copies in this ring, not \(old)")) }
        return true
    }
}
