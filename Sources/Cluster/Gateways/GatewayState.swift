import TorcBase

/// What a node keeps only if it is a gateway.
struct GatewayState {
    /// True once it knows the ring well enough to serve clients.
    var hasEntered: Bool = false
    /// When it last heard a node of the ring; nil if it never has.
    var lastContact: Instant?
    /// The highest generation that any of its tunnels has had.
    var lastGeneration: UInt64 = 0
}
