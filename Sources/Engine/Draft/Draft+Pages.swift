import TorcModel

/// The pages of collections.
///
/// Invariant of a slot after every write: the id of each page stands in exactly one head, expired ones included, or else in an entry of
/// `Space.garbage`.
extension Draft {
    package func newCollectionID() -> CollectionID {
        let id = CollectionID(version: version, number: UInt32(truncatingIfNeeded: ids.count))
        ids.append((id, true))
        return id
    }

    /// As a new one: garbage, unless a head has it in the end.
    package func adopt(_ id: CollectionID) { ids.append((id, true)) }

    /// Its last page was removed, and no head has it any more: it leaves no garbage.
    package func release(_ id: CollectionID) { ids.append((id, false)) }

    /// - Parameter isRead: else it is only to be made, or removed, and no disk is asked for it.
    package func page(_ number: UInt32, of id: CollectionID, isRead: Bool = true) -> DraftEntry {
        withUnsafeBytes(of: (id.version.rawValue.bigEndian, id.number.bigEndian, number.bigEndian)) { key in
            withUnsafeTemporaryAllocation(byteCount: CollectionID.pageNameBytes, alignment: 1) { name in
                Space.pages.writeName(of: key, in: slot, to: name)
                return isRead ? entry(UnsafeRawBufferPointer(name)) : unread(UnsafeRawBufferPointer(name))
            }
        }
    }

    /// True if it writes a head that owns other entries: pages, or a `FieldTimer`.
    package var makesPages: Bool {
        var isAnyMade = !ids.isEmpty
        forEachChanged { if let head = $0.head, head.id != nil || head.hasExpiringFields { isAnyMade = true } }
        return isAnyMade
    }

    /// The last step of a write: names as garbage what has lost its head by it.
    /// - Returns: whether there is any.
    @discardableResult
    package func noteGarbage() -> Bool {
        var lost = ids.isEmpty ? [] : ids.filter(\.hasPages).map(\.id)
        forEachChanged { entry in
            if let id = pagesBefore(entry), id != entry.head?.id { lost.append(id) }
        }
        guard !lost.isEmpty else { return false }
        var settled = Set(ids.filter { !$0.hasPages }.map(\.id))
        forEachChanged { if let id = $0.head?.id { settled.insert(id) } }
        lost.removeAll(where: settled.contains)
        for id in lost { put(.plain([]), expiry: nil, at: id.name(in: .garbage, of: slot).withUnsafeBytes(unread)) }
        return !lost.isEmpty
    }

    private func pagesBefore(_ entry: DraftEntry) -> CollectionID? {
        readReplaced(entry)
        return entry.cell.pointee.pagesBefore
    }

    /// Finds out what a key owned that was replaced unread.
    @inline(__always)
    func readReplaced(_ entry: DraftEntry) {
        if !entry.cell.pointee.wasRead, Database(of: entry.name, in: slot) != nil {
            let state = entry.cell.pointee.state
            load(entry)
            entry.cell.pointee.state = state
        }
    }
}
