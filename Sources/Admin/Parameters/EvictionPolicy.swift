/// Redis's `maxmemory-policy`: which keys a database gives up when it is over its `maxmemory`.
package enum EvictionPolicy: UInt8, CaseIterable, Sendable {
    // The numbers are on disk and on the wire: do not change them.
    case noEviction = 0
    case allKeysLRU = 1
    case allKeysLFU = 2
    case allKeysRandom = 3
    case volatileLRU = 4
    case volatileLFU = 5
    case volatileRandom = 6
    case volatileTTL = 7

    package var name: String {
        switch self {
        case .noEviction: "noeviction"
        case .allKeysLRU: "allkeys-lru"
        case .allKeysLFU: "allkeys-lfu"
        case .allKeysRandom: "allkeys-random"
        case .volatileLRU: "volatile-lru"
        case .volatileLFU: "volatile-lfu"
        case .volatileRandom: "volatile-random"
        case .volatileTTL: "volatile-ttl"
        }
    }

    /// True if only keys with a ttl may be evicted.
    package var isVolatile: Bool { rawValue >= Self.volatileLRU.rawValue }
    package var isLFU: Bool { self == .allKeysLFU || self == .volatileLFU }
}
