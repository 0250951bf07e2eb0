import TorcBase
import TorcModel
import TorcStore

/// Fills the table from RocksDB while the store is in use, slot by slot. A thread reads, and the loop takes one piece at a time.
///
/// Invariant: nothing leaves the table meanwhile, not even a removal. So a key that the table lacks has not changed since the start, and
/// RocksDB's record of it is current, however long ago it was read.
final class TableLoader {
    /// The slots with a lower index are whole.
    private(set) var loadedCount: Int = 0
    private let table: Table
    private let records: ReadAhead
    private let path: String
    /// The last batch that RocksDB had at the start.
    private let stored: UInt64

    /// - Precondition: `Table.beginLoading` was called.
    init(_ table: Table, from database: RocksDatabase, stored: UInt64, wake: @escaping @Sendable () -> Void) throws(StoreError) {
        (self.table, path, self.stored) = (table, database.path, stored)
        records = ReadAhead(database, .data, to: StorageKey.position)
        try records.start(onPiece: wake)
    }

    var isDone: Bool { loadedCount == Slot.count }

    /// - Parameter batch: the open one.
    /// - Returns: false if no piece was ready.
    func loadPiece(waits: Bool, batch: UInt64) throws(StoreError) -> Bool {
        guard waits || records.isReady else { return false }
        let isMore: Bool = try records.takePiece { key, record throws(StoreError) in
            guard let (slot, view) = try StorageRecord.entry(key, record, in: path) else { return }
            finishSlots(below: slot.index, batch: batch)
            // A slot that is whole already has been emptied.
            if !table.isWhole(slot), case .absent = table.find(view.key, in: slot) { table.put(view, in: slot, batch: stored) }
        }
        if !isMore { finishSlots(below: Slot.count, batch: batch) }
        return true
    }

    private func finishSlots(below end: Int, batch: UInt64) {
        while loadedCount < end, let slot = Slot(loadedCount) {
            table.finishLoading(slot, batch: batch)
            loadedCount += 1
        }
    }

    func stop() { records.stop() }
}
