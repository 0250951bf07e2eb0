import TorcModel

/// A store that may keep entries on disk only. Such an entry is *cold*, and so is a missing key of which only the disk can say
/// that it is missing: `Store.look` declines both, and `Store.entry` blocks the loop to read them.
///
/// `Store.expiries` and `Store.expiryCount` leave cold entries out. A turn follows whenever a fetch has ended.
package protocol ColdStore: Store {
    /// True while the table is loaded after a start, and once any entry has had to leave it.
    var isBeyondMemory: Bool { get }

    /// How many slots, from the first on, are no longer being loaded. The cold entries of the others are unknown to the methods about expiry.
    var loadedSlotCount: Int { get }

    /// True if more writes would only wait longer: too many await their look-ups, or too much awaits the write-back.
    var isOverloaded: Bool { get }

    /// Starts to bring keys into memory on other threads. They may be cold again by the time they are used.
    /// - Returns: the number of the fetch, counting up from 1; nil if it cannot be started.
    func fetch(_ keys: [[UInt8]], in slot: Slot) -> UInt64?

    /// Moves what the threads have read into memory.
    /// - Returns: the number up to which all fetches are complete.
    func takeFetched() -> UInt64

    /// How many cold entries of the slot have an expiry.
    func coldExpiryCount(in slot: Slot) -> Int

    /// A time before which no cold entry of the slot expires; nil if none ever does.
    func soonestColdExpiry(in slot: Slot) -> Timestamp?

    /// Starts to bring the slot's cold entries that expire by `time` into memory, soonest first.
    func fetchExpired(in slot: Slot, through time: Timestamp, countMax: Int)

    func isFetchingExpired(in slot: Slot) -> Bool
}
