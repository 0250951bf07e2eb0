import TorcConsole
import TorcModel

/// Which collections with pages are to be restored, and how many pages each has. A backup has pages before and behind their heads, and
/// some of collections that were removed; so it is read through once for this.
struct PageCensus {
    /// By slot and id in the backup: the name of the head, if it is a key of database 0.
    private var heads: [Slot: [CollectionID: [UInt8]?]] = [:]
    private var pages: [Slot: [CollectionID: Int]] = [:]

    /// - Parameter isWanted: whether a key is to be restored.
    mutating func add(_ item: KeyedEntry, in slot: Slot, isWanted: @autoclosure () -> Bool) throws(CLIError) {
        guard let id = item.pagesID(in: slot) else { return }
        guard item.entry.isCollection else { return pages[slot, default: [:]][id, default: 0] += 1 }
        guard isWanted() else { return }
        let name: [UInt8]? = Database(of: item.key, in: slot)?.number == 0 ? item.key : nil
        guard heads[slot, default: [:]].updateValue(name, forKey: id) == nil else {
            throw .refused("the backup is damaged: two keys of slot \(slot) have the same pages")
        }
    }

    /// The database of the wanted collection that has these pages; nil if there is none.
    func database(of id: CollectionID, in slot: Slot) -> Database? {
        heads[slot]?[id].flatMap { name in name == nil ? Database(in: slot) : .zero }
    }

    func counts(in slot: Slot) -> [CollectionID: Int] {
        Dictionary(uniqueKeysWithValues: (heads[slot] ?? [:]).keys.map { ($0, pages[slot]?[$0] ?? 0) })
    }

    /// The slot that a collection of the backup's `slot` goes to in a ring of that layout.
    func destination(of id: CollectionID, in slot: Slot, _ layout: DatabaseLayout) -> Slot {
        guard case let name?? = heads[slot]?[id] else { return slot }
        return layout.place(name, in: slot).slot
    }
}

extension KeyedEntry {
    /// Of a page, and of a head that has pages.
    package func pagesID(in slot: Slot) -> CollectionID? {
        if entry.isCollection { return entry.content.head?.id }
        return Space(of: key, in: slot) == .pages ? key.withUnsafeBytes(CollectionID.init(ofName:)) : nil
    }
}
