import TorcBase
import TorcModel
import TorcReplication

/// The unanswered requests of this node's clients, by ascending number.
///
/// A plain request is kept only as a reference into its message or log entry. It becomes a `RequestInFlight` if it needs a retry or a
/// timeout.
struct RequestsInFlight {
    private enum Item {
        /// Forwarded in a batch, at offset `place`.
        case sent(SentRequests, place: Int, token: UInt64, predecessor: UInt64)
        case entered(EnteredRequest)
        case opened(RequestInFlight)

        func isDue(by time: Instant) -> Bool {
            switch self {
            case .sent(let sent, _, _, _): sent.deadline <= time
            case .entered(let request): request.deadline <= time
            case .opened: true
            }
        }
    }

    private let me: NodeID
    private var items = RequestWindow<Item>()

    init(of me: NodeID) { self.me = me }

    var next: UInt64 { items.next }
    var count: Int { items.count }
    var oldest: UInt64? { items.oldest }

    mutating func append(_ request: RequestInFlight) { items.append(.opened(request)) }
    mutating func append(_ place: Int, in sent: SentRequests, token: UInt64, behind predecessor: UInt64 = 0) {
        items.append(.sent(sent, place: place, token: token, predecessor: predecessor))
    }
    mutating func append(_ request: EnteredRequest) { items.append(.entered(request)) }

    /// See `RequestWindow`.
    mutating func reserve() { items.reserve() }
    mutating func setAside(_ number: UInt64) { items.setAside(number) }
    mutating func fill(_ number: UInt64, with request: RequestInFlight) { items.fill(number, with: .opened(request)) }

    subscript(number: UInt64) -> RequestInFlight? {
        mutating get {
            guard let item = items[number] else { return nil }
            if case .opened(let request) = item { return request }
            guard let request = opened(item) else { return nil }
            items[number] = .opened(request)
            return request
        }
    }

    /// - Returns: its token, and its `RequestInFlight` if it has one; nil if it was already answered.
    mutating func remove(_ number: UInt64) -> (token: UInt64, request: RequestInFlight?)? {
        switch items.remove(number) {
        case .sent(_, _, let token, _): (token, nil)
        case .entered(let request): (request.token, nil)
        case .opened(let request): (request.token, request)
        case nil: nil
        }
    }

    /// The numbers of the matching requests, ascending.
    /// - Parameter time: plain requests with a later deadline are skipped.
    mutating func numbers(dueBy time: Instant? = nil, where matches: (RequestInFlight) -> Bool) -> [UInt64] {
        let numbers = items.numbers { item in time.map { item.isDue(by: $0) } ?? true }
        return numbers.filter { self[$0].map(matches) ?? false }
    }

    /// The numbers of those that wait to be sent, ascending.
    func waiting() -> [UInt64] {
        items.numbers { if case .opened(let request) = $0 { request.target == nil } else { false } }
    }

    /// The request's target and deadline; nil if it is answered or stalled.
    func whereabouts(_ number: UInt64) -> (node: NodeID, deadline: Instant)? {
        switch items[number] {
        case .sent(let sent, _, _, _): (sent.node, sent.deadline)
        case .entered(let request): (me, request.deadline)
        case .opened(let request): request.target.map { ($0, request.deadline) }
        case nil: nil
        }
    }

    func contains(_ number: UInt64) -> Bool { items.contains(number) }

    /// 0 if it follows no request, and nil if it is not in flight.
    @inline(__always)
    func predecessor(of number: UInt64) -> UInt64? {
        items.read(number) {
            switch $0 {
            case .sent(_, _, _, let predecessor): predecessor
            case .entered: 0
            case .opened(let request): request.predecessor
            }
        }
    }

    /// Whether it is a read whose predecessor is in flight.
    @inline(__always)
    func isBehindAnother(_ number: UInt64) -> Bool { predecessor(of: number).map { $0 != 0 && contains($0) } ?? false }

    private func opened(_ item: Item) -> RequestInFlight? {
        switch item {
        case .sent(let sent, let place, let token, let predecessor):
            let request: RequestInFlight? = RequestInFlight(token: token, sent, at: place)
            request?.predecessor = predecessor
            return request
        case .entered(let request): return RequestInFlight(request, at: me)
        case .opened(let request): return request
        }
    }
}
