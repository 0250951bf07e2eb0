import TorcModel

/// The committed log entries of all slots in the order in which they were committed, so that the oldest
/// can be trimmed when together they take too much.
struct Backlog {
    /// So many commits before it is removed, an entry's slot is fetched from memory.
    private static let aheadBy = 16

    private var entries: [(slot: Slot, version: Version, size: Int)] = []
    private var head = 0
    private(set) var bytes = 0

    mutating func add(_ entry: LogEntry, of slot: Slot) {
        entries.append((slot, entry.version, entry.size))
        bytes += entry.size
    }

    /// Removes the oldest until the rest take no more than `bytesMax`.
    /// - Parameters:
    ///   - prefetch: is told of each slot some time before `remove`.
    ///   - remove: is given each; it may have left its log meanwhile.
    mutating func shrink(to bytesMax: Int, prefetch: (Slot) -> Void, remove: (Slot, Version) -> Void) {
        while bytes > bytesMax, head < entries.count {
            let oldest = entries[head]
            head += 1
            bytes -= oldest.size
            if head + Self.aheadBy < entries.count { prefetch(entries[head + Self.aheadBy].slot) }
            remove(oldest.slot, oldest.version)
        }
        guard head > 1_024, head * 2 > entries.count else { return }
        entries.removeFirst(head)
        head = 0
    }
}
