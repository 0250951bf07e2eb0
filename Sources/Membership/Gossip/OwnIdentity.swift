import TorcModel

/// The record that this node wants to announce, and the incarnation that must be durable first.
///
///     settled ──a change needs a higher incarnation──▶ raising(to: n) ──n is durable──▶ settled
struct OwnIdentity {
    /// The record to announce, apart from its incarnation.
    var wanted: RingRecord
    /// The incarnation that is being written to disk.
    var raising: UInt64?
    /// Whether the raise answers a suspicion, death or eviction.
    var isRefuting = false
    /// The latest record of this id with another disk that was reported.
    var conflict: RingRecord?
    var isForgotten = false
    var isOutdated = false
}
