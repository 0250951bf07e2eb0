import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// What every part of a `Replicator` may ask of it. A part that needs more lists that in a protocol beside itself, so those protocols are
/// the whole interface from the parts to the core.
protocol PartHost: AnyObject {
    var me: Member { get }
    var settings: ReplicatorSettings { get }
    var store: any Store { get }
    var now: Instant { get }
    var sizeAllowance: SizeAllowance { get }
    /// Set once the store has failed.
    var failure: StoreError? { get }

    func replica(_ slot: Slot) -> Replica
    func fail(_ error: StoreError)
    func report(_ notice: Notice)

    func send(_ message: PeerMessage, to node: NodeID)
    func session(with node: NodeID) -> UInt64?
    func isReachable(_ member: Member) -> Bool

    /// Has the slot's next step taken in this turn.
    func attend(_ replica: Replica)
    /// Has it taken at the next tick.
    func watch(_ replica: Replica)

    // What goes into the turn's batch
    func saveRecord(of replica: Replica)
    func markProgress(of replica: Replica)
    func noteChange()
}
