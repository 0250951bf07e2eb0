import TorcModel
import TorcWire

/// Sends messages to other nodes. Messages to one node arrive in order until the connection breaks, which the driver reports with
/// `Replicator.onSessionClosed`.
package protocol Outbox: AnyObject {
    func send(_ message: PeerMessage, to node: NodeID)

    /// Bytes for `node` that the network has not taken yet.
    func unsentBytes(to node: NodeID) -> Int
}
