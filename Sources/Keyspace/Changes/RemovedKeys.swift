import CTorcXXHash
import TorcBase
import TorcModel

/// The last versions of recently removed keys, by which WATCH notices that a missing key was created and deleted again. Every
/// member keeps them, so they survive a failover.
///
/// Invariant: `latestVersion` is never too early. One that is too late aborts a WATCH without cause, which must stay rare, since some
/// libraries take an abort to mean that the job exists. So a leader keeps the keys that are watched there apart.
struct RemovedKeys {
    private static let places = 1 << 16
    private static let watchedMax: Int = 250_000

    /// Indexed by hash. A key displaces the one that was there.
    private var items: [(hash: UInt64, version: Version, slot: Slot)] = []
    /// By slot: the latest version that has been displaced, and the latest whose write this node has not seen.
    private var lost: [(displaced: Version, unseen: Version)] = Array(repeating: (.zero, .zero), count: Slot.count)
    /// The keys that were watched while they were missing, in two generations. No removal displaces them.
    private var watched: (newer: [UInt64: Version], older: [UInt64: Version]) = ([:], [:])

    private static func hash(_ name: [UInt8], in slot: Slot) -> UInt64 {
        XXH3_64bits_withSeed(name, name.count, UInt64(slot.index))
    }

    mutating func note(_ name: [UInt8], of version: Version, in slot: Slot) {
        if items.isEmpty { items = Array(repeating: (0, .zero, slot), count: Self.places) }
        let hash = Self.hash(name, in: slot)
        let place: Int = Int(hash % UInt64(Self.places))
        let old: (hash: UInt64, version: Version, slot: Slot) = items[place]
        // A leader has noted a short-lived key before its entry removes the expired one that it replaced.
        let version: Version = old.hash == hash ? max(old.version, version) : version
        items[place] = (hash, version, slot)
        if old.hash != hash { lost[old.slot.index].displaced = max(lost[old.slot.index].displaced, old.version) }
        guard !watched.newer.isEmpty else { return }
        if watched.newer[hash] != nil {
            watched.newer[hash] = version
        } else if watched.older[hash] != nil {
            watched.older[hash] = version
        }
    }

    mutating func watch(_ name: [UInt8], in slot: Slot) {
        let hash: UInt64 = Self.hash(name, in: slot)
        guard watched.newer[hash] == nil else { return }
        let removed: Version = latestVersion(of: name, in: slot)
        if watched.newer.count >= Self.watchedMax { watched = ([:], watched.newer) }
        watched.newer[hash] = removed
    }

    mutating func noteUnseenWrites(through version: Version, in slot: Slot) { lost[slot.index].unseen = version }

    /// The latest version that a key which is now missing may have had.
    func latestVersion(of name: [UInt8], in slot: Slot) -> Version {
        let hash: UInt64 = Self.hash(name, in: slot)
        let place: Int = Int(hash % UInt64(Self.places))
        let known: Version? =
            !items.isEmpty && items[place].hash == hash ? items[place].version : watched.newer[hash] ?? watched.older[hash]
        return max(known ?? lost[slot.index].displaced, lost[slot.index].unseen)
    }
}
