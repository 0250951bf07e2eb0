import TorcModel
import TorcRequests

/// The state of a node that is cut off: too few members are in its reach for it to serve clients, or it belongs to another ring.
package struct Isolation: Equatable, Sendable {
    /// A node of another ring counts this one as its member.
    package struct Claim: Equatable, Sendable {
        package let text: String
        package let advice: String

        package init(ring: RingID, by peer: RingRecord) {
            text = "\(peer.node) at \(peer.address) expects a member of ring \(ring) here"
            advice = "restart it with an empty -data folder and -join \(peer.address), or FORGET it in that ring and restart it"
        }
    }

    /// The members that it does not hear, sorted.
    package let unheard: [NodeID]
    package let claim: Claim?

    package init(unheard: [NodeID], claim: Claim? = nil) { (self.unheard, self.claim) = (unheard, claim) }

    /// What an operator can do.
    package var advice: String { claim?.advice ?? "start them, or check the network" }

    /// For clients and operators.
    package var reason: String {
        if let claim { return "\(Outcome.cutOff): it has founded a ring of its own, but \(claim.text)" }
        let names = unheard.prefix(8).map(\.text).joined(separator: ", ") + (unheard.count > 8 ? " and others" : "")
        return "\(Outcome.cutOff): no majority of the ring is in its reach (not heard from \(names))"
    }

    /// Whether the members in reach are a majority of a slot.
    package func leavesMajority(of configuration: Configuration) -> Bool {
        claim == nil && configuration.members.count { !unheard.contains($0.node) } >= configuration.majority
    }
}
