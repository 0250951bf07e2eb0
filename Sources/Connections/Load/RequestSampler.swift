import TorcBase
import TorcInterface
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests

/// Times a sample of the requests, at no cost to the others.
///
///     idle ── a tick of the node ──▶ due ── the turn ends ──▶ armed ── a turn reads a request ──▶ sampling
///       ◀──────────────────────────────── the turn ends ───────────────────────────────────────────┘
///
/// While armed or sampling, it intercepts `Clients.requests`. It times the last request of each batch, which is usually one per
/// client in that turn, and checks for the answers at the end of each turn.
///
/// A time runs from when the turn read its first request to when the answer was written for the client, also where that had to
/// wait for the disk. What the kernel does before and after is not in it.
final class RequestSampler: RequestTaker {
    private enum Phase {
        case idle, due, armed
        /// In nanoseconds.
        case sampling(since: UInt64)
    }

    private struct Sample {
        let connection: ClientConnection
        let sequence: UInt64
        let series: Series
        let since: UInt64
        /// In `CommandTable.pages`, for a Redis command from the read buffer. Its conversation times the other commands.
        let command: Int?
    }

    /// The labels of one histogram.
    struct Series: Hashable {
        let speaks: ProtocolKind
        let requestClass: RequestClass
    }

    /// The most unanswered samples, which bounds the work at the end of a turn.
    private static let openMax = 32

    private unowned let clients: Clients
    private var phase = Phase.idle
    /// The real receiver of requests, while the sampler intercepts them.
    private var taker: (any RequestTaker)?
    private var samples: [Sample] = []
    private var hasSampled = false
    private(set) var times: [Series: DurationHistogram] = [:]

    /// The times for Prometheus, always in this order.
    var series: [(labels: [MetricsText.Label], times: DurationHistogram)] {
        [(ProtocolKind.resp, "redis"), (.json, "json"), (.http, "http")].flatMap { speaks, name in
            RequestClass.allCases.compactMap { requestClass in
                times[Series(speaks: speaks, requestClass: requestClass)].map {
                    ([("protocol", name), ("kind", requestClass.rawValue)], $0)
                }
            }
        }
    }

    /// Receives each latency, in nanoseconds.
    var onTime: (UInt64) -> Void = { _ in }

    init(_ clients: Clients) { self.clients = clients }

    /// Samples the next turn that has requests.
    func arm() {
        guard case .idle = phase, samples.count < Self.openMax else { return }
        phase = .due
        clients.isSampling = true
    }

    /// A request is read, or handed over.
    func begin() {
        guard case .armed = phase else { return }
        phase = .sampling(since: clients.loop.now)
        clients.isSampling = true
    }

    /// The answers of the turn have been written.
    func endTurn() {
        switch phase {
        case .idle, .armed: break
        case .due: standBefore()
        // The input may not have held a complete request.
        case .sampling: if hasSampled { stepAside() } else { awaitRequest() }
        }
        let now = clients.loop.now
        for index in samples.indices.reversed() where isOver(samples[index], at: now) { samples.remove(at: index) }
        clients.isSampling = !samples.isEmpty
    }

    /// Lets go of the node.
    func close() {
        stepAside()
        samples = []
        clients.isSampling = false
    }

    private func standBefore() {
        taker = clients.requests
        clients.requests = self
        hasSampled = false
        awaitRequest()
    }

    private func awaitRequest() {
        phase = .armed
        clients.awaitArrival()
    }

    private func stepAside() {
        if clients.requests === self { clients.requests = taker }
        taker = nil
        phase = .idle
    }

    private func isOver(_ sample: Sample, at now: UInt64) -> Bool {
        let connection = sample.connection
        guard connection.isOpen else { return true }
        guard connection.hasAnswered(sample.sequence) else { return false }
        times[sample.series, default: DurationHistogram()].note(nanoseconds: now - sample.since)
        onTime(now - sample.since)
        if let command = sample.command { clients.redisServer.noteDuration(ofCommand: command, nanoseconds: now - sample.since) }
        return true
    }

    private func note(_ token: UInt64, _ requestClass: RequestClass, command: Int? = nil) {
        let token = ClientToken(rawValue: token)
        guard case .sampling(let since) = phase, samples.count < Self.openMax,
            let connection = clients.connection(at: token.place)
        else { return }
        hasSampled = true
        samples.append(
            Sample(
                connection: connection, sequence: token.sequence,
                series: Series(speaks: connection.conversation.speaks, requestClass: requestClass), since: since,
                command: connection.conversation.speaks == .resp ? command : nil))
    }

    // MARK: Intercepted calls

    var isNearlyFull: Bool { taker?.isNearlyFull == true }

    func submitInPlace(
        _ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        begin()
        let count = taker?.submitInPlace(requests, token: token, hear) ?? 0
        guard count > 0 else { return 0 }
        note(token + UInt64(count - 1), RequestClass(requests[count - 1]), command: Self.command(of: requests[count - 1]))
        return count
    }

    private static func command(of request: RequestView) -> Int? {
        switch request.kind {
        case .get: CommandTable.find(ArraySlice("get".utf8))?.place
        case .set: CommandTable.find(ArraySlice("set".utf8))?.place
        // Its connection times a list.
        case .command(let command) where command.isList: nil
        case .command(let command):
            command.resp.withCommand(at: 0, bulkBytesMax: Limits.largeValueBytes) { arguments, _ in
                CommandTable.find(arguments[0])?.place ?? -1
            }
        case .other: nil
        }
    }

    func submit(
        _ operation: Operation, key: [UInt8], slot: Slot?, consistency: Consistency, token: UInt64, request: ClientRequest?
    ) {
        begin()
        if !Self.mayWait(operation) { note(token, RequestClass(operation)) }
        taker?.submit(operation, key: key, slot: slot, consistency: consistency, token: token, request: request)
    }

    func submit(_ bundle: CommandBundle, mayShare: Bool, token: UInt64) {
        begin()
        note(token, bundle.isWrite ? .write : .read)
        taker?.submit(bundle, mayShare: mayShare, token: token)
    }

    /// Blocking commands are expected to be slow, and are not sampled.
    private static func mayWait(_ operation: Operation) -> Bool {
        guard case .procedure(let procedure) = operation else { return false }
        return procedure.commands.first.flatMap { CommandTable.find($0.slice(0)) }?.mayWait == true
    }

    func giveBack(_ procedure: Procedure, in slot: Slot) { taker?.giveBack(procedure, in: slot) }
    func abandonRequests(before ends: [UInt64]) { taker?.abandonRequests(before: ends) }
    func onConnectionOpened(token: UInt64) { taker?.onConnectionOpened(token: token) }
    func endWaiting(_ token: UInt64) { taker?.endWaiting(token) }
    func hasBlocked(_ token: UInt64) -> Bool { taker?.hasBlocked(token) ?? false }
    func isWaiting(_ token: UInt64) -> Bool { taker?.isWaiting(token) ?? false }
    func prefetch(_ requests: UnsafeBufferPointer<RequestView>) { taker?.prefetch(requests) }
}
