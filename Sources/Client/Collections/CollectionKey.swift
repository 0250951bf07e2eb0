/// What every handle of a collection is: a key at a client.
struct CollectionKey: Sendable {
    typealias Words = [any TorcElement]

    static let pageCount = 256

    let client: TorcClient
    let name: String
    let consistency: TorcConsistency

    /// A command whose first word behind its name is the key.
    @discardableResult
    func ask(_ command: String, _ rest: Words = []) async throws(TorcError) -> TorcReply {
        try await run([command, name] + rest)
    }

    @discardableResult
    func run(_ words: Words) async throws(TorcError) -> TorcReply { try await client.command(words, consistency: consistency) }

    /// One that counts what it did to some elements. Redis takes none without any.
    func count(_ command: String, of elements: Words) async throws(TorcError) -> Int {
        elements.isEmpty ? 0 : try await ask(command, elements).decoded()
    }

    /// - Parameter words: for so many milliseconds; 0: without end.
    func wait(_ wait: TorcWait, _ words: (Int) -> Words) async throws(TorcError) -> TorcReply {
        Task.isCancelled ? .null : try await run(words(wait.limit.map { max(Int($0.milliseconds), 1) } ?? 0))
    }

    func scan<Element>(
        _ command: String, matching pattern: String?, _ read: @escaping @Sendable (TorcReply) throws(TorcError) -> [Element]
    ) -> TorcScan<Element> {
        TorcScan(from: "0") { cursor throws(TorcError) in
            let filter: Words = pattern.map { ["MATCH", $0] } ?? []
            let reply = try await ask(command, [cursor, "COUNT", Self.pageCount] + filter)
            let next: String = try reply[0].decoded()
            return (try read(reply[1]), next == "0" ? nil : next)
        }
    }

    /// As blocking pops take them. Half a millisecond more, so that none is rounded down to 0, which is for ever.
    static func seconds(_ milliseconds: Int) -> Double { milliseconds == 0 ? 0 : (Double(milliseconds) + 0.5) / 1_000 }
}

/// Handles of collections. They ask nothing by themselves: a collection is there from its first element to its last.
extension TorcClient {
    public func hash<Element>(_ key: String, of type: Element.Type = String.self, consistency: TorcConsistency = .quorum)
        -> TorcHash<Element>
    {
        TorcHash(key: CollectionKey(client: self, name: key, consistency: consistency))
    }

    public func list<Element>(_ key: String, of type: Element.Type = String.self, consistency: TorcConsistency = .quorum)
        -> TorcList<Element>
    {
        TorcList(key: CollectionKey(client: self, name: key, consistency: consistency))
    }

    public func members<Element>(_ key: String, of type: Element.Type = String.self, consistency: TorcConsistency = .quorum)
        -> TorcSet<Element>
    {
        TorcSet(key: CollectionKey(client: self, name: key, consistency: consistency))
    }

    public func sortedSet<Element>(_ key: String, of type: Element.Type = String.self, consistency: TorcConsistency = .quorum)
        -> TorcSortedSet<Element>
    {
        TorcSortedSet(key: CollectionKey(client: self, name: key, consistency: consistency))
    }

    public func stream<Element>(_ key: String, of type: Element.Type = String.self, consistency: TorcConsistency = .quorum)
        -> TorcStream<Element>
    {
        TorcStream(key: CollectionKey(client: self, name: key, consistency: consistency))
    }
}
