import Glibc
import TorcBase
import TorcModel
import TorcStore

/// Finds the entries that expire while they are on disk only. The table finds the others, so a node whose entries fit into memory
/// has no index and pays nothing for it.
///
/// Invariant: an entry with an expiry is in the table or has a record here. The record is added when the entry leaves the table, or
/// when a start has no room for it, and is removed when the entry comes back. A start reads all entries anyway and builds the index
/// anew, so no crash can leave it wrong.
///
/// A record goes stale only if its entry is overwritten unread. That is harmless: a search reads the entry itself, and drops the
/// record. The loop thread's.
final class ExpiryIndex {
    private struct Summary {
        var count: Int = 0
        /// No record of the slot is earlier, apart from those that a search under way covers.
        var soonest: Timestamp?
    }

    /// Changes go to the thread in pieces of this size, and with each tick.
    private static let pieceBytes: Int = 64 << 10
    private static let waitingBytesMax: Int = 4 << 20

    private let database: ExpiryDatabase
    private var changes: LogBatch = LogBatch()
    /// By slot; empty until the first record.
    private var summaries: [Summary] = []
    /// In the order in which they end.
    private var searches: Deque<ExpirySearch> = Deque()
    /// Those of them whose result is still wanted.
    private var searchesBySlot: [Slot: ExpirySearch] = [:]
    private(set) var count: Int = 0

    init(_ database: ExpiryDatabase) { self.database = database }

    var failure: StoreError? { database.failure }
    /// False while the thread is too far behind to take more records.
    var hasRoom: Bool { database.waitingBytes < Self.waitingBytesMax }
    /// The last batch that all searches have seen.
    var stored: UInt64? { searches.first?.stored }

    func count(in slot: Slot) -> Int { summaries.isEmpty ? 0 : summaries[slot.index].count }

    func soonest(in slot: Slot) -> Timestamp? {
        guard !summaries.isEmpty else { return nil }
        return Self.earlier(summaries[slot.index].soonest, searchesBySlot[slot]?.times.lowerBound)
    }

    private static func earlier(_ one: Timestamp?, _ other: Timestamp?) -> Timestamp? {
        one.map { min($0, other ?? $0) } ?? other
    }

    // MARK: Changing

    /// The entry is on disk only from now on.
    func add(_ expiry: Timestamp, of key: UnsafeRawBufferPointer, in slot: Slot) {
        if summaries.isEmpty { summaries = Array(repeating: Summary(), count: Slot.count) }
        summaries[slot.index].soonest = Self.earlier(expiry, summaries[slot.index].soonest)
        setCount(count(in: slot) + 1, in: slot)
        set(expiry, key, slot, to: UnsafeRawBufferPointer(start: nil, count: 0))
    }

    /// The entry is in the table again.
    func remove(_ expiry: Timestamp, of key: UnsafeRawBufferPointer, in slot: Slot) {
        guard !summaries.isEmpty else { return }
        setCount(max(count(in: slot) - 1, 0), in: slot)
        set(expiry, key, slot, to: nil)
    }

    /// Deletes a record that may be stale, or gone already.
    func discard(_ expiry: Expiry, in slot: Slot) { expiry.key.withUnsafeBytes { set(expiry.at, $0, slot, to: nil) } }

    func removeAll(in slot: Slot) {
        guard soonest(in: slot) != nil else { return }
        setCount(0, in: slot)
        (summaries[slot.index].soonest, searchesBySlot[slot]) = (nil, nil)
        changes.clear(slot)
    }

    private func setCount(_ new: Int, in slot: Slot) {
        count += new - summaries[slot.index].count
        summaries[slot.index].count = new
    }

    private func set(_ expiry: Timestamp, _ key: UnsafeRawBufferPointer, _ slot: Slot, to value: UnsafeRawBufferPointer?) {
        StorageKey.expiry(expiry, of: key, in: slot).withUnsafeBytes { changes.set(.data, key: $0, to: value) }
        if changes.count >= Self.pieceBytes { submitChanges() }
    }

    private func submitChanges() {
        if !changes.isEmpty { database.submit(exchange(&changes, with: LogBatch())) }
    }

    /// For a start, which reads entries faster than the thread writes records.
    func waitForRoom() {
        while !hasRoom, failure == nil { usleep(1_000) }
    }

    func onTick() {
        submitChanges()
        database.onTick()
    }

    func close() { database.close() }

    // MARK: Searching

    func isSearching(in slot: Slot) -> Bool { searchesBySlot[slot] != nil }

    /// - Parameter stored: the last batch that the main database has.
    func search(in slot: Slot, through time: Timestamp, countMax: Int, stored: UInt64) {
        guard !isSearching(in: slot), let soonest = soonest(in: slot), soonest <= time else { return }
        let search: ExpirySearch = ExpirySearch(in: slot, times: soonest...time, countMax: countMax, stored: stored)
        (summaries[slot.index].soonest, searchesBySlot[slot]) = (nil, search)
        searches.append(search)
        submitChanges()
        database.submit(search)
    }

    /// Ends the searches that have their results.
    /// - Parameter take: must remove or discard the record.
    func finishSearches(_ take: (Slot, Expiry, _ record: [UInt8]?) -> Void) {
        while let search = searches.first, let result = search.result.withLock({ $0 }) {
            let slot: Slot = search.slot
            if searchesBySlot[slot] === search {
                for (expiry, record) in result.findings { take(slot, expiry, record) }
                searchesBySlot[slot] = nil
                summaries[slot.index].soonest = Self.earlier(summaries[slot.index].soonest, result.next)
                // Stale records were counted too.
                if summaries[slot.index].soonest == nil { setCount(0, in: slot) }
            }
            _ = searches.popFirst()
        }
    }
}
