import TorcBase
import TorcModel
import TorcWire

/// An answer of a copy's source that waits for this node's store (`Copier+Parking`).
struct ParkedSupply {
    let supply: Supply
    let source: Member
    /// From then on it is taken anyway.
    let until: Instant
}
