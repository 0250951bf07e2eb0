import TorcModel

extension [LogEntry.KeyedChange] {
    /// The changes that delete a key and its field timer, and hand its pages to the `GarbageCollector`.
    static func removal(of name: [UInt8], _ head: CollectionHead?, in slot: Slot) -> Self {
        var changes: Self = [LogEntry.KeyedChange(key: name, change: .delete)]
        if let id = head?.id { changes.append(id.garbageMarker(in: slot)) }
        if head?.hasExpiringFields == true { changes.append(FieldTimer.removal(for: name, in: slot)) }
        return changes
    }
}

extension CollectionID {
    func garbageMarker(in slot: Slot) -> LogEntry.KeyedChange {
        LogEntry.KeyedChange(key: name(in: .garbage, of: slot), change: .set(value: [], expiry: nil))
    }
}
