import TorcModel
import TorcWire

/// How replication speaks to other nodes. Messages to one node arrive in order or, when the connection
/// breaks, not at all; the driver tells of that with `Replicator.onSessionClosed`.
package protocol Outbox: AnyObject {
    func send(_ message: PeerMessage, to node: NodeID)

    /// Bytes for `node` that the network has not taken yet.
    func unsentBytes(to node: NodeID) -> Int
}
