import TorcModel
import TorcWire

/// How far a node has come that leaves, as another one sees it.
package struct DepartureReport: Equatable, Sendable {
    /// Its record, as the ring knows it.
    package let record: RingRecord
    /// Nil: it is not known any more.
    package let liveness: Liveness?
    /// Slots that it is still a member of.
    package let slotsLeft: Int
    /// Nil before it has left, and where this node has not heard it.
    package let proof: DepartureProof?
}
