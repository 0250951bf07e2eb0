import TorcModel

/// The state of a node that is cut off: too few members are in its reach for it to serve clients.
package struct Isolation: Equatable, Sendable {
    /// The members that it does not hear, sorted.
    package let unheard: [NodeID]

    package init(unheard: [NodeID]) { self.unheard = unheard }

    /// For clients and operators.
    package var reason: String {
        let names = unheard.prefix(8).map(\.text).joined(separator: ", ") + (unheard.count > 8 ? " and others" : "")
        return "\(Outcome.cutOff): no majority of the ring is in its reach (not heard from \(names))"
    }

    /// Whether the members in reach are a majority of a slot.
    package func leavesMajority(of configuration: Configuration) -> Bool {
        configuration.members.count { !unheard.contains($0.node) } >= configuration.majority
    }
}
