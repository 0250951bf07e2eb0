import CTorcXXHash
import TorcBase
import TorcModel

/// The last versions of recently removed keys, by which WATCH notices that a missing key was created and deleted again. Every
/// member keeps them, so they survive a failover.
///
/// Invariant: what it has displaced counts as a change. That must stay rare, since some libraries take an abort to mean that the job exists. So a
/// leader keeps the keys that are watched there apart.
struct RemovedKeys {
    private static let places = 1 << 16
    private static let watchedMax: Int = 250_000

    /// Indexed by hash. A key displaces the one that was there.
    private var items: [(hash: UInt64, version: Version, slot: Slot)] = []
    /// By slot: the latest version that has been displaced.
    private var displaced: [Version] = []
    /// The keys that were watched while they were missing, in two generations. No removal displaces them. The value is zero until
    /// the key is removed.
    private var watched: (newer: [UInt64: Version], older: [UInt64: Version]) = ([:], [:])

    private static func hash(_ name: [UInt8], in slot: Slot) -> UInt64 {
        XXH3_64bits_withSeed(name, name.count, UInt64(slot.index))
    }

    mutating func note(_ name: [UInt8], of version: Version, in slot: Slot) {
        if items.isEmpty {
            (items, displaced) = (
                Array(repeating: (0, .zero, slot), count: Self.places), Array(repeating: .zero, count: Slot.count)
            )
        }
        let hash = Self.hash(name, in: slot)
        let old: (hash: UInt64, version: Version, slot: Slot) = exchange(
            &items[Int(hash % UInt64(Self.places))], with: (hash, version, slot))
        if old.hash != hash { displaced[old.slot.index] = max(displaced[old.slot.index], old.version) }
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
        let removed: Version = watched.older[hash] ?? .zero
        if watched.newer.count >= Self.watchedMax { watched = ([:], watched.newer) }
        watched.newer[hash] = removed
    }

    /// Whether a key that was written after `version` may have been removed without a trace.
    func mayHaveForgotten(_ name: [UInt8], since version: Version, in slot: Slot) -> Bool {
        let hash: UInt64 = Self.hash(name, in: slot)
        return !displaced.isEmpty && displaced[slot.index] > version && watched.newer[hash] == nil && watched.older[hash] == nil
    }

    func version(of name: [UInt8], in slot: Slot) -> Version? {
        let hash = Self.hash(name, in: slot)
        guard !items.isEmpty, case let item = items[Int(hash % UInt64(Self.places))], item.hash == hash else {
            return (watched.newer[hash] ?? watched.older[hash]).flatMap { $0 == .zero ? nil : $0 }
        }
        return item.version
    }
}
