/// Values under the names of fields: `TorcClient.hash`.
public struct TorcHash<Value: TorcElement>: Sendable {
    let key: CollectionKey

    public func count() async throws(TorcError) -> Int { try await key.ask("HLEN").decoded() }

    public func get(_ field: String) async throws(TorcError) -> Value? { try await key.ask("HGET", [field]).optional() }

    /// As it is at one moment, up to 512 MiB.
    public func all() async throws(TorcError) -> [String: Value] { try await key.ask("HGETALL").dictionary() }

    /// - Returns: how many of the fields are new.
    @discardableResult
    public func set(_ values: [String: Value]) async throws(TorcError) -> Int {
        try await key.count("HSET", of: values.flatMap { [$0.key, $0.value] as CollectionKey.Words })
    }

    /// - Returns: whether the field is new.
    @discardableResult
    public func set(_ field: String, _ value: Value, onlyIfAbsent: Bool = false) async throws(TorcError) -> Bool {
        try await key.ask(onlyIfAbsent ? "HSETNX" : "HSET", [field, value]) == .integer(1)
    }

    /// - Returns: what it came to; a missing field counts as 0.
    @discardableResult
    public func increment(_ field: String, by amount: Int = 1) async throws(TorcError) -> Int {
        try await key.ask("HINCRBY", [field, amount]).decoded()
    }

    /// - Returns: how many were there.
    @discardableResult
    public func remove(_ fields: [String]) async throws(TorcError) -> Int { try await key.count("HDEL", of: fields) }

    /// Every field that is there from the scan's beginning to its end, in no order.
    public func scan(matching pattern: String? = nil) -> TorcScan<(field: String, value: Value)> {
        key.scan("HSCAN", matching: pattern) { reply throws(TorcError) in try reply.pairs() as [(String, Value)] }
    }
}
