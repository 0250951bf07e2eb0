import TorcBase
import TorcModel
import TorcWire

/// Queries, and the two changes that a node makes to other nodes' records: evict and forget.
extension Membership {
    /// Added to a forgotten node's incarnation. No node restarts or refutes that often, so `gone` is final for its disk while
    /// records remain a plain CRDT. A new disk with the same id continues above it.
    private static let forgottenStep: UInt64 = 1 << 32

    /// Nil for an unknown node. The local node is always alive.
    package func liveness(of node: NodeID) -> Liveness? {
        peers.number(of: node).map { peers[$0].liveness }
    }

    package func record(of node: NodeID) -> RingRecord? {
        peers.number(of: node).map { peers[$0].record }
    }

    /// When `node` was declared dead, postponed by any local pauses since; nil if it is not dead.
    package func deadSince(_ node: NodeID) -> Instant? {
        peers.number(of: node).flatMap { peers[$0].deadSince }
    }

    /// Every record, sorted by node.
    package var records: [RingRecord] {
        peers.indices.map { peers[$0].record }.sorted { $0.node < $1.node }
    }

    /// A digest of the records, without liveness.
    package var recordsDigest: UInt64 {
        peers.indices.reduce(0) { sum, number in
            var writer = ByteWriter(reserving: 128)
            writer.write(peers[number].record)
            return sum &+ Fingerprint.of(writer.bytes)
        }
    }

    /// How many nodes of the ring this one sees as alive, itself included.
    package var aliveCount: Int { peers.aliveCount }

    /// The number of active nodes, and how many of them this node sees as alive.
    package var activeCount: Int { peers.activeCount }
    package var activeAliveCount: Int { peers.activeAliveCount }

    /// Whether this node sees a majority of the active nodes as alive, itself included.
    package var seesMajority: Bool { peers.activeAliveCount * 2 > peers.activeCount }

    /// The nodes that have been dead for at least `span`, sorted. Empty unless this node sees a majority.
    package func evictionCandidates(now: Instant, after span: Duration) -> [NodeID] {
        advance(to: now)
        guard seesMajority else { return [] }
        return peers.dead.filter { number in
            let peer = peers[number]
            guard let deadSince = peer.deadSince else { return false }
            return peer.record.status < .down && now >= deadSince + span
        }.map { peers[$0].record.node }.sorted()
    }

    /// Marks a dead node `down` and gossips that. Does nothing if the node has come back.
    package func evict(_ node: NodeID, now: Instant) {
        advance(to: now)
        guard let number = peers.number(of: node), peers[number].liveness == .dead,
            peers[number].record.status < .down
        else { return }
        apply(Rumor(record: peers[number].record.with(status: .down), liveness: .alive))
    }

    /// Removes another node's disk from the ring for good, and gossips that. The local node leaves with `update(status:)`
    /// instead.
    package func forget(_ node: NodeID, now: Instant) {
        advance(to: now)
        guard let number = peers.number(of: node), number != PeerTable.ownNumber,
            peers[number].isInRing
        else { return }
        let record = peers[number].record
        let (incarnation, overflows) = record.incarnation.addingReportingOverflow(Membership.forgottenStep)
        guard !overflows else { return }
        apply(Rumor(record: record.with(status: .gone, incarnation: incarnation), liveness: .alive))
    }
}
