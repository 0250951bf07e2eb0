import TorcBase
import TorcRequests

/// A database of one slot has its keys in order: those of a prefix lie together, and a page is one question.
extension HTTPKeysPage {
    /// For one more than the limit: that shows whether there is another page.
    package var question: SlotQuery {
        .names(.database, after: cursor.after ?? beforePrefix, countMax: UInt32(limit + 1))
    }

    /// A name just before those of the prefix. Only keys that go on with kilobytes of 0xFF lie in between.
    private var beforePrefix: [UInt8]? {
        var key = Array(prefix.prefix(Limits.keyBytesMax))
        guard let last = key.popLast() else { return nil }
        if last > 0 { key += [last - 1] + repeatElement(0xFF, count: max(Limits.formerKeyBytesMax - key.count - 1, 0)) }
        return database.name(of: key)
    }

    /// The page, of what the slot answered to `question`.
    package func text(ofNames names: [[UInt8]], after: [UInt8]?) -> [UInt8] {
        let start = database.name(of: prefix)
        let wanted = names.filter { $0.starts(with: start) }
        let last =
            wanted.count > limit
            ? wanted[limit - 1] : after.flatMap { $0.starts(with: start) || $0.lexicographicallyPrecedes(start) ? $0 : nil }
        return Self.text(
            wanted.prefix(limit).map { database.key(of: $0) }, next: last.map { Cursor(slot: cursor.slot, after: $0) })
    }
}
