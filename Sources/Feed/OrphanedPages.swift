import TorcModel
import TorcRequests

/// Finds the collections that have pages in a snapshot, but no head. The source has a garbage marker for each, which backups leave out.
package struct OrphanedPages {
    private var slot: Slot?
    /// Whether each collection of that slot has its head.
    private var hasHead: [CollectionID: Bool] = [:]
    private var found: [MirrorChange] = []

    package init() {}

    /// Call this for each record that is a page or has pages. Those of a slot must come together.
    package mutating func add(_ id: CollectionID, isHead: Bool, in slot: Slot) {
        if slot != self.slot { finishSlot() }
        self.slot = slot
        hasHead[id] = isHead || hasHead[id] == true
    }

    /// The changes that store the markers. Call this after the last record.
    package mutating func markers() -> [MirrorChange] {
        finishSlot()
        return found
    }

    private mutating func finishSlot() {
        guard let slot else { return }
        for case (let id, false) in hasHead {
            found.append(MirrorChange(.set(.plain([])), of: id.name(in: .garbage, of: slot), in: slot))
        }
        hasHead = [:]
    }
}
