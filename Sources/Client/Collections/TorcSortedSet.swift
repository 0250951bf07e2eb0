/// Members in the order of their scores: `TorcClient.sortedSet`. A rank below 0 counts from the end.
public struct TorcSortedSet<Member: TorcElement>: Sendable {
    public typealias Scored = (member: Member, score: Double)

    let key: CollectionKey

    public func count() async throws(TorcError) -> Int { try await key.ask("ZCARD").decoded() }

    public func score(of member: Member) async throws(TorcError) -> Double? { try await key.ask("ZSCORE", [member]).optional() }

    /// 0 for the lowest score.
    public func rank(of member: Member) async throws(TorcError) -> Int? { try await key.ask("ZRANK", [member]).optional() }

    /// Those that are there get the new score.
    /// - Returns: how many are new.
    @discardableResult
    public func insert(_ members: [Scored]) async throws(TorcError) -> Int {
        try await key.count("ZADD", of: members.flatMap { [$0.score, $0.member] as CollectionKey.Words })
    }

    /// - Returns: what its score came to; a missing one counts as 0.
    @discardableResult
    public func increment(_ member: Member, by amount: Double = 1) async throws(TorcError) -> Double {
        try await key.ask("ZINCRBY", [amount, member]).decoded()
    }

    /// - Returns: how many were there.
    @discardableResult
    public func remove(_ members: [Member]) async throws(TorcError) -> Int { try await key.count("ZREM", of: members) }

    /// - Parameter descending: rank 0 is the highest score.
    public func range(from first: Int = 0, through last: Int = -1, descending: Bool = false) async throws(TorcError) -> [Scored] {
        try Self.scored(await key.ask(descending ? "ZREVRANGE" : "ZRANGE", [first, last, "WITHSCORES"]))
    }

    public func range(scores: ClosedRange<Double>, limit: Int? = nil) async throws(TorcError) -> [Scored] {
        try Self.scored(
            await key.ask("ZRANGEBYSCORE", [scores.lowerBound, scores.upperBound, "WITHSCORES", "LIMIT", 0, limit ?? -1]))
    }

    public func popMin(waiting wait: TorcWait? = nil) async throws(TorcError) -> Scored? { try await pop("ZPOPMIN", wait) }

    public func popMax(waiting wait: TorcWait? = nil) async throws(TorcError) -> Scored? { try await pop("ZPOPMAX", wait) }

    /// Every member that is there from the scan's beginning to its end, in no order.
    public func scan(matching pattern: String? = nil) -> TorcScan<Scored> {
        key.scan("ZSCAN", matching: pattern) { reply throws(TorcError) in try reply.pairs() as [(Member, Double)] }
    }

    private func pop(_ command: String, _ wait: TorcWait?) async throws(TorcError) -> Scored? {
        let reply =
            if let wait { try await key.wait(wait) { ["B" + command, key.name, CollectionKey.seconds($0)] } } else {
                try await key.ask(command)
            }
        // One that waits names the key first.
        let pairs: [(Member, Double)] = try TorcReply.array(reply.elements.suffix(2)).pairs()
        return pairs.first
    }

    private static func scored(_ reply: TorcReply) throws(TorcError) -> [Scored] {
        try reply.elements.map { pair throws(TorcError) in (try pair[0].decoded(), try pair[1].decoded()) }
    }
}
