import TorcEngine
import TorcModel
import TorcStore

/// A key that its database's policy allows to be evicted, as the table has it. It is valid until the slot changes.
struct Victim {
    let slot: Slot
    let name: [UInt8]
    /// What it counts for in `maxmemory`.
    let bytes: UInt64
    let isCollection: Bool
    let pages: CollectionID?
    let hasTimer: Bool
    let idleMilliseconds: UInt64
    /// The highest goes first. Only ranks of one policy can be compared.
    let rank: UInt64

    /// - Parameter lot: a random number.
    init(_ view: EntryView, in slot: Slot, _ use: KeyUse, by policy: EvictionPolicy, lot: UInt64) {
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
            case .allKeysRandom, .volatileRandom, .noEviction: lot
            }
    }
}
