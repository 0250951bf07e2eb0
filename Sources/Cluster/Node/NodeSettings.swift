import TorcAdmin
import TorcMembership
import TorcModel
import TorcReplication
import TorcServing

/// Who a node is when it starts, and what was set of it.
package struct NodeSettings: Sendable {
    package var member: Member
    /// As others reach it.
    package var address: NodeAddress
    /// False if the operator has given no id, so that a node which lost its data folder has a new one.
    package var hasChosenID: Bool = true
    package var zone = ""
    package var weight: UInt16 = 1
    /// How many copies the ring keeps of each slot.
    package var replicas = 3
    /// The layout of a ring that this node founds.
    package var layout: DatabaseLayout = .auto
    /// The setting `cluster-commands` of a ring that this node founds.
    package var clusterCommands: ClusterCommands = .auto
    /// The layout that the data folder records for its ring.
    package var storedLayout: DatabaseLayout = .sharded
    /// True if the node answers clients as a Redis Cluster, which needs a sharded database 0.
    package var redirectsClients: Bool = false
    /// From the flags and the configuration file. Each applies only if the ring has no value for it.
    package var parameters: Parameters = Parameters()
    /// After how long a dead node's slots go to others.
    package var evictAfter = Duration.seconds(60)
    /// How long a departure may take before it is given up.
    package var leaveTimeout = Duration.seconds(600)
    /// Where its data is, in words for the operator.
    package var place = "memory"
    /// The slots that the ring has: fewer than all (nil) only where a test wants a small ring.
    package var slots: [Slot]?
    /// False only in the simulator: the node then neither relays nor notices that it is cut off.
    package var watchesReach: Bool = true
    /// False only in the simulator: the node then finds no node degraded.
    package var watchesHealth: Bool = true
    package var replication = ReplicatorSettings()
    package var serving: ServingSettings = ServingSettings()
    package var membership = MembershipSettings()

    package init(member: Member, address: NodeAddress) {
        self.member = member
        self.address = address
    }

    package private(set) var isGateway: Bool = false

    /// The node's id must be one that no process has had before.
    package mutating func becomeGateway() { (weight, isGateway) = (0, true) }

    package var isReader: Bool { replication.readerLagMax != nil }

    /// - Parameter lagMax: how old what it shows may be.
    package mutating func becomeReader(lagMax: Duration) {
        weight = 0
        replication.readerLagMax = lagMax
    }
}
