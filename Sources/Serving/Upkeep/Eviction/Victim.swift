import TorcEngine
import TorcModel
import TorcStore

/// A committed key that its database's policy allows to be evicted. The value is valid until the slot changes.
struct Victim {
    let slot: Slot
    let name: [UInt8]
    /// Its size as `maxmemory` counts it.
    let bytes: UInt64
    let isCollection: Bool
    let pages: CollectionID?
    let hasTimer: Bool
    let idleMilliseconds: UInt64
    /// The highest rank is evicted first. Ranks are comparable only within one policy.
    let rank: UInt64

    /// - Parameter random: the rank under the random policies.
    init(_ view: EntryView, in slot: Slot, _ use: KeyUse, by policy: EvictionPolicy, random: UInt64) {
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
