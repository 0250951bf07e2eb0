import TorcBase
import TorcModel

/// All that membership knows of one node of the ring.
struct Peer {
    var record: RingRecord
    /// A hash of the id, which gives its position on the circle and its bucket in exchanges.
    let position: UInt64
    /// Applies to the incarnation of `record`. A node that is gone counts as dead.
    var liveness: Liveness = .alive
    /// Set exactly while `liveness` is `.suspect`.
    var suspicion: Suspicion?
    /// Set exactly while `liveness` is `.dead`.
    var deadSince: Instant?
    /// When it last answered something that this node asked, over packets or the stream.
    var lastAnswer: Instant = .zero
    /// When it was last sent a rumor to refute.
    var lastPrompted: Instant = .zero

    init(record: RingRecord) {
        self.record = record
        position = Fingerprint.of(record.node.text.utf8)
    }

    /// Whether it is still part of the ring, dead or not.
    var isInRing: Bool { record.status != .gone }
    /// Whether it gets probes and gossip.
    var isReachable: Bool { isInRing && liveness != .dead }
}
