import TorcModel
import TorcReplication
import TorcStore

extension Replicator {
    /// Prefetches the shards and records that the requests are about to touch.
    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) {
        withUnsafeTemporaryAllocation(of: ShardID.self, capacity: requests.count) { shards in
            withUnsafeTemporaryAllocation(of: RecordName.self, capacity: requests.count) { records in
                var (recordCount, hasWrite): (Int, Bool) = (0, false)
                let isAlone: Bool = peers.isEmpty
                for (index, request) in requests.enumerated() {
                    shards.initializeElement(at: index, to: shard(of: request.slot))
                    hasWrite = hasWrite || request.isWrite
                    // A SET touches its record only when it commits, which on a ring is in a later turn.
                    if case .set = request.kind, !isAlone { continue }
                    records.initializeElement(at: recordCount, to: (request.slot, request.key))
                    recordCount += 1
                }
                prefetch(UnsafeBufferPointer(rebasing: shards[..<requests.count]), forAppending: hasWrite)
                if recordCount > 0 { store.prefetch(UnsafeBufferPointer(rebasing: records[..<recordCount])) }
            }
        }
    }
}
