import TorcBase
import TorcModel
import TorcWire

/// Requests that a turn brings for one node, which may be this one. Those that have no answer keep it, so that what is sent again
/// need not have been copied.
package final class SentRequests {
    package var run: RequestRun
    package let node: NodeID
    /// Of all of them: they came in one turn.
    package let deadline: Instant

    package init(_ run: RequestRun, to node: NodeID, deadline: Instant) {
        self.run = run
        self.node = node
        self.deadline = deadline
    }
}
