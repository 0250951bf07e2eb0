/// Members without an order, each once: `TorcClient.members`.
public struct TorcSet<Member: TorcElement>: Sendable {
    let key: CollectionKey

    public func count() async throws(TorcError) -> Int { try await key.ask("SCARD").decoded() }

    public func contains(_ member: Member) async throws(TorcError) -> Bool {
        try await key.ask("SISMEMBER", [member]) == .integer(1)
    }

    /// As it is at one moment, up to 512 MiB.
    public func all() async throws(TorcError) -> [Member] { try await key.ask("SMEMBERS").list() }

    /// - Returns: how many are new.
    @discardableResult
    public func insert(_ members: [Member]) async throws(TorcError) -> Int { try await key.count("SADD", of: members) }

    /// - Returns: how many were there.
    @discardableResult
    public func remove(_ members: [Member]) async throws(TorcError) -> Int { try await key.count("SREM", of: members) }

    /// Takes one out, at random.
    public func pop() async throws(TorcError) -> Member? { try await key.ask("SPOP").optional() }

    /// Every member that is there from the scan's beginning to its end.
    public func scan(matching pattern: String? = nil) -> TorcScan<Member> {
        key.scan("SSCAN", matching: pattern) { reply throws(TorcError) in try reply.list() }
    }
}
