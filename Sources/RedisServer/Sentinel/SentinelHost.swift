import TorcAdmin
import TorcBase
import TorcConnections
import TorcModel
import TorcUV

/// What Sentinel needs from its node, beyond the view of the ring.
package protocol SentinelHost: RingView {
    var loop: Loop { get }
    var log: Logger { get }
    var now: Instant { get }
    var book: AddressBook { get }
    var clientAddresses: ClientAddresses { get }
    var isCutOff: Bool { get }
    /// Why the node cannot name any master, or nil if it can.
    var sentinelOutage: String? { get }
    func isReachable(_ member: Member) -> Bool
    /// Whether clients should use another node, since this one is degraded or drained.
    func isAvoided(_ member: Member) -> Bool
    /// The member that should lead the slot according to placement.
    func targetLeader(of slot: Slot) -> Member?
    /// The pin of the slot, or in a ring of one shard all pins.
    func pins(placing slot: Slot) -> [RingSettings.Pin]
}
