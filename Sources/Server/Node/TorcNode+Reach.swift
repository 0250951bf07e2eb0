import TorcBase
import TorcCluster
import TorcConnections

/// What clients and Prometheus are told of broken links, and of a node that is cut off.
extension TorcNode {
    var outage: String? { ringNode.isInRing ? ringNode.outage : "this node is in no ring yet" }

    /// Every tick, and when a link opens.
    func followIsolation() {
        redis.onIsolation(ringNode.isolation?.reason, isAvoided: sentinel != nil && ringNode.isAvoided(ownID), now: now)
        guard ringNode.isolation == nil else {
            return connectionsBeforeIsolation = connectionsBeforeIsolation ?? Array(clients.connections)
        }
        // Their clients may have been cut off too, and a write that one has given up can arrive before the end of its connection.
        for connection in connectionsBeforeIsolation.take() ?? []
        where connection.isListening && connection.localAddress?.port != readOnlyPort {
            connection.end()
        }
    }

    func measureReach(_ text: inout MetricsText) {
        text.add("torc_gateways", .gauge, "Gateways that this node has a link to.", ringNode.linkedGateways.count)
        text.add(
            "torc_cut_off", .gauge, "1 if the node reaches no majority.", ringNode.isolation == nil ? 0 : 1)
        text.add(
            "torc_link_broken", .gauge, "1 for each living node that this one has no direct link to.", by: "peer",
            ringNode.brokenLinks.map { (label: $0.peer.text, value: 1) })
    }
}
