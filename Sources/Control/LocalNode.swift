import TorcBase
import TorcDefects
import TorcModel
import TorcWire
import TorcMembership

/// What every part of a node may know and do: read the time and the ring, talk to peers, and log.
package protocol LocalNode: AnyObject {
    var me: NodeID { get }
    /// The time of the current turn.
    var now: Instant { get }
    /// The wall time that the ring agrees on.
    var ringTime: Timestamp { get }
    var ring: Ring { get }
    /// True once this node has entered a ring, as a member or as a gateway.
    var isInRing: Bool { get }
    /// The nodes of the ring with an open link, sorted.
    var linkedNodes: [NodeID] { get }
    /// The gateways with an open link, sorted. At a gateway, those at the end of a tunnel.
    var linkedGateways: [NodeID] { get }

    func isLinked(_ node: NodeID) -> Bool
    /// How long a linked peer has been silent; nil if there is no link.
    func silence(of node: NodeID) -> Duration?
    /// Nil if the node is unknown.
    func liveness(of node: NodeID) -> Liveness?
    func has(_ defect: Defect) -> Bool

    /// Drops the message if there is no link.
    func send(_ message: PeerMessage, to node: NodeID)
    func note(_ notice: Notice)
    /// Runs slow work, possibly on another thread.
    func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ completion: @escaping (Result) -> Void)
    /// Has the node call its parts at the end of each turn until all are idle. Otherwise they cost a turn nothing.
    func requestEndOfTurn()
    /// Logs the reason and exits.
    func end(failing reason: String)
}

extension LocalNode {
    /// All linked processes that may have clients: the nodes, then the gateways.
    package var linkedPeers: [NodeID] { linkedNodes + linkedGateways }

    /// True if the member's disk has left the ring for good, or was replaced.
    package func isLost(_ member: Member) -> Bool {
        guard let record = ring.record(of: member.node) else { return false }
        return record.status == .gone || record.member != member
    }

    /// Why `node` gave no answer, for an operator.
    package func silenceReason(of node: NodeID) -> String {
        isLinked(node) ? "\(node) did not answer in time" : "\(node) is out of reach"
    }
}
