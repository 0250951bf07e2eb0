import TorcModel

/// Beyond the memory: threads fetch what the loop is about to need.
///
/// To apply a write takes the entry that it replaces, for the slot's tally. That is looked up from when the write is appended,
/// while the log is synced, and the batch counts as durable when both are done. So writers wait for the disk, and the loop does not.
extension DiskStore {
    package var isBehind: Bool { writeBack.unreadBytes > copyBehindBytesMax }

    package func prepare(_ keys: [[UInt8]], in slot: Slot) {
        guard isOpen, !table.isWhole(slot) else { return }
        for key in keys { key.withUnsafeBytes { gather($0, in: slot) } }
        beginLookUps()
    }

    package func isPreparing(where matches: (Slot) -> Bool) -> Bool { writeLookUps.isUnderWay(where: matches) }

    package func prepareChunk(of slot: Slot, after key: [UInt8]) -> Bool {
        !isOpen || table.isWhole(slot) || stretches.prepare(slot, after: key)
    }

    @inline(never)
    func prepare(for entry: LogEntry, of shard: ShardID) {
        guard isOpen else { return }
        entry.forEachKey(of: shard) { key, slot in if !table.isWhole(slot) { gather(key, in: slot) } }
    }

    private func gather(_ key: UnsafeRawBufferPointer, in slot: Slot) {
        if case .absent = table.find(key, in: slot), writeLookUps.gather(Array(key), in: slot) { beginLookUps() }
    }

    func beginLookUps() { writeLookUps.begin(ticket: lastTicket + 1, stored: stored) }

    /// Puts what the threads have found for writes into the table. It counts as of the latest batch: where the table is full of what
    /// is not written back, it would else be the first to leave, before it is used.
    func takeFindings() { writeLookUps.finish { take($0, batch: sequence - 1) } }
}
