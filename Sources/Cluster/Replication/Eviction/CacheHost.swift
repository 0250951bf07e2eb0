import TorcModel

/// What `Evictor`, its helpers and `AccessTracker` need of the replicator.
protocol CacheHost: HousekeepingHost {
    var census: SlotCensus { get }
    var accesses: AccessTracker { get }
    var ledSlots: SlotSet { get }
    var connectedPeers: [NodeID] { get }

    /// Whether the node is connected, and of a release that evicts.
    func takesCacheMessages(_ node: NodeID) -> Bool
    func unsentBytes(to node: NodeID) -> Int
    func keyCounts(of replica: Replica) -> (zero: KeyCounts, database: KeyCounts)
    func committedFlush(in slot: Slot) -> FlushMarker?
    func keysLed() -> KeyCounts

    /// As `mayDoHousekeeping`, however many writes are pending: eviction has to keep up with them.
    func mayEvict(in replica: Replica) -> Bool
    /// Tells subscribers and blocked clients.
    func announceEviction(of victims: [Victim], _ version: Version, in replica: Replica)
}
