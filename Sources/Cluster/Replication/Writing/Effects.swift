import TorcProtocol

/// What the writes of one step have changed so far. They can be taken back, the latest first.
struct Effects {
    private struct Item {
        let change: LogEntry.KeyedChange
        /// The place of the change of this key before it.
        let previous: Int?
    }

    /// Up to so many are searched one by one, which is quicker than to hash a key.
    private static let searchedMax = 8

    private var items: [Item] = []
    /// Of each key the place of its latest change; nil: there have been few.
    private var places: [[UInt8]: Int]?

    var count: Int { items.count }
    var keys: some Sequence<[UInt8]> { items.lazy.map(\.change.key) }

    subscript(key: [UInt8]) -> LogEntry.Change? { place(of: key).map { items[$0].change.change } }

    private func place(of key: [UInt8]) -> Int? {
        if let places { places[key] } else { items.lastIndex { $0.change.key == key } }
    }

    mutating func append(_ change: LogEntry.Change, of key: [UInt8]) {
        items.append(Item(change: LogEntry.KeyedChange(key: key, change: change), previous: place(of: key)))
        places?[key] = items.count - 1
        if places == nil, items.count > Self.searchedMax { places = Dictionary(zip(keys, 0...)) { $1 } }
    }

    mutating func truncate(to count: Int) {
        while items.count > count, let item = items.popLast() { places?[item.change.key] = item.previous }
    }

    /// Of each key the latest change.
    var change: LogEntry.Change {
        guard items.count > 1 else { return items.first.map { .several([$0.change]) } ?? .nothing }
        var changes = items.compactMap { $0.previous == nil ? place(of: $0.change.key).map { items[$0].change } : nil }
        if changes.count > Limits.batchWritesMax { changes.sort { $0.key.lexicographicallyPrecedes($1.key) } }
        return .several(changes)
    }
}
