import TorcBase
import TorcCluster

/// What clients and Prometheus are told of broken links, and of a node that is cut off.
extension TorcNode {
    var outage: String? { ringNode.isInRing ? ringNode.outage : "this node is in no ring yet" }

    /// Every tick, and when a link opens.
    func followIsolation() {
        redis.onIsolation(ringNode.isolation?.reason, isAvoided: sentinel != nil && ringNode.isAvoided(ownID), now: now)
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
