import TorcModel

/// Gives Redis connections ids that are unique in the ring: a counter, above a tag that names the node.
///
/// The tag is a hash of the node's name and its rank among the nodes with the same hash. A join can change that rank, so the
/// counter starts at a random number; then an id from before a restart hardly names a new connection either. Ids grow at each node,
/// and stay below 2⁵³ for 60 billion connections, since some clients keep them as floating-point numbers.
struct ClientIDs {
    private static let rankBits: Int64 = 3
    private static let tagBits: Int64 = 14 + rankBits
    private static let rankingInterval: UInt64 = 50

    private let node: NodeID
    private let hash: Int64
    private let start: Int64 = .random(in: 0..<(1 << 24))
    /// The tag of the latest id.
    private var tag: Int64 = 0
    private var nextRankingAt: UInt64 = 0
    private(set) var count: Int64 = 0

    init(_ node: NodeID) {
        self.node = node
        hash = Self.hash(of: node)
    }

    private static func hash(of node: NodeID) -> Int64 { Int64(Slot(key: Array(node.text.utf8)).index) }

    /// For a node without a ring to share ids with.
    mutating func next() -> Int64 {
        count += 1
        return count
    }

    /// - Parameters:
    ///   - time: in milliseconds.
    ///   - names: of the ring's nodes and gateways. There may be thousands, so they are not asked for at every connection.
    mutating func next(at time: UInt64, among names: () -> [NodeID]) -> Int64 {
        if time >= nextRankingAt {
            let rank: Int = names().count { $0 < node && Self.hash(of: $0) == hash }
            tag = hash << Self.rankBits | Int64(rank) & (1 << Self.rankBits - 1)
            nextRankingAt = time + Self.rankingInterval
        }
        return (start + next()) << Self.tagBits | tag
    }

    /// True if no other node can have a connection with this id.
    func isOwn(_ id: Int64) -> Bool { id & (1 << Self.tagBits - 1) == tag }
}
