import Synchronization
import TorcModel
import TorcStore

/// A request to the thread of the `ExpiryDatabase` for the cold entries of one slot that have expired.
final class ExpirySearch: Sendable {
    struct Result {
        /// Records of the index, each with what the main database has under its key.
        var findings: [(expiry: Expiry, record: [UInt8]?)] = []
        /// The expiry of the first record that was left out; nil if the slot has no more.
        var next: Timestamp?
    }

    let slot: Slot
    let times: ClosedRange<Timestamp>
    let countMax: Int
    /// The findings include every batch up to this one.
    let stored: UInt64
    let result: Mutex<Result?> = Mutex(nil)

    init(in slot: Slot, times: ClosedRange<Timestamp>, countMax: Int, stored: UInt64) {
        self.slot = slot
        self.times = times
        self.countMax = countMax
        self.stored = stored
    }
}
