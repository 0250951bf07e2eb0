import TorcWire

/// The request rate and latency of this node's clients.
package final class ClientLoad {
    /// Each tick counts a share of the connections, so all are counted once a second.
    private static let ticksPerCount = 20

    private unowned let clients: Clients
    let sampler: RequestSampler
    /// Since the node started; those of the last second may be missing.
    var jsonRequests: UInt64 = 0
    private var recent = RecentLoad()
    private var recentErrors: RecentLoad = RecentLoad()
    private var ticks = 0

    package init(_ clients: Clients) {
        self.clients = clients
        sampler = RequestSampler(clients)
        sampler.onTime = { [unowned self] in recent.note(nanoseconds: $0, at: clients.loop.turnTime) }
    }

    /// To be called every 50 ms.
    package func onTick() {
        sampler.arm()
        clients.countRequests(ofPart: ticks % Self.ticksPerCount, of: Self.ticksPerCount)
        if ticks % Self.ticksPerCount == 0 {
            recent.note(count: requests, at: clients.loop.turnTime)
            recentErrors.note(count: errors, at: clients.loop.turnTime)
        }
        ticks += 1
    }

    /// The number of requests since the node started.
    package var requests: UInt64 { clients.redisServer.requestCount + jsonRequests + clients.httpServer.requestCount }

    /// Error replies to Redis clients, and HTTP responses of 500 and above.
    package var errors: UInt64 { clients.redisServer.errorCount + clients.httpServer.errorCount }

    /// The figures of the last ten seconds, for STATUS.
    package var figures: [StatusNotes.Figure] {
        let times = recent.microseconds(ofParts: [0.5, 0.99], at: clients.loop.turnTime)
        return [StatusNotes.Figure(name: "requests_per_second", value: Int64(clamping: recent.requestsPerSecond))]
            + zip(["p50_us", "p99_us"], times).map { StatusNotes.Figure(name: $0, value: Int64($1)) }
            + [StatusNotes.Figure(name: "errors_per_second", value: Int64(clamping: recentErrors.requestsPerSecond))]
    }
}
