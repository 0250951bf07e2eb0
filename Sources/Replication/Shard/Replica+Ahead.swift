import CTorcProcessor
import TorcBase

/// What is fetched of a shard, each step after the one before (`Replicator.forEachAhead`).
extension Replica {
    /// Of its lines in the processor's cache those that messages of peers touch.
    static let linesOfMessages = 4

    @inline(__always)
    func prefetchParts() {
        log.prefetch()
        prefetchLeadership()
    }

    @inline(__always)
    func prefetchTheirParts() {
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
    func prefetchTheirEnds() {
        if let requests = ObjectPlaces.place(in: &requests) { RequestTable.prefetch(requests) }
    }
}
