import TorcReplication
import TorcRequests
import TorcStore

extension Replicator {
    /// Prefetches the records that the requests are about to touch.
    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) {
        withUnsafeTemporaryAllocation(of: RecordName.self, capacity: requests.count) { records in
            var count: Int = 0
            let isAlone: Bool = peers.isEmpty
            for request in requests {
                // A SET touches its record only when it commits, which on a ring is in a later turn.
                if case .set = request.kind, !isAlone { continue }
                records.initializeElement(at: count, to: (request.slot, request.key))
                count += 1
            }
            if count > 0 { store.prefetch(UnsafeBufferPointer(rebasing: records[..<count])) }
        }
    }
}
