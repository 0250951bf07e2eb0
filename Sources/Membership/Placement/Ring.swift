import TorcBase
import TorcModel

/// Everything that a node knows of its ring: one record for each node id. A CRDT: merging the same records
/// gives the same ring, in whatever order and however often they come.
///
/// Invariant: `records` is sorted by node id and holds each id once, and `digest` matches it.
package struct Ring: Hashable, Sendable {
    /// By node id.
    package private(set) var records: [RingRecord] = []

    /// XXH3 of the member, zone and weight of each active node, read replicas included. Equal digests give equal targets.
    package private(set) var digest: UInt64

    package init() {
        digest = Ring.placementDigest(of: [])
    }

    package init(_ records: [RingRecord]) {
        self.init()
        merge(records)
    }

    /// Keeps `record` if it supersedes the known one. Returns true if the ring changed.
    @discardableResult
    package mutating func merge(_ record: RingRecord) -> Bool { merge([record]) }

    /// Merges each record. Returns true if the ring changed.
    @discardableResult
    package mutating func merge(_ news: [RingRecord]) -> Bool {
        var changed = false
        for record in news where insert(record) { changed = true }
        if changed {
            digest = Ring.placementDigest(of: records)
        }
        return changed
    }

    /// The nodes that have not left, readers included.
    package var nodeCount: Int { records.count { $0.status != .gone } }

    package func record(of node: NodeID) -> RingRecord? {
        let index = index(of: node)
        return index < records.count && records[index].node == node ? records[index] : nil
    }

    private mutating func insert(_ record: RingRecord) -> Bool {
        let index = index(of: record.node)
        guard index < records.count, records[index].node == record.node else {
            records.insert(record, at: index)
            return true
        }
        guard record.supersedes(records[index]) else { return false }
        records[index] = record
        return true
    }

    /// Where the record of `node` is, or would be.
    private func index(of node: NodeID) -> Int {
        records.indices.partition { records[$0].node < node }
    }

    private static func placementDigest(of records: [RingRecord]) -> UInt64 {
        var writer = ByteWriter()
        for record in records where record.status == .active {
            writer.write(record.member)
            writer.write(record.zone)
            writer.write(record.weight)
        }
        return XXH3.hash(writer.bytes)
    }
}

extension RingRecord {
    /// Whether placement assigns slots to this node.
    package var takesPlaces: Bool { status == .active && !isReader }
}
