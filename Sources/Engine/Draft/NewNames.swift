import TorcBase
import TorcModel

/// A sorted index of the entries of a `Draft` that the tables may lack, by slot and name. A walk over names merges it with the table.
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

    /// The slot's entries after a name, in order. One may appear twice in a row.
    package func entries(after name: [UInt8], in slot: Slot) -> ArraySlice<DraftEntry> {
        sorted[name.withUnsafeBytes { index(after: $0, in: slot) }..<sorted.indices.partition { sorted[$0].slot <= slot }]
    }

    /// The lowest slot with an entry, from that index on.
    package func firstSlot(from start: Int) -> Slot? {
        sorted[sorted.indices.partition { sorted[$0].slot.index < start }...].first?.slot
    }

    private func insert(_ entries: [DraftEntry]) {
        // One insertion moves half of the index, at about a thousandth of the cost of comparing it.
        guard entries.count < 1_000 else {
            sorted += entries
            return sorted.sort { $0.slot == $1.slot ? $0.name.compared(to: $1.name) < 0 : $0.slot < $1.slot }
        }
        for entry in entries { sorted.insert(entry, at: index(after: entry.name, in: entry.slot)) }
    }

    private func index(after name: UnsafeRawBufferPointer, in slot: Slot) -> Int {
        sorted.indices.partition { sorted[$0].slot == slot ? sorted[$0].name.compared(to: name) <= 0 : sorted[$0].slot < slot }
    }
}
