import TorcModel

/// How far a walk over the entries of a slot has come, and whether it ends before they do.
package struct EntryWalk {
    private var left: Int
    private var bytesLeft: Int
    /// The key of the last entry that was shown.
    private var last: [UInt8] = []
    /// There may be an entry that was not shown.
    package private(set) var isCut = false

    /// - Parameters:
    ///   - countMax: at least 1.
    ///   - bytesMax: of keys and records: the entry with which there are so many is the last.
    package init(countMax: Int, bytesMax: Int = .max) {
        left = max(countMax, 1)
        bytesLeft = bytesMax
    }

    /// Shows `body` the next entry, if it is to have it.
    /// - Returns: whether the one behind it is to come.
    package mutating func take(_ view: EntryView, _ body: (EntryView) -> Bool) -> Bool {
        guard left > 0 else {
            isCut = true
            return false
        }
        left -= 1
        bytesLeft -= view.key.count + view.recordBytes
        last.removeAll(keepingCapacity: true)
        last.append(contentsOf: view.key)
        isCut = !body(view) || bytesLeft <= 0
        return !isCut
    }

    /// Behind which key to go on; nil: there is no more.
    package var next: [UInt8]? { isCut ? last : nil }
}
