import TorcBase
import TorcModel
import TorcWire

/// The recent request ids of a shard with their answers, so that a write takes effect at most once.
///
/// Invariants:
/// - an answer is kept for as long as its write may be resent;
/// - for a missing id, the table knows whether it may have been forgotten. If not, the write never ran, and may run now.
///
/// An id enters with its write's log entry, and leaves with it when that is undone. Otherwise it is forgotten
/// - after `age`, unless it is among the latest `Limits.requestIDsPerSlotMin`;
/// - after `retrySpan`, unless it is among the latest `Limits.idleRequestIDsMax`. So the table grows with the shard's rate;
/// - or when the table is full.
///
/// Age goes by this node's monotonic clock, so members may remember different ids.
///
/// The highest forgotten id of each origin stays as its mark (`RequestMarks`). A client numbers its writes upwards, so a write at
/// or below its mark may have run, even if the client says that it is new. A coordinator numbers the writes of all its clients,
/// which may overtake each other, so its mark applies only to resent writes.
package final class RequestTable {
    /// A client may retry at another node for this long. A later resend is judged by the marks.
    package static let age = Duration.seconds(10)
    /// A coordinator gives an ordinary request up sooner than this.
    static let retrySpan: Duration = .seconds(2)
    /// The most ids that one write displaces. `prune` removes what a burst has left.
    private static let displacedMax: Int = 64
    private static let prunedMax: Int = 8_192

    private var requests = RememberedRequests()
    /// An upper bound of each origin's numbers in `requests`. It shows without a search that most requests are new.
    private var highest = OriginNumbers()
    private var index: RequestIndex?
    private let countMax: Int
    private var clients: RequestMarks
    private var coordinators: RequestMarks
    /// The version of the last id that was forgotten.
    package private(set) var forgotten: Version
    private var aged: AgeHorizon = AgeHorizon()
    private var unretried: AgeHorizon = AgeHorizon()

    package init(
        forgotten: Version = .zero, unmarked: UnmarkedRequests = .zero,
        countMax: Int = Limits.requestIDsPerSlotMax
    ) {
        (self.forgotten, self.countMax) = (forgotten, countMax)
        clients = RequestMarks(unmarked: unmarked.clients)
        coordinators = RequestMarks(unmarked: unmarked.coordinators)
    }

    /// The table that a copy has brought.
    convenience init(_ tail: CopyTail, now: Instant) {
        self.init(forgotten: tail.forgotten, unmarked: tail.unmarked)
        for request in tail.requests { remember(request, now: now) { _ in } }
    }

    package var unmarked: UnmarkedRequests {
        UnmarkedRequests(clients: clients.unmarked, coordinators: coordinators.unmarked)
    }

    /// Oldest first.
    package var remembered: [RememberedRequest] { requests.all }

    /// How many log entries it remembers. Requests that shared one are kept and forgotten together.
    package var count: Int { requests.count }
    var idCount: Int { requests.idCount }

    package var markCount: Int { max(clients.count, coordinators.count) }

    /// All that the store keeps for the next start: marks and remembered requests, versions ascending.
    package var kept: [RememberedRequest] { marks + remembered }

    /// Whether the request is still stored, in full or as a mark.
    package func keeps(_ request: RequestID, of version: Version) -> Bool {
        !request.isOwn && (version > forgotten || marks(for: request)[request.origin]?.version == version)
    }

    package func find(_ request: RequestID) -> RememberedRequest? {
        guard highest.mayReach(request) else { return nil }
        let index: RequestIndex = self.index ?? RequestIndex()
        // Once most of its ids are forgotten, the next lookup builds a new one.
        defer { self.index = index.count > 2 * requests.count + 64 ? nil : index }
        return index.find(request, in: requests)
    }

    private func marks(for request: RequestID) -> RequestMarks { request.isNamed ? clients : coordinators }

    /// Whether an id that was first sent in `epoch` and is not found may have been forgotten.
    package func mayHaveForgotten(_ request: RequestID, firstEpoch epoch: Epoch) -> Bool {
        // A write that was done after the last forgotten one would have been found.
        forgotten != .zero && epoch <= forgotten.epoch && marks(for: request).mayCover(request, firstEpoch: epoch)
    }

    /// Whether a write of that client with this number, or a higher one, was forgotten.
    package func isBelowMark(_ request: RequestID) -> Bool {
        request.isNamed && clients[request.origin].map { request.number <= $0.request.number } ?? false
    }

    /// - Parameters:
    ///   - request: becomes a mark if its version is at most `forgotten`, as happens in a copy or at a start.
    ///   - drop: called with each request that need no longer be stored.
    func remember(_ request: RememberedRequest, now: Instant, _ drop: (RememberedRequest) -> Void) {
        guard !request.request.isOwn else { return }
        guard request.version > forgotten else { return mark(request, drop) }
        if let latest = requests.latestVersion, latest >= request.version { return }
        highest.note(request.request)
        // Evict before appending: in most shards the ring buffer is exactly full, and would otherwise grow.
        forget(upTo: Self.displacedMax, now: now, drop)
        requests.append(request)
    }

    /// True if it has grown under load, and needs `prune` to shrink again when the writes stop.
    var isLarge: Bool { requests.idCount > Limits.idleRequestIDsMax }

    func prune(now: Instant, _ drop: (RememberedRequest) -> Void) {
        forget(upTo: Self.prunedMax, now: now, drop)
        guard !isLarge else { return }
        index = nil
        requests.shrink()
    }

    @inline(__always)
    private func forget(upTo count: Int, now: Instant, _ drop: (RememberedRequest) -> Void) {
        if unretried.advance(now: now, span: Self.retrySpan, latest: requests.latestVersion) {
            aged.advance(now: now, span: Self.age, latest: requests.latestVersion)
        }
        var left: Int = count
        while left > 0, mustForget, let oldest = requests.removeFirst() {
            forgotten = Swift.max(forgotten, oldest.version)
            mark(oldest, drop)
            left -= 1
        }
    }

    /// Whether the oldest request must go before another is added.
    private var mustForget: Bool {
        guard requests.count >= Limits.requestIDsPerSlotMin else { return false }
        let horizon: Version = requests.idCount >= Limits.idleRequestIDsMax ? unretried.passed : aged.passed
        return requests.idCount >= countMax || requests.oldestVersion <= horizon
    }

    private func mark(_ request: RememberedRequest, _ drop: (RememberedRequest) -> Void) {
        let old = request.request.isNamed ? clients.note(request) : coordinators.note(request)
        if let old { drop(old) }
    }

    /// Removes the requests of writes beyond `version`.
    package func undo(after version: Version) {
        while let latest = requests.latestVersion, latest > version { _ = requests.removeLast() }
        index = nil
        clients.undo(after: version)
        coordinators.undo(after: version)
    }

    /// The version of a remembered request, oldest first.
    func version(at index: Int) -> Version { requests.name(at: index).version }

    var marks: [RememberedRequest] { (clients.all + coordinators.all).sorted { $0.version < $1.version } }

    /// The table as it would be if it had forgotten all but its latest `count` ids.
    func tail(latest count: Int) -> CopyTail {
        let start: Int = requests.start(ofLatest: count)
        var highest: [UInt64: (number: UInt64, index: Int)] = [:]
        for index in 0..<start {
            let id: RequestID = requests.name(at: index).request
            // Ids come in rising runs from one origin. Only the last of a run can be the highest.
            if index + 1 < start, case let next = requests.name(at: index + 1).request, next.origin == id.origin,
                next.number >= id.number
            {
                continue
            }
            if id.number >= highest[id.origin]?.number ?? 0 { highest[id.origin] = (id.number, index) }
        }
        return CopyTail(
            requests: marks + (highest.values.map(\.index).sorted() + Array(start..<requests.count)).map { requests[$0] },
            forgotten: start == 0 ? forgotten : version(at: start - 1), unmarked: unmarked)
    }

    /// The table as of `version`, for a copy.
    package func tail(through version: Version) -> CopyTail {
        let isMarked = (clients.all + coordinators.all).allSatisfy { $0.version <= version }
        return CopyTail(
            requests: kept.filter { $0.version <= version }, forgotten: forgotten,
            unmarked: isMarked ? unmarked : UnmarkedRequests(clients: forgotten, coordinators: forgotten))
    }
}
