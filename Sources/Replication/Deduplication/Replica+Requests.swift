import TorcBase
import TorcModel
import TorcWire

/// Access to the request table, which is created on first use.
extension Replica {
    /// - Parameter drop: called with each request that need no longer be stored.
    func remember(_ request: RememberedRequest, now: Instant, _ drop: (RememberedRequest) -> Void) {
        guard !request.request.isOwn else { return }
        if let requests { return requests.remember(request, now: now, drop) }
        let table = RequestTable()
        requests = table
        table.remember(request, now: now, drop)
    }

    /// Whether the entry's id must be remembered now. Otherwise it is remembered only if the entry is still pending when the
    /// epoch ends.
    func mustRemember(_ entry: LogEntry) -> Bool { !entry.request.isOfPrimary || entry.version.epoch < epoch }

    package func findRequest(_ request: RequestID) -> RememberedRequest? {
        requests?.find(request) ?? inheritedRequests?.find(request)
    }

    /// Whether the marks of the forgotten ids pass the test.
    package func testMarks(_ test: (RequestTable) -> Bool) -> Bool {
        guard let requests else { return false }
        guard let inherited = inheritedRequests, inherited.position == requests.forgotten else { return test(requests) }
        return inherited.anyMarks(test)
    }

    /// The version of the last request that was forgotten.
    package var requestsForgotten: Version { requests?.forgotten ?? .zero }

    /// Resets the table. All requests up to `version` count as forgotten.
    func forgetRequests(through version: Version, unmarked: UnmarkedRequests) {
        requests = version == .zero ? nil : RequestTable(forgotten: version, unmarked: unmarked)
    }

    /// The requests to send with a copy of the table at `version`.
    func requestTail(through version: Version) -> CopyTail {
        var tail: CopyTail = requests?.tail(through: version) ?? CopyTail(requests: [], forgotten: .zero, unmarked: .zero)
        tail.inherited = inheritedRequests?.copied ?? []
        return tail
    }
}
