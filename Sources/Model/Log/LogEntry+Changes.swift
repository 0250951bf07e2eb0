import TorcBase

/// What a log entry does to keys.
extension LogEntry {
    /// A copy, unless it has large values.
    package var change: Change {
        if let shared = storage.header.shared { return shared.change }
        var changes: [KeyedChange] = []
        let isSeveral: Bool? = storage.withPacked { packed in
            packed.forEach {
                changes.append(KeyedChange(key: packed.isSeveral ? Array($0.key) : [], change: $0.change))
                return true
            }
            return packed.isSeveral
        }
        return isSeveral == true ? .several(changes) : changes.first?.change ?? .nothing
    }

    /// Shows the key and the small value that it gets for ever; nil: it does something else.
    package func withSmallValue<R>(_ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> R) -> R? {
        var result: R?
        storage.withPacked { packed in
            guard !packed.isSeveral else { return }
            packed.forEach {
                if let value = $0.value, $0.expiry == nil, !$0.isCollection { result = body($0.key, value) }
                return false
            }
        }
        return result
    }

    /// Shows each change in place, without a copy, until `body` returns false.
    /// - Returns: false if the entry has large values or very many keys, and `body` was not called.
    @inline(__always)
    package func forEachView(_ body: (ChangeView) -> Bool) -> Bool {
        storage.withPacked { $0.forEach { !$0.isChange || body($0) } } != nil
    }

    /// How many keys it names.
    package var keyCount: Int {
        if let count = storage.withPacked({ $0.count }) { return count }
        if case .several(let changes) = change { return changes.count }
        return 1
    }

    /// Shows the keys that it changes.
    package func forEachKey(_ body: (UnsafeRawBufferPointer) -> Void) {
        let isShown: Bool = forEachView {
            body($0.key)
            return true
        }
        if !isShown { forEachChange { key, _ in key.withUnsafeBytes(body) } }
    }

    /// Whether it sets or deletes `key`.
    package func changes(_ key: UnsafeRawBufferPointer) -> Bool {
        var isFound: Bool = false
        let isShown: Bool = forEachView {
            isFound = $0.key.isSame(as: key)
            return !isFound
        }
        return isShown ? isFound : sharedChange(of: Array(key)) != .nothing
    }

    /// The entry that it makes under `key`; nil: none.
    package func entry(of key: [UInt8]) -> Entry? { key.withUnsafeBytes { entry(of: $0) } }

    package func entry(of key: UnsafeRawBufferPointer) -> Entry? {
        var found: Change = .nothing
        let isShown: Bool = forEachView {
            guard $0.key.isSame(as: key) else { return true }
            found = $0.change
            return false
        }
        return entry(by: isShown ? found : sharedChange(of: Array(key)))
    }

    /// What it changes: for each key the entry that it makes there; nil: none.
    package func forEachChange(_ body: (_ key: [UInt8], _ entry: Entry?) -> Void) {
        switch change {
        case .nothing: break
        case .several(let changes):
            for item in changes where item.change != .nothing { body(item.key, entry(by: item.change)) }
        case let change: body(key, entry(by: change))
        }
    }

    private func sharedChange(of key: [UInt8]) -> Change {
        guard case .several(let changes) = change else { return key == self.key ? change : .nothing }
        var range: Range<Int> = changes.indices
        if changes.count > Limits.batchWritesMax {
            range = range[range.partition { changes[$0].key.lexicographicallyPrecedes(key) }...].prefix(1)
        }
        return changes[range].first { $0.key == key }?.change ?? .nothing
    }

    private func entry(by change: Change) -> Entry? {
        guard case .set(let content, let expiry) = change else { return nil }
        return Entry(content, version: version, timestamp: timestamp, expiry: expiry)
    }
}
