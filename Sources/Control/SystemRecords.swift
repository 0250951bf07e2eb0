import TorcModel
import TorcRequests

/// The replicated records in which the ring keeps its own history and users.
package protocol SystemRecords {
    /// Runs an operation at the record's leader, like a client's request.
    func submit(_ operation: Operation, on name: [UInt8], _ completion: @escaping (Outcome) -> Void)

    func isConfigured(_ slot: Slot) -> Bool
    /// True if this node leads the slot and serves it.
    func leads(_ slot: Slot) -> Bool
    /// This node's copy; nil if it is missing or unreadable.
    func localEntry(_ name: [UInt8], in slot: Slot) -> Entry?
    /// False if this node's copy is corrupt.
    func verify(_ name: [UInt8], in slot: Slot) -> Bool
    /// True once this batch of the local store is on disk.
    func isDurable(_ batch: UInt64) -> Bool
}
