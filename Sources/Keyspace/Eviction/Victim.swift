import TorcAdmin
import TorcEngine
import TorcModel
import TorcStore

/// A committed key that its database's policy allows to be evicted. The value is valid until the slot changes.
package struct Victim {
    package let slot: Slot
    package let name: [UInt8]
    /// Its size as `maxmemory` counts it.
    package let bytes: UInt64
    package let isCollection: Bool
    package let pages: CollectionID?
    package let hasTimer: Bool
    package let idleMilliseconds: UInt64
    /// The highest rank is evicted first. Ranks are comparable only within one policy.
    package let rank: UInt64

    /// - Parameter random: the rank under the random policies.
    package init(_ view: EntryView, in slot: Slot, _ use: KeyUse, by policy: EvictionPolicy, random: UInt64) {
        self.slot = slot
        name = Array(view.key)
        bytes = view.storedBytes + Tally.bytesPerKey
        isCollection = view.isCollection
        pages = view.isCollection ? CollectionHead(view.value)?.id : nil
        hasTimer = view.isCollection && CollectionHead.fieldExpiry(in: view.value) != nil
        idleMilliseconds = use.idleMilliseconds
        rank =
            switch policy {
            case .allKeysLRU, .volatileLRU: use.idleMilliseconds
            case .allKeysLFU, .volatileLFU: UInt64(.max - use.frequency) << 48 | min(use.idleMilliseconds, 1 << 48 - 1)
            case .volatileTTL: .max - (view.expiry?.milliseconds ?? .max)
            case .allKeysRandom, .volatileRandom, .noEviction: random
            }
    }
}

extension EntryView {
    /// The bytes of its name, its value and its pages.
    package var storedBytes: UInt64 {
        UInt64(key.count + value.count) + (isCollection ? min(CollectionHead(value)?.pageBytes ?? 0, 1 << 40) : 0)
    }
}
