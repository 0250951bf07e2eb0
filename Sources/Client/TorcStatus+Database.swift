import TorcProtocol

extension TorcStatus {
    /// One database, summed over the nodes that answered.
    public struct Database: Equatable, Sendable {
        public let number: Int
        public let keys: UInt64
        /// What its keys take of `maxmemory`.
        public let bytes: UInt64
        /// The bound that applies to it; 0: none.
        public let maxmemory: UInt64
        /// True if that is the ring's bound, which it shares with other databases.
        public let sharesMaxmemory: Bool
        public let evictionPolicy: TorcEvictionPolicy
        public let durability: TorcDurability
        /// Since each node started.
        public let hits: UInt64
        public let misses: UInt64
        public let evictedKeys: UInt64
        /// Nil for a sharded database 0.
        public let leader: String?
    }
}

extension TorcStatus.Database {
    init?(_ tree: JSONValue) {
        guard let number = tree["number"]?.count else { return nil }
        self.init(
            number: Int(clamping: number), keys: tree["keys"]?.count ?? 0, bytes: tree["bytes"]?.count ?? 0,
            maxmemory: tree["maxmemory"]?.count ?? 0, sharesMaxmemory: tree["shares_maxmemory"] == .boolean(true),
            evictionPolicy: tree["maxmemory_policy"]?.text.flatMap(TorcEvictionPolicy.init) ?? .noEviction,
            durability: tree["durability"]?.text.flatMap(TorcDurability.init) ?? .quorum, hits: tree["hits"]?.count ?? 0,
            misses: tree["misses"]?.count ?? 0, evictedKeys: tree["evicted_keys"]?.count ?? 0, leader: tree["leader"]?.text)
    }
}
