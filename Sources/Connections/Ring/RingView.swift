import TorcBase
import TorcControl
import TorcModel
import TorcRedis
import TorcReplication
import TorcServing
import TorcWire

/// What a node can say of its ring at once, from what it knows itself.
package protocol RingView: AnyObject {
    var member: Member { get }
    /// Every node that is not out of the ring, this one included.
    var nodes: [RingRecord] { get }
    func record(of node: NodeID) -> RingRecord?
    func isAlive(_ node: NodeID) -> Bool
    /// Who holds a slot, the primary first; nil: not known yet.
    func configuration(of slot: Slot) -> Configuration?
    /// How far this node may be behind in it, where it is a reader.
    func lag(of slot: Slot) -> Duration?
    /// Whether this node has a complete copy of it, from which it answers.
    func isComplete(_ slot: Slot) -> Bool
    var replicas: Int { get }
    /// Whether it holds all that it should.
    var isReady: Bool { get }
    /// Why it does not serve its keys; nil: it does.
    var unreadiness: String? { get }
    /// Why it can serve no client, whatever data it has; nil: it can.
    var outage: String? { get }
    /// As bound; nil if the node has none.
    var readOnlyPort: UInt16? { get }
    /// The role of the data port, or of the read-only port.
    func role(asReplica: Bool) -> ReplicationRole
    /// What has not happened yet in the slot, as this node knows it, and why.
    func waiting(in slot: Slot) -> NodeStatus.Waiting?
    /// Calls `take` with what the members of a key's slot have of it, those that say so in time.
    func requestCopies(of key: [UInt8], in database: Database, _ take: @escaping ([NodeID: KeyCopy]) -> Void)
    /// The linked nodes that run the commands of this node's clients for their own.
    var commandPeers: [NodeID] { get }
    /// Calls `take` once, possibly at once, with the rows of those that answer in time.
    func askPeers(_ question: CommandQuestion, _ take: @escaping ([NodeID: [ReplyRow]]) -> Void)
    /// A request of the node itself, at `quorum`. Calls `take` once, possibly at once.
    func ask(_ operation: Operation, of name: [UInt8], in slot: Slot, _ take: @escaping (Outcome) -> Void)
    /// Why a node says nothing, in words.
    func silenceReason(of node: NodeID) -> String
    /// What the slots of this node add up to, and how many of them it should hold.
    var counts: SlotCensus.Counts { get }
    var slotsTargeted: Int { get }
    /// The keys of the slots that this node leads.
    var keysLed: KeyCounts { get }
    /// Slots that changed and have not come to rest since.
    var slotsUnsettled: Int { get }
    /// Keys that this node has removed because their time was over.
    var expiredKeys: UInt64 { get }
    var linkedNodes: [NodeID] { get }
    /// The gateways that this node has a link to.
    var gateways: [NodeID] { get }
    /// The ring's time of day in this turn.
    var time: Timestamp { get }
    /// Adds the metrics of the ring and of storage.
    func measure(_ text: inout MetricsText)
    /// Settings under the names that CONFIG shows.
    var parameters: [(name: String, value: String)] { get }
    var ringParameters: Parameters { get }
    var databaseFigures: [DatabaseFigures] { get }
    /// Why the database takes no more data, as far as this node has heard.
    func memoryRefusal(in database: Database) -> String?
    /// Changes what all nodes go by, and calls `take` with what that came to.
    func change(_ wish: SettingsChange, _ take: @escaping (AdministrationAnswer) -> Void)
}
