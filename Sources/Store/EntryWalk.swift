import TorcModel

/// The position and remaining budget of a scan over a slot's entries.
package struct EntryWalk {
    private var left: Int
    private var bytesLeft: Int
    /// The key of the last visited entry.
    private var last: [UInt8] = []
    /// True if the scan stopped early, so more entries may follow.
    package private(set) var isTruncated = false

    /// - Parameters:
    ///   - countMax: at least 1.
    ///   - bytesMax: counts keys and records. The entry that reaches the limit is the last one.
    package init(countMax: Int, bytesMax: Int = .max) {
        left = max(countMax, 1)
        bytesLeft = bytesMax
    }

    /// Passes the next entry to `body`, if the budget allows.
    /// - Returns: whether the scan should continue.
    package mutating func visit(_ view: EntryView, _ body: (EntryView) -> Bool) -> Bool {
        guard left > 0 else {
            isTruncated = true
            return false
        }
        left -= 1
        bytesLeft -= view.key.count + view.recordBytes
        last.removeAll(keepingCapacity: true)
        last.append(contentsOf: view.key)
        isTruncated = !body(view) || bytesLeft <= 0
        return !isTruncated
    }

    /// The key after which to resume, or nil at the end.
    package var next: [UInt8]? { isTruncated ? last : nil }
}
