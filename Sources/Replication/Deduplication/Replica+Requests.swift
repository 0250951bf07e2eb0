import TorcBase
import TorcModel
import TorcWire

/// What is remembered of requests: most shards have no table of them.
extension Replica {
    /// - Parameter drop: is given what is not to be kept any more.
    func remember(_ request: RememberedRequest, now: Instant, _ drop: (RememberedRequest) -> Void) {
        guard !request.request.isOwn else { return }
        if let requests { return requests.remember(request, now: now, drop) }
        let table = RequestTable()
        requests = table
        table.remember(request, now: now, drop)
    }

    /// Whether its id is to be remembered now; else it is when the epoch ends, if it is not committed by then.
    func mustRemember(_ entry: LogEntry) -> Bool { !entry.request.isOfPrimary || entry.version.epoch < epoch }

    /// The version of the last request that was forgotten.
    package var requestsForgotten: Version { requests?.forgotten ?? .zero }

    /// What is remembered here begins anew: whatever came up to `version` is forgotten.
    /// - Parameter unmarked: see `RequestTable`.
    func forgetRequests(through version: Version, unmarked: UnmarkedRequests?) {
        requests = version == .zero ? nil : RequestTable(forgotten: version, unmarked: unmarked)
    }

    /// The requests that belong to a copy of what was written up to `version`.
    func requestTail(through version: Version) -> CopyTail {
        requests?.tail(through: version) ?? CopyTail(requests: [], forgotten: .zero, unmarked: nil)
    }
}
