import TorcBase
import TorcModel
import TorcRequests

/// Changes, and taking them back.
extension Draft {
    /// Makes it a value of so many bytes, to be written by the caller. As far as it had bytes they stay, and so does its expiry.
    /// - Returns: may be written until the next mark.
    @discardableResult
    package func edit(_ entry: DraftEntry, as kind: DraftEntry.Kind, count: Int) -> UnsafeMutableRawBufferPointer {
        willChange(entry, toCount: count)
        let cell = entry.cell
        if count > cell.pointee.state.capacity || cell.pointee.state.capacity == 0 {
            let larger = scratch(count + min(count / 2, 64 << 10) + 128)
            larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: entry.bytes.prefix(count)))
            (cell.pointee.state.start, cell.pointee.state.capacity, cell.pointee.state.shared) = (
                larger.baseAddress, larger.count, -1
            )
        } else if hasBases, UnsafeRawPointer(cell.pointee.state.start) == cell.pointee.base.baseAddress {
            keepBase(of: entry)
        }
        (cell.pointee.state.count, cell.pointee.state.kind) = (count, kind)
        return UnsafeMutableRawBufferPointer(start: cell.pointee.state.start, count: count)
    }

    /// Without a copy.
    package func put(_ content: Content, expiry: Timestamp?, at entry: DraftEntry) {
        willChange(entry, toCount: content.bytes.count)
        entry.cell.pointee.state = state(sharing: content, expiry: expiry)
        entry.cell.pointee.state.isChanged = true
    }

    /// - Precondition: it is there.
    package func setExpiry(_ expiry: Timestamp?, of entry: DraftEntry) {
        willChange(entry, toCount: entry.bytes.count)
        entry.cell.pointee.state.expiry = expiry
    }

    /// With its expiry. The pages of a collection are removed later (`noteGarbage`).
    package func remove(_ entry: DraftEntry) {
        if entry.cell.pointee.state.isChanged, entry.isThere { (entry.cell.pointee.wasOwnRemoved, hasRemovedOwn) = (true, true) }
        if let expiry = entry.expiry { removedExpiry = expiry }
        willChange(entry, toCount: 0)
        let cell = entry.cell
        (cell.pointee.state.count, cell.pointee.state.kind, cell.pointee.state.expiry) = (0, .nothing, nil)
    }

    /// Stores a string without a TTL, and reads nothing.
    /// - Precondition: what the shard has under that name owns no pages and no timer.
    package func overwrite(_ name: UnsafeRawBufferPointer, in slot: Slot, with value: UnsafeRawBufferPointer) {
        let entry: DraftEntry = unread(name, in: slot)
        edit(entry, as: .plain, count: value.count).copyMemory(from: value)
        (entry.cell.pointee.state.expiry, entry.cell.pointee.wasRead) = (nil, true)
    }

    /// Makes a change that was computed elsewhere. Nothing is read.
    package func make(_ item: LogEntry.KeyedChange) {
        let entry: DraftEntry = item.key.withUnsafeBytes { unread($0, in: item.slot ?? slot(of: $0)) }
        if case .set(let content, let expiry) = item.change { put(content, expiry: expiry, at: entry) } else { remove(entry) }
    }

    @inline(__always)
    private func willChange(_ entry: DraftEntry, toCount count: Int) {
        if entry.cell.pointee.savedAt != journal.marks { journal.save(entry) }
        changedBytes += count + (entry.cell.pointee.state.isChanged ? -entry.bytes.count : entry.name.count + 32)
        entry.cell.pointee.state.isQuiet = isQuiet && (entry.cell.pointee.state.isQuiet || !entry.cell.pointee.state.isChanged)
        entry.cell.pointee.state.isChanged = true
    }

    package func note(_ kind: KeyEvent.Kind, of entry: DraftEntry) {
        guard events != nil else { return }
        // The new key replaces an expired one, which the expirer will never find.
        if kind == .new, exchange(&entry.cell.pointee.owesExpiredEvent, with: false) { note(.expired, of: entry) }
        events?.append(NameEvent(kind: kind, name: Array(entry.name), slot: entry.slot))
    }

    // MARK: Quiet changes

    /// Until `endQuietChanges`, changes do not count for WATCH and client-side caching. Only collections may change so.
    package func beginQuietChanges() { (isQuiet, mayHaveQuietChanges) = (true, true) }

    package func endQuietChanges() { isQuiet = false }

    /// The keys that have changed only quietly, each with the version that it had before.
    package func forEachQuietChange(_ body: (DraftEntry, _ before: Version) -> Void) {
        forEachChanged { if $0.cell.pointee.state.isQuiet, $0.kind == .collection { body($0, $0.cell.pointee.version) } }
    }

    /// The version at which a collection was watched, if it has a later one now. Its leader knows if the writes were quiet.
    package func outdatedVersion(of watch: KeyedWrite) -> Version? {
        guard case .version(let watched) = watch.write.condition, case let entry = entry(watch.key) else { return nil }
        return entry.cell.pointee.version > watched && entry.kind == .collection ? watched : nil
    }

    // MARK: Taking back

    /// How far a write had come.
    package struct Mark {
        fileprivate let saved: UnsafeMutablePointer<Journal.Item>?
        fileprivate let place: Arena.Place
        fileprivate let flushes, number, events, ids, changedBytes, sideEffects: Int
    }

    package func mark() -> Mark {
        journal.marks += 1
        return Mark(
            saved: journal.latest, place: journal.memory.place, flushes: flushes.count, number: journal.marks,
            events: events?.count ?? 0, ids: ids.count, changedBytes: changedBytes, sideEffects: sideEffects.count)
    }

    /// Nothing of what was changed since has happened. Entries are to be asked for anew.
    package func undo(to mark: Mark) {
        journal.restore(to: mark.saved)
        if flushes.count > mark.flushes { undoFlushes(from: mark.flushes) }
        events?.removeSubrange(mark.events...)
        ids.removeSubrange(mark.ids...)
        changedBytes = mark.changedBytes
        undoSideEffects(from: mark.sideEffects)
    }

    package var hasSideEffects: Bool { !sideEffects.isEmpty }

    /// Notes a change outside the shard that must be undone with the changes that it has now.
    package func noteSideEffect(undo: @escaping () -> Void) { sideEffects.append(undo) }

    /// For a caller that decides later whether the write counts.
    /// - Returns: what undoes them, in the order in which it must be called.
    package func takeSideEffects() -> [() -> Void] { exchange(&sideEffects, with: []).reversed() }

    @inline(never)
    func undoSideEffects(from count: Int) { while sideEffects.count > count { sideEffects.removeLast()() } }

    /// The latest mark will not be gone back to, but the one before it may: a script changes one page thousands of times.
    package func forget(_ mark: Mark, within outer: Mark) { journal.forget(to: mark.saved, at: mark.place, within: outer.number) }

    /// No mark so far will be gone back to.
    package func settle() { journal.removeAll() }

    // MARK: What it comes to

    /// In the order in which they were first asked for.
    package func forEachChanged(_ body: (DraftEntry) -> Void) {
        var next = first
        while let entry = next {
            if entry.cell.pointee.state.isChanged { body(entry) }
            next = entry.cell.pointee.next
        }
    }

    /// The keys that it has written and removed again. Its changes do not show that they were ever there.
    package func forEachShortLivedKey(_ body: (DraftEntry) -> Void) {
        guard hasRemovedOwn else { return }
        forEachChanged { if $0.cell.pointee.wasOwnRemoved, !$0.isThere, $0.database != nil { body($0) } }
    }

    package func change(of entry: DraftEntry) -> LogEntry.KeyedChange {
        LogEntry.KeyedChange(
            key: Array(entry.name), change: entry.isThere ? .set(content(of: entry), expiry: entry.expiry) : .delete,
            slot: entry.slot)
    }

    /// True if it changes more than one entry.
    package var hasSeveralChanges: Bool {
        var count: Int = 0
        forEachChanged { _ in count += 1 }
        return count > 1
    }

    package var change: LogEntry.Change {
        var changes: [LogEntry.KeyedChange] = []
        forEachChanged { changes.append(change(of: $0)) }
        if changes.count > Limits.batchWritesMax { changes.sort { $0.key.lexicographicallyPrecedes($1.key) } }
        return changes.isEmpty ? .nothing : .several(changes)
    }
}
