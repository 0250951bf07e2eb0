import TorcBase
import TorcConnections
import TorcModel
import TorcProtocol
import TorcUV

/// The state that a node's HTTP connections share.
///
/// Since connections are limited, it closes those that leave a request unfinished, and those that stay idle, as browsers' do.
package final class HTTPNode: ProtocolServer {
    /// Timeouts, in milliseconds of the loop's clock.
    struct Patience {
        /// For the head of a request, from its first byte on.
        var head: UInt64 = 10_000
        /// For the next piece of a body.
        var body: UInt64 = 30_000
        /// For the next request.
        var idle: UInt64 = 75_000
    }

    private static let lookInterval = Duration.seconds(1)

    package var rules = BrowserRules()
    /// True if requests are redirected to the key's leader by default.
    package var redirects = false
    /// Calls `take` once with the JSON of the answer, possibly at once.
    package var insights: ((InsightRequest, KeyVisibility, _ take: @escaping ([UInt8]) -> Void) -> Void)?
    var patience = Patience()
    unowned let clients: Clients
    /// In milliseconds since 1970.
    package let startedAt: UInt64
    private var conversations: [Int: HTTPConversation] = [:]
    private var timer: Timer?
    private var writer = HTTPResponseWriter()
    private(set) var events: HTTPEvents!
    /// The count of responses by status, and the durations of requests by method.
    private(set) var responses: [Int: UInt64] = [:]
    private(set) var durations: [String: DurationHistogram] = [:]
    /// Counts only requests for keys, so that monitoring does not show as load.
    package var requestCount: UInt64 = 0

    package init(_ clients: Clients) {
        self.clients = clients
        startedAt = clients.loop.walltime
        events = HTTPEvents(self)
        timer = Timer(clients.loop) { [unowned self] in endIdle() }
    }

    /// Responses with a status of 500 or above.
    package var errorCount: UInt64 { responses.reduce(0) { $1.key >= 500 ? $0 + $1.value : $0 } }

    package func makeConversation(place: Int, firstSequence: UInt64) -> any Conversation {
        HTTPConversation(self, place: place, firstSequence: firstSequence)
    }

    func add(_ conversation: HTTPConversation) {
        if conversations.isEmpty { timer?.start(after: Self.lookInterval, every: Self.lookInterval) }
        conversations[conversation.place] = conversation
    }

    func remove(_ conversation: HTTPConversation) {
        guard conversations[conversation.place] === conversation else { return }
        conversations[conversation.place] = nil
        events.remove(conversation.place)
        if conversations.isEmpty { timer?.stop() }
    }

    package func close() {
        timer?.close()
        timer = nil
        conversations = [:]
        events.close()
    }

    private func endIdle() {
        let now = clients.loop.turnTime
        for (place, conversation) in conversations {
            guard let connection = clients.connection(at: place) else { continue }
            if conversation.gate.isExpired, !clients.access.set(nil, of: connection) { connection.close() }
            guard !conversation.isBlocked else { continue }
            let silent = now - min(now, max(connection.lastRead, connection.lastTaken))
            if let since = conversation.headSince, now - since >= patience.head {
                connection.dropInput("the head of the request did not come within \(patience.head / 1_000) s")
            } else if conversation.isWithinMessage {
                guard silent >= patience.body else { continue }
                connection.dropInput("nothing more of the request came for \(patience.body / 1_000) s")
            } else if silent >= patience.idle {
                connection.close()
            }
        }
    }

    // MARK: Answers

    func write(_ response: HTTPResponse, to exchange: HTTPExchange, at now: Timestamp, into output: inout Output) {
        responses[response.status.rawValue, default: 0] += 1
        writer.write(response, to: exchange, at: now, into: &output)
    }

    /// Writes a response with a small value.
    func write(_ value: EntryView, to exchange: HTTPExchange, at now: Timestamp, into output: inout Output) {
        responses[HTTPStatus.ok.rawValue, default: 0] += 1
        writer.write(value, to: exchange, at: now, into: &output)
    }

    func note(_ method: String, nanoseconds: UInt64) {
        durations[method, default: DurationHistogram()].note(nanoseconds: nanoseconds)
    }

    /// The response to a client that exceeds the connection limit.
    package func refusal(_ reason: String) -> [UInt8] {
        var output = Output()
        let response = HTTPResponse(HTTPFault(.serviceUnavailable, reason, closes: true, isPassing: true))
        write(response, to: .last, at: Timestamp(milliseconds: clients.loop.walltime), into: &output)
        return output.bytes
    }

    /// Whether the ring has a node at an address of this name.
    func isNode(_ name: String) -> Bool {
        clients.ring?.nodes.contains { $0.address.host.lowercased() == name } ?? false
    }

    /// The leader's address, if the client should be redirected there.
    func leaderElsewhere(of slot: Slot, for request: HTTPKeyRequest) -> NodeAddress? {
        guard redirects || request.redirects, let ring = clients.ring, let leader = ring.configuration(of: slot)?.primary,
            leader != ring.member, ring.isAlive(leader.node)
        else { return nil }
        return ring.record(of: leader.node)?.address
    }

    /// An overview of the routes, in plain text.
    func help(namesNode: Bool) -> HTTPResponse {
        HTTPResponse(.ok, .text, Array(Self.helpText(namesNode ? " \(clients.node)" : "").utf8))
    }

    private static func helpText(_ name: String) -> String {
        """
        Torc node\(name)

          GET PUT DELETE /kv/KEY                   the body is the value; ?ttl=SECONDS&consistency=one|quorum|all&database=N
          POST /kv/KEY?op=incr&by=N                or ?op=append
          GET /kv?prefix=TEXT&limit=N&cursor=TEXT  keys
          GET /collections/KEY?limit=N&cursor=TEXT elements of a hash, list, set, sorted set or stream
          POST /command                            the body is a command of Redis: ["RPUSH","jobs","a"]
          GET /cluster                             the ring; /cluster/ring: its slots; /cluster/explain?key=KEY: one key
          GET /cluster/events                      the ring as it changes
          GET /cluster/timeline                    load, latency and failovers of the last day; /cluster/timeline/hour: in finer steps
          GET /cluster/hot-keys                    the busiest keys; also /cluster/slow-commands and /cluster/largest-keys
          GET /cluster/plan?leave=ID               what would move; also join=ID, replicas=N, slot=N&copies=ID,ID
          GET /cluster/settings                    copies of a key, slots placed by hand; /cluster/history: what became of the ring
          POST /cluster/drain?id=ID                moves leadership away from a node; &cancel=true ends that
          POST /cluster/replicas?copies=N          more copies, or fewer; /cluster/move?slot=N&copies=ID,ID: a slot by hand
          POST /cluster/leave?id=ID                has that node leave; GET: how far it has come, and who has its slots
          GET /cluster/slots/FIRST-LAST            what is in them, for a backup; POST /cluster/entries restores it
          POST /login                              a token for user and password, where the ring has users
          GET /metrics                             for Prometheus
          GET /healthz                             whether this node serves its keys

        A browser shows the ring here. docs/using/http.md has the rest.

        """
    }
}
