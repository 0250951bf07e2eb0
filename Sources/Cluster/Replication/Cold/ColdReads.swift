import TorcModel
import TorcStore

/// What a replicator knows of its cold entries (`Replicator+Attempts`, `Replicator+Parking`).
struct ColdReads {
    /// Nil if the store keeps everything in memory.
    let store: (any ColdStore)?
    let parked: ParkedRequests = ParkedRequests()
    /// The store's `isBeyondMemory` as of the last tick. Until it is set, requests pay one branch for all this.
    var isOn: Bool = false
    /// True during an attempt: a cold key is then noted in `misses` and reads as missing.
    var isAttempting: Bool = false
    /// Of the latest attempt. If there are any, its result is wrong.
    var misses: [[UInt8]] = []
    /// How far a slot is committed, where that is not applied yet (`applicable`).
    var deferredCommits: [Slot: Version] = [:]
    /// Requests that were refused because they had been parked for too long.
    var refusedCount: UInt64 = 0

    init(_ store: any Store) { self.store = store as? any ColdStore }
}
