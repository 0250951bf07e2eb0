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

    package var makesPages: Bool { !ids.isEmpty }

    /// The last step of a write: names as garbage what has lost its head by it.
    package func noteGarbage() {
        var lost = ids.isEmpty ? [] : ids.filter(\.hasPages).map(\.id)
        forEachChanged { entry in
            if let id = pagesBefore(entry), id != entry.head?.id { lost.append(id) }
        }
        guard !lost.isEmpty else { return }
        var settled = Set(ids.filter { !$0.hasPages }.map(\.id))
        forEachChanged { if let id = $0.head?.id { settled.insert(id) } }
        for id in lost where !settled.contains(id) {
            put(.plain([]), expiry: nil, at: id.name(in: .garbage, of: slot).withUnsafeBytes(unread))
        }
    }

    private func pagesBefore(_ entry: DraftEntry) -> CollectionID? {
        if !entry.cell.pointee.wasRead, Database(of: entry.name, in: slot) != nil {
            let state = entry.cell.pointee.state
            load(entry)
            entry.cell.pointee.state = state
        }
        return entry.cell.pointee.pagesBefore
    }
}
