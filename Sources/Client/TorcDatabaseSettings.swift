import TorcAdmin
import TorcProtocol

/// Redis's `maxmemory-policy`: which keys a database gives up when it is over its `maxmemory`.
public enum TorcEvictionPolicy: String, CaseIterable, Sendable {
    /// None: writes that add data are refused.
    case noEviction = "noeviction"
    case allKeysLRU = "allkeys-lru"
    case allKeysLFU = "allkeys-lfu"
    case allKeysRandom = "allkeys-random"
    case volatileLRU = "volatile-lru"
    case volatileLFU = "volatile-lfu"
    case volatileRandom = "volatile-random"
    case volatileTTL = "volatile-ttl"
}

/// When the leader of a database answers a write.
public enum TorcDurability: String, CaseIterable, Sendable {
    /// Once a majority has it durably.
    case quorum
    /// At once: a failover can lose the latest writes.
    case async
}

/// The settings of one database.
public struct TorcDatabaseSettings: Equatable, Sendable {
    /// Its own bound in bytes, where 0 is none. Nil: it shares the ring's `maxmemory` with the other such databases.
    public var maxmemory: UInt64?
    /// Nil: the ring's policy.
    public var evictionPolicy: TorcEvictionPolicy?
    public var durability: TorcDurability

    public init(maxmemory: UInt64? = nil, evictionPolicy: TorcEvictionPolicy? = nil, durability: TorcDurability = .quorum) {
        self.maxmemory = maxmemory
        self.evictionPolicy = evictionPolicy
        self.durability = durability
    }
}

extension TorcDatabaseSettings {
    init(_ value: JSONValue) {
        self.init(
            maxmemory: value["maxmemory"]?.count,
            evictionPolicy: value["maxmemory_policy"]?.text.flatMap(TorcEvictionPolicy.init),
            durability: value["durability"]?.text.flatMap(TorcDurability.init) ?? .quorum)
    }

    /// As `RING` takes them.
    func assignments(for database: Int) -> [String] {
        let values: [(Parameter.Name, String?)] = [
            (.maxmemory, maxmemory?.description), (.policy, evictionPolicy?.rawValue), (.durability, durability.rawValue),
        ]
        return values.map { "db\(database).\($0.text)=\($1 ?? Parameter.resetWord)" }
    }
}
