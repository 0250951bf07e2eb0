import TorcBase

/// What a log entry does to keys.
extension LogEntry {
    /// A copy, unless it has large values.
    package var change: Change {
        if let shared = storage.header.shared { return shared.change }
        var changes: [KeyedChange] = []
        let isSeveral: Bool? = storage.withPacked { packed in
            packed.forEach {
                changes.append(KeyedChange(key: packed.isSeveral ? Array($0.key) : [], change: $0.change, slot: $0.slot))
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
            guard packed.count == 1 else { return }
            packed.forEach {
                guard !packed.isSeveral || $0.slot != nil else { return false }
                if let value = $0.value, $0.expiry == nil, !$0.isCollection, !$0.isPatch { result = body($0.key, value) }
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

    /// Whether it changes an `OwnEntry`, such as the ring's history. Those are written alone.
    package var changesOwnEntry: Bool {
        var isOwn: Bool = false
        _ = forEachView {
            isOwn = OwnEntry.isName($0.key)
            return false
        }
        return isOwn
    }

    /// How many keys it names.
    package var keyCount: Int {
        if let count = storage.withPacked({ $0.count }) { return count }
        if case .several(let changes) = change { return changes.count }
        return 1
    }

    /// Shows the names of the records that it changes, each with its slot.
    package func forEachKey(of shard: ShardID, _ body: (UnsafeRawBufferPointer, Slot) -> Void) {
        let isShown: Bool = forEachView {
            body($0.key, $0.slot ?? shard.firstSlot)
            return true
        }
        if !isShown { forEachChange(of: shard) { key, slot, _ in key.withUnsafeBytes { body($0, slot) } } }
    }

    /// Whether it sets or deletes the record.
    package func changes(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        var isFound: Bool = false
        let isShown: Bool = forEachView {
            isFound = $0.isOf(key, in: slot)
            return !isFound
        }
        return isShown ? isFound : sharedChange(of: Array(key), in: slot) != .nothing
    }

    /// The entry that it makes under `key`; nil: none.
    package func entry(of key: [UInt8], in slot: Slot) -> Entry? { key.withUnsafeBytes { entry(of: $0, in: slot) } }

    package func entry(of key: UnsafeRawBufferPointer, in slot: Slot) -> Entry? {
        var found: Change = .nothing
        let isShown: Bool = forEachView {
            guard $0.isOf(key, in: slot) else { return true }
            found = $0.change
            return false
        }
        return entry(by: isShown ? found : sharedChange(of: Array(key), in: slot))
    }

    /// What it changes: for each record the entry that it makes there; nil: none.
    package func forEachChange(of shard: ShardID, _ body: (_ key: [UInt8], Slot, _ entry: Entry?) -> Void) {
        switch change {
        case .nothing: break
        case .several(let changes):
            for item in changes where item.change != .nothing {
                body(item.key, item.slot ?? shard.firstSlot, entry(by: item.change))
            }
        case let change: body(key, shard.firstSlot, entry(by: change))
        }
    }

    /// The same for one of its shard's slots.
    package func forEachChange(in slot: Slot, _ body: (_ key: [UInt8], _ entry: Entry?) -> Void) {
        forEachChange(of: ShardID(startingAt: slot)) { if $1 == slot { body($0, $2) } }
    }

    private func sharedChange(of key: [UInt8], in slot: Slot) -> Change {
        guard case .several(let changes) = change else { return key == self.key ? change : .nothing }
        var candidates: ArraySlice<KeyedChange> = changes[...]
        if changes.count > Limits.batchWritesMax {
            let start: Int = changes.indices.partition { changes[$0].key.lexicographicallyPrecedes(key) }
            candidates = changes[start...].prefix { $0.key == key }
        }
        return candidates.first { $0.key == key && $0.slot ?? slot == slot }?.change ?? .nothing
    }

    private func entry(by change: Change) -> Entry? {
        guard case .set(let content, let expiry) = change else { return nil }
        return Entry(content, version: version, timestamp: timestamp, expiry: expiry)
    }
}
