import TorcEngine
import TorcModel

/// The pages of the collections that a long command has created. No head leads to them yet, so they can be written ahead of its other
/// effects, straight to their places.
///
/// Invariant: each piece marks its collections as garbage, and only the command's other effects remove the markers. So the pages of a
/// command that is dropped are collected like those of a deleted key.
package struct NewPages {
    private var pieces: EffectPieces
    /// The markers of the collections that have a page here.
    private var markers: Set<RecordKey> = []

    package init(changesMax: Int) { pieces = EffectPieces(changesMax: changesMax) }

    /// - Returns: false if the entry is no page of a collection that the draft has created.
    package mutating func add(_ entry: DraftEntry, of draft: Draft) -> Bool {
        guard Space(of: entry.name, in: entry.slot) == .pages, let id = CollectionID(ofName: entry.name),
            id.version == draft.idVersion
        else { return false }
        let marker: [UInt8] = id.name(in: .garbage, of: entry.slot)
        // A page that the command has removed again, alone or with its collection, need not be written at all.
        guard entry.isThere, marker.withUnsafeBytes({ draft.existingEntry($0, in: entry.slot) }) == nil else { return true }
        markers.insert(RecordKey(slot: entry.slot, name: marker))
        pieces.append(draft.change(of: entry))
        return true
    }

    /// The changes that remove the markers.
    package var unmarking: [LogEntry.KeyedChange] {
        markers.sorted().map { LogEntry.KeyedChange(key: $0.name, change: .delete, slot: $0.slot) }
    }

    /// One piece for each log entry, without its markers, in reverse order.
    package var reversedPieces: [[LogEntry.KeyedChange]] { pieces.reversed }

    /// The changes that mark a piece's collections as garbage.
    package static func marking(_ piece: [LogEntry.KeyedChange]) -> [LogEntry.KeyedChange] {
        let markers: [RecordKey] = piece.compactMap { page in
            guard let slot = page.slot, let id = page.key.withUnsafeBytes(CollectionID.init(ofName:)) else { return nil }
            return RecordKey(slot: slot, name: id.name(in: .garbage, of: slot))
        }
        return Set(markers).sorted().map {
            LogEntry.KeyedChange(key: $0.name, change: .set(.plain([]), expiry: nil), slot: $0.slot)
        }
    }
}
