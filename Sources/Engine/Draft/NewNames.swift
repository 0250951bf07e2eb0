import TorcBase

/// A sorted index of the entries of a `Draft` that the slot's table may lack. A walk over names merges it with the table.
///
/// Invariant: after `update`, every name that exists in the draft's view but not in the table is in the index. The index may also
/// hold names that do not exist. An update looks only at entries that the draft has gained since the previous one.
package final class NewNames {
    private var sorted: [DraftEntry] = []
    private var lastSeen: DraftEntry?

    /// - Parameter pending: the entries of names that uncommitted writes set.
    package init(pending: [DraftEntry]) { insert(pending) }

    package func update(from draft: Draft) {
        var added: [DraftEntry] = []
        var next: DraftEntry? = if let lastSeen { lastSeen.cell.pointee.next } else { draft.first }
        while let entry = next {
            // An entry with a version was found in the table or in a pending write.
            if entry.cell.pointee.version == .zero { added.append(entry) }
            (lastSeen, next) = (entry, entry.cell.pointee.next)
        }
        insert(added)
    }

    /// The entries after a name, in order. One may appear twice in a row.
    package func entries(after name: [UInt8]) -> ArraySlice<DraftEntry> { sorted[name.withUnsafeBytes(index(after:))...] }

    private func insert(_ entries: [DraftEntry]) {
        // One insertion moves half of the index, at about a thousandth of the cost of comparing it.
        guard entries.count < 1_000 else {
            sorted += entries
            return sorted.sort { $0.name.compared(to: $1.name) < 0 }
        }
        for entry in entries { sorted.insert(entry, at: index(after: entry.name)) }
    }

    private func index(after name: UnsafeRawBufferPointer) -> Int {
        sorted.indices.partition { sorted[$0].name.compared(to: name) <= 0 }
    }
}
