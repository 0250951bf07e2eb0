import TorcModel
import TorcRequests

/// Sends the queries of a `RingWalk`.
package protocol SlotAsker: AnyObject {
    /// `handle` may be called before this returns.
    func ask(_ query: SlotQuery, of slot: Slot, then handle: @escaping (Outcome) -> Void)
    /// False if the walk should skip this slot.
    func walksOver(_ slot: Slot) -> Bool
}
