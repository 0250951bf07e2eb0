/// Entries in the order of their ids, which groups of consumers can share among them: `TorcClient.stream`.
public struct TorcStream<Value: TorcElement>: Sendable {
    public struct Entry: Sendable {
        /// Such as `1798178400000-0`.
        public let id: String
        public let fields: [String: Value]
    }

    let key: CollectionKey

    public func count() async throws(TorcError) -> Int { try await key.ask("XLEN").decoded() }

    /// - Parameter limit: so many of the newest entries stay; nil: all.
    /// - Returns: its id.
    @discardableResult
    public func append(_ fields: [String: Value], keeping limit: Int? = nil) async throws(TorcError) -> String {
        var words: CollectionKey.Words = limit.map { ["MAXLEN", $0, "*"] } ?? ["*"]
        for (name, value) in fields.sorted(by: { $0.key < $1.key }) { words += [name, value] }
        return try await key.ask("XADD", words).decoded()
    }

    /// - Returns: how many were there.
    @discardableResult
    public func remove(_ ids: [String]) async throws(TorcError) -> Int { try await key.count("XDEL", of: ids) }

    /// The entries behind an id, up to the last one.
    public func scan(after id: String = "0") -> TorcScan<Entry> {
        TorcScan(from: id) { cursor throws(TorcError) in
            let page = try Self.entries(
                await key.run(["XREAD", "COUNT", CollectionKey.pageCount, "STREAMS", key.name, cursor])[1])
            return (page, page.count < CollectionKey.pageCount ? nil : page.last?.id)
        }
    }

    /// The same, and then those that come, until the task is cancelled. None is missed where a node fails.
    public func follow(after id: String = "0") -> TorcScan<Entry> {
        TorcScan(from: id) { cursor throws(TorcError) in
            let reply = try await key.wait(.forever) {
                ["XREAD", "COUNT", CollectionKey.pageCount, "BLOCK", $0, "STREAMS", key.name, cursor]
            }
            let page = try Self.entries(reply[1])
            return (page, page.last?.id ?? cursor)
        }
    }

    // MARK: Groups

    /// Makes the stream too, where there is none.
    /// - Parameter id: behind which the group begins; `$`: behind the last one.
    /// - Returns: false: it was there, and stays as it is.
    @discardableResult
    public func createGroup(_ group: String, after id: String = "0") async throws(TorcError) -> Bool {
        do throws(TorcError) {
            try await key.run(["XGROUP", "CREATE", key.name, group, id, "MKSTREAM"])
            return true
        } catch {
            guard error.message.hasPrefix("refused: BUSYGROUP") else { throw error }
            return false
        }
    }

    /// Entries that nobody of the group has had. They are pending until they are acknowledged.
    public func read(group: String, consumer: String, count: Int = 1, waiting wait: TorcWait? = nil) async throws(TorcError)
        -> [Entry]
    {
        let head: CollectionKey.Words = ["XREADGROUP", "GROUP", group, consumer, "COUNT", count]
        guard let wait else { return try Self.entries(await key.run(head + ["STREAMS", key.name, ">"])[1]) }
        return try Self.entries(await key.wait(wait) { head + ["BLOCK", $0, "STREAMS", key.name, ">"] }[1])
    }

    /// - Returns: how many were pending.
    @discardableResult
    public func acknowledge(_ ids: [String], group: String) async throws(TorcError) -> Int {
        try await key.count("XACK", of: ids.isEmpty ? [] : [group] + ids)
    }

    /// Takes over the entries that have been pending for so long, as those of a consumer that died.
    public func claim(group: String, consumer: String, idleFor idle: Duration) -> TorcScan<Entry> {
        TorcScan(from: "0-0") { cursor throws(TorcError) in
            let reply = try await key.ask("XAUTOCLAIM", [group, consumer, Int(idle.milliseconds), cursor])
            let next: String = try reply[0].decoded()
            return (try Self.entries(reply[1]), next == "0-0" ? nil : next)
        }
    }

    private static func entries(_ reply: TorcReply) throws(TorcError) -> [Entry] {
        try reply.elements.map { entry throws(TorcError) in Entry(id: try entry[0].decoded(), fields: try entry[1].dictionary()) }
    }
}
