import TorcBase
import TorcModel

/// SCAN inside a cross-slot transaction. It lists and locks only the slots that its pages reach, and a bounded multiple of them.
package final class CrossSlotScanner {
    package struct Cursor {
        package var slot: Int
        /// Stands for the last key that was returned; nil at the start of the slot.
        package var mark: KeyMark?

        package init(slot: Int, mark: KeyMark?) { (self.slot, self.mark) = (slot, mark) }
    }

    private static let slotsAheadMin: Int = 64

    /// The owner.
    private unowned let view: CrossSlotView
    /// The keys in the run's draft that their slots may not list, and the last entry that has been looked at for them.
    private var newKeys: [Slot: [DraftEntry]] = [:]
    private var lastSeen: DraftEntry?
    /// The cursor of the latest page, and its index in the slot's listing.
    private var latest: (prefix: [UInt8], cursor: Cursor, index: Int)?

    init(_ view: CrossSlotView) { self.view = view }

    /// A new run begins.
    func begin() { (newKeys, lastSeen, latest) = ([:], nil, nil) }

    /// - Returns: about `count` keys, and the cursor of the next page. A guess gets none, so that a script's loop ends.
    package func page(withPrefix prefix: [UInt8], at cursor: Cursor, count: Int) -> (keys: [[UInt8]], next: Cursor?) {
        noteNewKeys()
        let only: Slot? = Slot(ofKeysWithPrefix: prefix)
        let end: Int = only.map { $0.index + 1 } ?? Slot.count
        var keys: [[UInt8]] = []
        for slot in (min(only?.index ?? cursor.slot, end)..<end).lazy.compactMap({ Slot($0) }) {
            guard keys.count < count else { return (keys, Cursor(slot: slot.index, mark: nil)) }
            guard let listed = listing(of: slot, withPrefix: prefix, end: end) else { break }
            let start: Int = slot.index == cursor.slot ? index(after: cursor, in: listed, prefix) : 0
            let stop: Int = start + min(listed.count - start, count - keys.count)
            keys += currentKeys(listed, start..<stop, in: slot, withPrefix: prefix)
            guard stop < listed.count else { continue }
            latest = (prefix, Cursor(slot: slot.index, mark: KeyMark(of: listed[stop - 1])), stop)
            return (keys, latest?.cursor)
        }
        return (keys, nil)
    }

    /// The keys that the slot had when it was locked. Each miss triples the slots that are listed, so a whole scan takes few runs.
    private func listing(of slot: Slot, withPrefix prefix: [UInt8], end: Int) -> [[UInt8]]? {
        if view.fetched.listings[prefix]?.completeSlots.contains(slot) != true {
            let ahead: Int = max(Self.slotsAheadMin, 2 * (view.fetched.listings[prefix]?.completeSlots.count ?? 0))
            let slots: [Slot] = (slot.index..<min(slot.index + ahead, end)).compactMap { Slot($0) }
            guard view.fetch({ view.missKeys(withPrefix: prefix, in: slots) }) else { return nil }
        }
        view.noteRead(slot)
        return view.fetched.listings[prefix]?.keys[slot] ?? []
    }

    /// If the cursor's key is gone, the slot is scanned again. Keys are then returned twice, but none is missed.
    private func index(after cursor: Cursor, in listed: [[UInt8]], _ prefix: [UInt8]) -> Int {
        guard let mark = cursor.mark else { return 0 }
        if let latest, latest.prefix == prefix, latest.cursor.slot == cursor.slot, latest.cursor.mark == mark {
            return latest.index
        }
        return listed.firstIndex { KeyMark(of: $0) == mark }.map { $0 + 1 } ?? 0
    }

    /// That range of the listing, as the transaction has changed it so far.
    private func currentKeys(_ listed: [[UInt8]], _ range: Range<Int>, in slot: Slot, withPrefix prefix: [UInt8]) -> [[UInt8]] {
        let draft: Draft = view.draft
        let kept: [[UInt8]] = listed[range].filter { key in
            let entry: DraftEntry? = key.withUnsafeBytes { draft.existingEntry($0, in: draft.slot) }
            return entry?.cell.pointee.state.isChanged != true || entry?.isThere == true
        }
        guard let candidates = newKeys[slot] else { return kept }
        let added: [[UInt8]] = candidates.filter { entry in
            entry.cell.pointee.state.isChanged && entry.isThere && entry.name.starts(with: prefix)
                && (range.lowerBound == 0 || listed[range.lowerBound - 1].lexicographicallyPrecedes(entry.name))
                && (range.upperBound == listed.count || !listed[range.upperBound - 1].lexicographicallyPrecedes(entry.name))
        }.map { Array($0.name) }
        return Set(kept + added).sorted { $0.lexicographicallyPrecedes($1) }
    }

    private func noteNewKeys() {
        while let entry = lastSeen == nil ? view.draft.first : lastSeen?.cell.pointee.next {
            lastSeen = entry
            guard entry.database != nil, view.fetched[Array(entry.name)]?.entry?.isExpired(at: view.draft.now) != false else {
                continue
            }
            newKeys[Slot(key: entry.name), default: []].append(entry)
        }
    }
}
