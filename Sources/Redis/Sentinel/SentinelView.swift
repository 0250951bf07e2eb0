import TorcModel

/// What a node tells Sentinel clients of its ring at one moment.
package struct SentinelView: Equatable, Sendable {
    /// A node, at one of its ports.
    package struct Instance: Equatable, Sendable {
        package let id: String
        package let address: NodeAddress
        package let isDown: Bool

        package init(id: String, address: NodeAddress, isDown: Bool) {
            self.id = id
            self.address = address
            self.isDown = isDown
        }
    }

    /// The leader of a name's slot.
    package struct Master: Equatable, Sendable {
        package let name: String
        package let leader: Instance
        /// The member that will take over from a leader that is down.
        package var successor: Instance?
        /// The read-only ports of the slot's other members.
        package var replicas: [Instance] = []
        package let epoch: Epoch
        /// How many of the slot's members decide a failover, and how many this node reaches.
        package let quorum: Int
        package let reachable: Int

        /// The node that clients are sent to. Any node takes commands, so they need not wait for the end of a failover.
        var instance: Instance { successor ?? leader }

        package init(name: String, _ leader: Instance, epoch: Epoch, quorum: Int, reachable: Int) {
            self.name = name
            self.leader = leader
            self.epoch = epoch
            self.quorum = quorum
            self.reachable = reachable
        }
    }

    package let id: String
    package let port: UInt16
    package let names: [SentinelName]
    package let downAfterMilliseconds: UInt64
    /// Those of the names that have one at the moment.
    package var masters: [Master] = []
    /// The Sentinel ports of the other nodes.
    package var others: [Instance] = []
    /// Why this node names no master; nil if it does.
    package var outage: String?

    package init(id: String, port: UInt16, names: [SentinelName], downAfterMilliseconds: UInt64) {
        self.id = id
        self.port = port
        self.names = names
        self.downAfterMilliseconds = downAfterMilliseconds
    }

    func master(named name: ArraySlice<UInt8>) -> Master? { masters.first { $0.name.utf8.elementsEqual(name) } }

    func configured(_ name: ArraySlice<UInt8>) throws(RedisFault) -> SentinelName {
        guard let found = names.first(where: { $0.name.utf8.elementsEqual(name) }) else {
            throw RedisFault("ERR No such master with that name")
        }
        return found
    }

    func requireMaster(named name: ArraySlice<UInt8>) throws(RedisFault) -> Master {
        _ = try configured(name)
        guard let master = master(named: name) else {
            throw RedisFault("NOQUORUM this node names no master: \(outage ?? "it has not heard of one yet"); ask another")
        }
        return master
    }
}
