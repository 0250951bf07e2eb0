import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore

/// Reads a slot for a backup, one `SlotPiece` at a time.
///
/// A page has at least one entry, and otherwise at most `chunkBytesMax`. All pages at one cut are of the same version.
final class BackupReader: ReplicatorAccess {
    /// The most table runs to scan for a page that skips known or flushed entries.
    private static let runsMax = 4

    let replicator: Replicator
    private let keyspace: Keyspace
    private let backupCuts: BackupCuts

    init(_ replicator: Replicator, _ keyspace: Keyspace, _ backupCuts: BackupCuts) {
        (self.replicator, self.keyspace, self.backupCuts) = (replicator, keyspace, backupCuts)
    }

    /// - Returns: nil if the store failed.
    func page(after key: [UInt8]?, known: Version?, takesLarge: Bool, in slot: Slot, at cut: Cut?) -> SlotAnswer? {
        let replica: Replica = replica(slot)
        guard let state = backupCuts.state(of: slot, at: cut) else { return .piece(nil) }
        let version = state.version
        let isIncremental = known.map { $0 <= version && replica.descends(from: $0) } ?? false
        if key == nil, isIncremental, known == version {
            return .piece(SlotPiece(slot: slot, kind: .same, isLast: true, version: version))
        }
        // The backup began as an incremental one, but the slot has been rolled back since.
        if key != nil, known != nil, !isIncremental { return .piece(nil) }
        return readStore { () throws(StoreError) in
            var piece: SlotPiece
            if let known, isIncremental {
                let page = try newer(than: known, after: key, in: slot, state)
                piece = SlotPiece(
                    slot: slot, kind: key == nil ? .firstNewer : .nextNewer, isLast: page.isLast, version: version,
                    entries: page.entries, kept: page.kept)
            } else {
                let (run, isLast) = try keys(after: key, in: slot, state)
                piece = SlotPiece(
                    slot: slot, kind: key == nil ? .first : .next, isLast: isLast, version: version, entries: run)
            }
            if !takesLarge, piece.entries.payloadBytes > Limits.piecePayloadMax {
                piece = SlotPiece(slot: slot, kind: .first, isLast: false, version: version)
            }
            return .piece(piece)
        }
    }

    private func run(after key: [UInt8]?, in slot: Slot, _ state: SlotState) throws(StoreError) -> (EntryRun, isLast: Bool) {
        func readTable(after name: [UInt8]?) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
            try store.run(of: slot, after: name, bytesMax: settings.chunkBytesMax)
        }
        guard let snapshot = state.snapshot else { return try readTable(after: key) }
        return try snapshot.run(after: key, bytesMax: settings.chunkBytesMax, readTable: readTable)
    }

    /// The name after which to resume. Skips stored replies, garbage markers, timers and a flushed database, which can all be
    /// large.
    private func end(of run: EntryRun, in slot: Slot, _ state: SlotState) -> [UInt8]? {
        guard let name = run.lastKey, let space = Space(of: name, in: slot),
            space == .replies || space == .garbage || space == .timers
                || space == .database && state.snapshot == nil && keyspace.unflushedKeys(of: Database(in: slot), in: slot) == 0
        else { return run.lastKey }
        return space.end(in: slot)
    }

    private func keys(
        after key: [UInt8]?, in slot: Slot, _ state: SlotState
    ) throws(StoreError) -> (entries: EntryRun, isLast: Bool) {
        var (after, flushedRuns): ([UInt8]?, Int) = (key, 0)
        while true {
            let (run, isLast) = try run(after: after, in: slot, state)
            var (keys, others) = (EntryRun(), 0)
            run.forEach { if !carries($0, in: slot, under: state.flushes) { others += 1 } }
            guard others > 0 else { return (run, isLast) }
            run.forEach { if carries($0, in: slot, under: state.flushes) { keys.append($0) } }
            if isLast || !keys.isEmpty { return (keys, isLast) }
            after = end(of: run, in: slot, state)
            guard let name = run.lastKey, after == name, Space(of: name, in: slot) == .database else { continue }
            flushedRuns += 1
            guard flushedRuns == Self.runsMax else { continue }
            // The next page starts after this page's last entry, so there must be one. Send a flushed key, marked as expired.
            let longAgo: Timestamp = Timestamp(milliseconds: 1)
            let entry: Entry = Entry(value: [], version: .zero, timestamp: longAgo, expiry: longAgo)
            return (EntryRun([KeyedEntry(key: name, entry: entry)]), false)
        }
    }

    private func carries(_ entry: EntryView, in slot: Slot, under markers: [FlushMarker]) -> Bool {
        SlotPiece.carries(entry.key, in: slot) && !markers.contains { $0.hides(entry.key, entry.version, in: slot) }
    }

    /// The entries written since `known`, and a summary of the older ones that still exist.
    private func newer(
        than known: Version, after key: [UInt8]?, in slot: Slot, _ state: SlotState
    ) throws(StoreError) -> (entries: EntryRun, kept: KeptEntries, isLast: Bool) {
        var entries = EntryRun()
        var kept = KeptEntries(through: key)
        var after = key
        for _ in 0..<Self.runsMax {
            let (run, isLast) = try run(after: after, in: slot, state)
            run.forEach { entry in
                guard carries(entry, in: slot, under: state.flushes) else { return }
                if entry.version <= known { kept.append(entry) } else { entries.append(entry) }
            }
            after = end(of: run, in: slot, state)
            kept.through = after ?? kept.through
            if isLast { return (entries, kept, true) }
            if entries.bytes.count >= settings.chunkBytesMax { break }
        }
        return (entries, kept, false)
    }
}
