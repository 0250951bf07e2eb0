import CTorcProcessor
import TorcBase

/// The stages of prefetching a replica (`Replicator.forEachPrefetched`).
extension Replica {
    /// The number of its cache lines that a peer's message touches.
    static let linesOfMessages = 4

    @inline(__always)
    func prefetchParts() {
        log.prefetch()
        prefetchLeadership()
    }

    @inline(__always)
    func prefetchNestedParts() {
        log.prefetchNextCommit()
        prefetchPartsOfLeadership()
    }

    @inline(__always)
    func prefetchLeadership() { torc_prefetch(leadershipAddress) }

    @inline(__always)
    func prefetchPartsOfLeadership() {
        if let leadershipAddress { Leadership.prefetch(leadershipAddress) }
    }

    @inline(__always)
    func prefetchFlows() {
        if let leadershipAddress { Leadership.prefetchFlows(leadershipAddress) }
    }

    @inline(__always)
    func prefetchRequests() { torc_prefetch(ObjectPlaces.place(in: &requests)) }

    @inline(__always)
    func prefetchRequestQueue() {
        if let requests = ObjectPlaces.place(in: &requests) { RequestTable.prefetch(requests) }
    }
}
