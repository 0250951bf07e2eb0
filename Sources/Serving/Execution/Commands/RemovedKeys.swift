import CTorcXXHash
import TorcModel

/// The last versions of recently removed keys, by which WATCH notices that a missing key was created and deleted again. Every
/// member keeps them, so a failover loses only the keys that one entry has created and deleted.
///
/// Invariant: it errs only by forgetting. A false abort would be worse: libraries take it to mean that the job exists, and drop it.
struct RemovedKeys {
    private static let places = 1 << 16

    /// Indexed by hash. A key displaces the one that was there.
    private var items: [(hash: UInt64, version: Version)] = []

    private static func hash(_ name: [UInt8], in slot: Slot) -> UInt64 {
        XXH3_64bits_withSeed(name, name.count, UInt64(slot.index))
    }

    mutating func note(_ name: [UInt8], of version: Version, in slot: Slot) {
        if items.isEmpty { items = Array(repeating: (0, .zero), count: Self.places) }
        let hash = Self.hash(name, in: slot)
        items[Int(hash % UInt64(Self.places))] = (hash, version)
    }

    func version(of name: [UInt8], in slot: Slot) -> Version? {
        let hash = Self.hash(name, in: slot)
        guard !items.isEmpty, case let item = items[Int(hash % UInt64(Self.places))], item.hash == hash else { return nil }
        return item.version
    }
}
