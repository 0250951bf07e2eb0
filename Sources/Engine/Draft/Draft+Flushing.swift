import TorcModel

/// FLUSHDB as one step of a write. The work grows with the draft, not with the database.
extension Draft {
    /// Makes every key of the slot's database missing. The marker gets its value when the write is complete.
    package func flushDatabase() {
        flushVersion = version
        newNames = nil
        forEachKey { entry in
            guard entry.cell.pointee.state.isChanged else { return hideIfKey(entry) }
            // The marker would not hide it: it gets the marker's own version.
            remove(entry)
            entry.cell.pointee.version = .zero
        }
        put(.plain([]), expiry: nil, at: FlushMarker.name(in: slot).withUnsafeBytes(unread))
    }

    /// Only meaningful in the draft of a write.
    package var hasFlushed: Bool { flushVersion == version }

    /// A hidden key has no version, so `NewNames` lists it, and a walk that skips the table still finds it once it is set again.
    @inline(never)
    func hideIfKey(_ entry: DraftEntry) {
        guard Space(of: entry.name, in: slot) == .database else { return }
        entry.cell.pointee.state = DraftEntry.State(kind: .nothing)
        entry.cell.pointee.version = .zero
    }

    /// The journal restores changed entries. Those that were only hidden have to be read again.
    func undoFlush(to earlier: Version) {
        flushVersion = earlier
        forEachKey { if !$0.cell.pointee.state.isChanged { $0.cell.pointee.state = DraftEntry.State() } }
    }

    private func forEachKey(_ body: (DraftEntry) -> Void) {
        for entry in entries where entry.kind != .unread && Space(of: entry.name, in: slot) == .database { body(entry) }
    }
}
