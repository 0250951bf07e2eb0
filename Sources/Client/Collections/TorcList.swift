/// Elements in a row, and a queue: `TorcClient.list`. An index below 0 counts from the end.
public struct TorcList<Element: TorcElement>: Sendable {
    let key: CollectionKey

    public func count() async throws(TorcError) -> Int { try await key.ask("LLEN").decoded() }

    public func get(_ index: Int) async throws(TorcError) -> Element? { try await key.ask("LINDEX", [index]).optional() }

    public func set(_ index: Int, _ element: Element) async throws(TorcError) { try await key.ask("LSET", [index, element]) }

    /// As they are at one moment, up to 512 MiB.
    public func range(from first: Int = 0, through last: Int = -1) async throws(TorcError) -> [Element] {
        try await key.ask("LRANGE", [first, last]).list()
    }

    /// - Returns: how long it is then.
    @discardableResult
    public func append(_ elements: [Element]) async throws(TorcError) -> Int {
        try await key.ask(elements.isEmpty ? "LLEN" : "RPUSH", elements).decoded()
    }

    /// Puts them before all others, in their order.
    /// - Returns: how long it is then.
    @discardableResult
    public func prepend(_ elements: [Element]) async throws(TorcError) -> Int {
        try await key.ask(elements.isEmpty ? "LLEN" : "LPUSH", elements.reversed() as [Element]).decoded()
    }

    public func popFirst(waiting wait: TorcWait? = nil) async throws(TorcError) -> Element? { try await pop("LPOP", wait) }

    public func popLast(waiting wait: TorcWait? = nil) async throws(TorcError) -> Element? { try await pop("RPOP", wait) }

    /// Moves the first element to the end of another list of this database in one step, so that it is still somewhere if its taker dies.
    public func moveFirst(to other: String, waiting wait: TorcWait? = nil) async throws(TorcError) -> Element? {
        guard let wait else { return try await key.ask("LMOVE", [other, "LEFT", "RIGHT"]).optional() }
        return try await key.wait(wait) { ["BLMOVE", key.name, other, "LEFT", "RIGHT", CollectionKey.seconds($0)] }.optional()
    }

    /// - Parameter count: of equal ones so many from the front; below 0: from the end; 0: all.
    /// - Returns: how many were removed.
    @discardableResult
    public func remove(_ element: Element, count: Int = 1) async throws(TorcError) -> Int {
        try await key.ask("LREM", [count, element]).decoded()
    }

    /// Removes all others.
    public func keep(from first: Int, through last: Int) async throws(TorcError) { try await key.ask("LTRIM", [first, last]) }

    /// By their indexes: where elements come or go before the scan's place, it repeats or misses as many.
    public func scan() -> TorcScan<Element> {
        TorcScan(from: "0") { cursor throws(TorcError) in
            let first = Int(cursor) ?? 0
            let page = try await range(from: first, through: first + CollectionKey.pageCount - 1)
            return (page, page.count < CollectionKey.pageCount ? nil : "\(first + page.count)")
        }
    }

    private func pop(_ command: String, _ wait: TorcWait?) async throws(TorcError) -> Element? {
        guard let wait else { return try await key.ask(command).optional() }
        return try await key.wait(wait) { ["B" + command, key.name, CollectionKey.seconds($0)] }[1].optional()
    }
}
