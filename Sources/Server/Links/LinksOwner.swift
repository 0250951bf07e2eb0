import TorcBase
import TorcCluster
import TorcConnections
import TorcModel
import TorcUV
import TorcWire

/// What the node decides for its links, and what it hears from them.
protocol LinksOwner: AnyObject {
    var now: Instant { get }
    var log: Logger { get }
    var ownID: NodeID { get }
    func hello(to node: NodeID?) -> Hello
    func judge(_ hello: Hello) -> Welcome
    func admitsPlainLink(with record: RingRecord) -> Bool
    /// The node at `address` wants a secret, and this one has dialled without.
    /// - Returns: true if the owner takes care of that.
    func secretDemanded(at address: SocketAddress) -> Bool
    /// The node at a member's address lacks this one's secret.
    func secretMissing(of node: NodeID, at address: SocketAddress)
    /// Nil: go on. Else why not.
    func objection(to ring: RingID, of record: RingRecord) -> String?
    func linkOpened(with record: RingRecord, isGateway: Bool)
    func linkClosed(with node: NodeID)
    /// Nobody accepts connections where the node should be.
    func connectionRefused(by node: NodeID)
    func received(_ message: PeerMessage, from node: NodeID)
    /// A time-sensitive message has been delayed (`LinkDelay`).
    func receivedLate(_ message: PeerMessage, from node: NodeID)
    /// Part of a frame of this size has arrived.
    func receivedPart(ofFrame bytes: Int, from node: NodeID)
    /// So many bytes of large messages are on their way out on one link.
    func isSending(bytes: Int)
    /// The other side will not have this node, in its words.
    /// - Parameter incarnation: with which this node introduced itself.
    func refused(by whom: String, because reason: String, isFinal: Bool, introducedAs incarnation: UInt64)
    /// An address that was given to join by was tried, and nobody there has let this node in.
    func seedAnswered(_ respondents: [Respondent], at address: NodeAddress, askedAt: Instant)
}
