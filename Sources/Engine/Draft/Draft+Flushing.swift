import TorcModel

/// FLUSHDB as one step of a write. The work grows with the draft, not with the database.
extension Draft {
    /// Keys of the database with a lower version read as missing (`FlushMarker`).
    struct Flush {
        let database: Database
        let version: Version
        /// False for a marker that an earlier write has left.
        let isOwn: Bool
    }

    /// Zero if no flush hides keys of the database.
    package func flushVersion(of database: Database) -> Version { flushes.last { $0.database == database }?.version ?? .zero }

    package var hasFlushes: Bool { !flushes.isEmpty }
    package func hasFlushed(_ database: Database) -> Bool { flushes.contains { $0.database == database && $0.isOwn } }

    /// The databases that a flush concerns, each once.
    package var databasesUnderFlush: [Database] {
        var seen: Set<Database> = []
        return flushes.map(\.database).filter { seen.insert($0).inserted }
    }

    /// Call this before any key of the database is read.
    package func noteStoredFlush(of database: Database, at version: Version) {
        if version > flushVersion(of: database) { flushes.append(Flush(database: database, version: version, isOwn: false)) }
    }

    /// Shows flushed keys as they were.
    package func ignoreFlushes() { flushes = [] }

    /// Makes every key of the database missing. The marker gets its value when the write is complete.
    package func flush(_ database: Database) {
        flushes.append(Flush(database: database, version: version, isOwn: true))
        newNames = nil
        for entry in entries where entry.kind != .unread && entry.database == database {
            // The marker would not hide a changed key, which gets the marker's own version.
            if entry.cell.pointee.state.isChanged { remove(entry) } else { hide(entry) }
            entry.cell.pointee.version = .zero
        }
        put(.plain([]), expiry: nil, at: marker(of: database))
    }

    package func marker(of database: Database) -> DraftEntry {
        let home: Slot = database.home(in: shard)
        return unread(FlushMarker.name(in: home, isOfZero: database == .zero), in: home)
    }

    @inline(never)
    func hideIfFlushed(_ entry: DraftEntry) {
        guard let database = entry.database, entry.cell.pointee.version < flushVersion(of: database) else { return }
        entry.cell.pointee.owesExpiredEvent = false
        hide(entry)
    }

    /// A hidden key has no version, so `NewNames` lists it, and a walk that skips the table still finds it once it is set again.
    private func hide(_ entry: DraftEntry) {
        entry.cell.pointee.state = DraftEntry.State(kind: .nothing)
        entry.cell.pointee.version = .zero
    }

    /// The journal restores changed entries. Those that were only hidden have to be read again.
    func undoFlushes(from index: Int) {
        let undone: Set<Database?> = Set(flushes[index...].map(\.database))
        flushes.removeSubrange(index...)
        for entry in entries where !entry.cell.pointee.state.isChanged && undone.contains(entry.database) {
            entry.cell.pointee.state = DraftEntry.State()
        }
    }
}
