import TorcModel
import TorcRequests

/// Which records a follower wants: those of backups, except for some databases.
package struct FeedFilter: Equatable, Sendable {
    package let skipped: Set<UInt8>
    private var isOfStandby: Bool = false

    package init(skipping skipped: Set<UInt8> = []) { self.skipped = skipped }

    /// Also wants the garbage markers.
    package static var ofStandby: FeedFilter {
        var filter: FeedFilter = FeedFilter()
        filter.isOfStandby = true
        return filter
    }

    /// A page does not say whose it is, so it is left out only if both databases of its slot are.
    package func wants(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard SlotPiece.carries(name, in: slot) else { return isOfStandby && MirrorChange.carries(name, in: slot) }
        guard !skipped.isEmpty else { return true }
        if let database = Database(of: name, in: slot) { return !skipped.contains(database.number) }
        return Space(of: name, in: slot) != .pages || !skipped.isSuperset(of: [0, Database(in: slot)?.number ?? 0])
    }

    package func applied(to piece: SlotPiece) -> SlotPiece {
        guard !skipped.isEmpty else { return piece }
        var entries: EntryRun = EntryRun()
        piece.entries.forEach { if wants($0.key, in: piece.slot) { entries.append($0) } }
        return SlotPiece(
            slot: piece.slot, kind: piece.kind, isLast: piece.isLast, version: piece.version, removed: piece.removed,
            entries: entries)
    }
}
