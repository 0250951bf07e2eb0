import TorcBase
import TorcModel
import TorcWire

/// The requests of one turn for one node, which may be this one. Unanswered requests retain it, so they can be resent without
/// having been copied.
final class SentRequests {
    var run: RequestRun
    let node: NodeID
    /// Shared by all the requests, since they arrived in one turn.
    let deadline: Instant

    init(_ run: RequestRun, to node: NodeID, deadline: Instant) {
        self.run = run
        self.node = node
        self.deadline = deadline
    }
}
