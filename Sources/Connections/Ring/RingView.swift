import TorcAdmin
import TorcBase
import TorcInterface
import TorcModel
import TorcRedis
import TorcRequests
import TorcWire

/// The ring as this node knows it.
package protocol RingView: AnyObject {
    var member: Member { get }
    /// Every node that is not out of the ring, this one included.
    var nodes: [RingRecord] { get }
    func record(of node: NodeID) -> RingRecord?
    func isAlive(_ node: NodeID) -> Bool
    /// The slot's members, leader first, or nil if they are not known yet.
    func configuration(of slot: Slot) -> Configuration?
    /// How far this node may lag in the slot, if it is a read replica.
    func lag(of slot: Slot) -> Duration?
    /// Whether this node has a complete copy of it, from which it answers.
    func isComplete(_ slot: Slot) -> Bool
    var replicas: Int { get }
    /// True if the node holds all its target slots.
    var isReady: Bool { get }
    /// Why the node does not serve its keys, or nil if it does.
    var unreadiness: String? { get }
    /// Why the node can serve no client regardless of its data, or nil if it can.
    var outage: String? { get }
    /// As bound; nil if the node has none.
    var readOnlyPort: UInt16? { get }
    /// The role of the data port, or of the read-only port.
    func role(asReplica: Bool) -> ReplicationRole
    /// The slot's pending step and what it waits for, as this node sees it.
    func waiting(in slot: Slot) -> NodeStatus.Waiting?
    /// Calls `take` with the key's state at each member that answers in time.
    func requestCopies(of key: [UInt8], in database: Database, _ take: @escaping ([NodeID: KeyCopy]) -> Void)
    /// The linked nodes that run the commands of this node's clients for their own.
    var commandPeers: [NodeID] { get }
    /// Calls `take` once, possibly at once, with the rows of those that answer in time.
    func askPeers(_ question: CommandQuestion, _ take: @escaping ([NodeID: [ReplyRow]]) -> Void)
    /// A request of the node itself, at `quorum`. Calls `take` once, possibly at once.
    func ask(_ operation: Operation, of name: [UInt8], in slot: Slot, _ take: @escaping (Outcome) -> Void)
    /// Explains why a node does not answer.
    func silenceReason(of node: NodeID) -> String
    /// The totals over this node's slots, and the number of slots that it should hold.
    var counts: SlotCounts { get }
    var slotsTargeted: Int { get }
    /// The keys of the slots that this node leads.
    var keysLed: KeyCounts { get }
    /// Calls `read` once those counts include every write that has been answered so far, or with false once a request would time out.
    func afterCommits(_ read: @escaping (Bool) -> Void)
    /// Slots that changed and have not come to rest since.
    var slotsUnsettled: Int { get }
    /// The number of expired keys that this node has removed.
    var expiredKeys: UInt64 { get }
    /// See `Replicator.appliedWriteCount`.
    var appliedWriteCount: UInt64 { get }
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
    /// The one-slot databases that this node leads.
    var databasesLed: [(database: Database, counts: KeyCounts)] { get }
    /// In milliseconds.
    func averageTTL(of database: Database) -> UInt64
    var slotOfEachShard: [Slot] { get }
    func shard(of slot: Slot) -> ShardID
    var crossSlotCounts: CrossSlotCounts { get }
    var scriptTimeLimit: Duration { get }
    var runningScripts: [(procedure: Procedure, time: Duration)] { get }
    /// Ends the scripts that hold a slot at this node, and returns their number.
    func killLongScripts() -> Int
    /// Why the database takes no more data, as far as this node has heard.
    func memoryRefusal(in database: Database) -> String?
    /// Records a FLUSHDB, FLUSHALL or SWAPDB in the log and in the ring's history.
    func noteFlush(_ command: String, at time: Timestamp, user: String, address: String)
    /// Nil until this node knows the ring's shards.
    func readFeed(_ request: FeedRequest) -> FeedReply?
    /// Changes the ring's settings, and calls `take` with the result.
    func change(_ wish: SettingsChange, _ take: @escaping (AdministrationAnswer) -> Void)
}
