import TorcModel

/// What `Expirer` and `GarbageCollector` need: both read a slot at its leader, and delete by ordinary writes in its order.
protocol HousekeepingHost: PartHost {
    var wallTime: Timestamp { get }
    var integrity: Integrity { get }
    var flushCollector: FlushCollector { get }

    func mayDoHousekeeping(in replica: Replica) -> Bool
    func tableEntry(_ key: [UInt8], of replica: Replica) -> Entry?
    func verifiedFlush(of replica: Replica) -> FlushMarker?
    func walkNames(in slot: Slot, after: [UInt8]?, countMax: Int, _ body: (EntryView) -> Bool) -> [UInt8]?
    /// Whether a long reply still reads the collection's pages.
    func isInSnapshot(_ id: CollectionID, in slot: Slot) -> Bool

    func enterOwn(_ change: LogEntry.Change, key: [UInt8], _ version: Version, in replica: Replica)
    /// Removes expired fields of the hash that a `FieldTimer` belongs to.
    /// - Returns: how much of `budget` that took. A field in memory takes 1.
    func expireFields(timer: [UInt8], in replica: Replica, budget: Int) -> Int
    /// Tells subscribers and blocked clients.
    func announceExpiry(of key: [UInt8], isCollection: Bool, _ version: Version, in replica: Replica)
}
