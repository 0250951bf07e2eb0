import TorcModel
import TorcStore

/// Entries leave the table and come back. Both ways keep the invariant of the `ExpiryIndex`.
extension DiskStore: ColdStore {
    /// Writes that may wait for their look-ups before no more are admitted: enough to keep the threads busy, and few enough to
    /// be done well within a request's timeout on a slow disk.
    private static let waitingLookUpsMax: Int = 256
    /// Buckets that are looked at for what may leave the table with each entry that comes, and one more for so many of its
    /// bytes: so as much leaves as comes, also where few large entries are spread over many slots.
    private static let bucketsPerFinding: Int = 128
    private static let bytesPerBucket: Int = 128

    package var isBeyondMemory: Bool { table.hasOverflowed }

    package var loadedSlotCount: Int { table.isLoading ? loader?.loadedCount ?? 0 : Slot.count }

    package var isOverloaded: Bool {
        writeLookUps.waitingCount >= Self.waitingLookUpsMax || writeBack.unreadBytes + batch.count > admittedBytesMax
    }

    package func fetch(_ keys: [[UInt8]], in slot: Slot) -> UInt64? {
        guard isOpen else { return nil }
        for key in keys { _ = readLookUps.gather(key, in: slot) }
        return readLookUps.begin(ticket: 0, stored: stored)
    }

    package func takeFetched() -> UInt64 {
        guard isOpen else { return .max }
        if let loader { load(with: loader) }
        takeFindings()
        // These may leave again at once: reads alone bring no checkpoint that would free them.
        readLookUps.finish { take($0, batch: stored) }
        expiries.finishSearches { slot, expiry, record in
            let isReturned: Bool = insert(record, under: expiry.key, in: slot, batch: sequence - 1) == expiry.at
            if !isReturned { expiries.discard(expiry, in: slot) }
            expiry.key.withUnsafeBytes { table.noteUse(of: $0, in: slot) }
            makeRoom(for: record)
        }
        return readLookUps.finishedRounds
    }

    package func coldExpiryCount(in slot: Slot) -> Int { expiries.count(in: slot) }

    package func soonestColdExpiry(in slot: Slot) -> Timestamp? { expiries.soonest(in: slot) }

    package func fetchExpired(in slot: Slot, through time: Timestamp, countMax: Int) {
        if isOpen { expiries.search(in: slot, through: time, countMax: countMax, stored: stored) }
    }

    package func isFetchingExpired(in slot: Slot) -> Bool { expiries.isSearching(in: slot) }

    /// Takes one piece, so that the turn stays short. Nothing can leave a full table before it is loaded, so that takes all the rest.
    private func load(with loader: TableLoader) {
        do throws(StoreError) {
            while table.bytes > memoryBytesMax, !loader.isDone { _ = try loader.loadPiece(waits: true, batch: sequence) }
            if !loader.isDone, try loader.loadPiece(waits: false, batch: sequence) { wake() }
            if loader.isDone { self.loader.take()?.stop() }
        } catch {
            self.loader.take()?.stop()
            if thread.fail(error) { wake() }
        }
    }

    // MARK: Coming back

    /// - Parameter isAwaited: its use is still to come, so the next search for what may leave spares it.
    func take(_ finding: LookUpRound.Finding, batch: UInt64, isAwaited: Bool = true) {
        let (slot, key): LookUpRound.Name = finding.name
        _ = insert(finding.record, under: key, in: slot, batch: batch)
        if isAwaited { key.withUnsafeBytes { table.noteUse(of: $0, in: slot) } }
        makeRoom(for: finding.record)
    }

    /// Puts what the database has under a cold key into the table; that it has nothing, as a removal. A damaged record stays
    /// cold, so that the loop meets it and reports it.
    /// - Returns: the expiry of the entry that was put.
    private func insert(_ record: [UInt8]?, under name: [UInt8], in slot: Slot, batch: UInt64) -> Timestamp? {
        name.withUnsafeBytes { key in
            guard isCold(key, in: slot) else { return nil }
            guard let record else {
                table.remove(key: name, in: slot, batch: batch)
                return nil
            }
            return record.withUnsafeBytes { record in
                guard let view = EntryView(key: key, record: record) else { return nil }
                table.put(view, in: slot, batch: batch)
                if let expiry = view.expiry, !table.isLoading { expiries.remove(expiry, of: key, in: slot) }
                return view.expiry
            }
        }
    }

    func isCold(_ key: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        if !table.isWhole(slot), case .absent = table.find(key, in: slot) { true } else { false }
    }

    // MARK: Leaving

    /// One lap at most: a second one could evict the entry that has just come, before it is used.
    private func makeRoom(for record: [UInt8]?) {
        makeRoom(bucketsMax: min(Self.bucketsPerFinding + (record?.count ?? 0) / Self.bytesPerBucket, Table.bucketsPerLapMin))
    }

    /// Evicts until the table has no more than `bytesMax`. What the database got after a thread began to read it stays.
    func evict(bytesMax: Int, bucketsMax: Int) {
        let seen: UInt64 = min(writeLookUps.stored ?? .max, readLookUps.stored ?? .max, expiries.stored ?? .max, stored)
        table.evict(bytesMax: bytesMax, stored: seen, bucketsMax: bucketsMax) { expiry, key, slot in
            guard expiries.hasRoom else { return false }
            expiries.add(expiry, of: key, in: slot)
            return true
        }
    }
}
