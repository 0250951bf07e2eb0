import TorcModel
import TorcWire

/// What PLAN and REPAIR need from replication.
package protocol SlotDirectory {
    var configurations: [ShardConfiguration] { get }
    func configuration(of slot: Slot) -> Configuration?
    /// The member that placement wants as the slot's leader.
    func preferredLeader(of slot: Slot) -> Member?
    /// The least time in which one node can receive that many copies.
    func timeToReceive(copies: Int) -> Duration

    var slotsWithoutMajority: [SlotEpoch] { get }
    func repairReport() -> RepairReport
    func repair(_ orders: [RepairOrder])
}
