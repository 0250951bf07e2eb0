import TorcModel

/// Gathers the requests that the current turn forwards to one node.
final class RequestBuffer {
    let node: NodeID
    var requests: SentRequests?
    /// The size of the previous run, which the next one reserves.
    var lastSize: Int = 0

    init(for node: NodeID) { self.node = node }
}
