import TorcModel

/// The pages of collections.
///
/// Invariant of a slot after every write: the id of each page stands in exactly one head, expired ones included, or else in an entry of
/// `Space.garbage`.
extension Draft {
    /// Ids are unique only within a slot.
    struct PageOwner: Hashable {
        let id: CollectionID
        let slot: Slot
    }

    package func newCollectionID(in slot: Slot) -> CollectionID {
        let id = CollectionID(version: idVersionOfSlot?(slot) ?? idVersion, number: UInt32(truncatingIfNeeded: ids.count))
        adopt(id, in: slot)
        return id
    }

    /// As a new one: garbage, unless a head has it in the end.
    package func adopt(_ id: CollectionID, in slot: Slot) { ids.append((PageOwner(id: id, slot: slot), true)) }

    /// Its last page was removed, and no head has it any more: it leaves no garbage.
    package func release(_ id: CollectionID, in slot: Slot) { ids.append((PageOwner(id: id, slot: slot), false)) }

    /// - Parameter isRead: else it is only to be made, or removed, and no disk is asked for it.
    package func page(_ number: UInt32, of id: CollectionID, in slot: Slot, isRead: Bool = true) -> DraftEntry {
        withUnsafeBytes(of: (id.version.rawValue.bigEndian, id.number.bigEndian, number.bigEndian)) { key in
            withUnsafeTemporaryAllocation(byteCount: CollectionID.pageNameBytes, alignment: 1) { buffer in
                Space.pages.writeName(of: key, in: slot, to: buffer)
                let name: UnsafeRawBufferPointer = UnsafeRawBufferPointer(buffer)
                return isRead ? entry(name, in: slot) : unread(name, in: slot)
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
    /// - Returns: the slots that have any.
    @discardableResult
    package func noteGarbage() -> [Slot] {
        var lost: [PageOwner] = ids.isEmpty ? [] : ids.filter(\.hasPages).map(\.owner)
        forEachChanged { entry in
            if let id = pagesBefore(entry), id != entry.head?.id { lost.append(PageOwner(id: id, slot: entry.slot)) }
        }
        guard !lost.isEmpty else { return [] }
        var settled: Set<PageOwner> = Set(ids.filter { !$0.hasPages }.map(\.owner))
        forEachChanged { if let id = $0.head?.id { settled.insert(PageOwner(id: id, slot: $0.slot)) } }
        lost.removeAll(where: settled.contains)
        for owner in lost {
            put(.plain([]), expiry: nil, at: unread(owner.id.name(in: .garbage, of: owner.slot), in: owner.slot))
        }
        return lost.map(\.slot)
    }

    private func pagesBefore(_ entry: DraftEntry) -> CollectionID? {
        readReplaced(entry)
        return entry.cell.pointee.pagesBefore
    }

    /// Finds out what a key owned that was replaced unread.
    @inline(__always)
    func readReplaced(_ entry: DraftEntry) {
        if !entry.cell.pointee.wasRead, entry.database != nil {
            let state = entry.cell.pointee.state
            load(entry)
            entry.cell.pointee.state = state
        }
    }
}
