import TorcBase
import TorcModel
import TorcRequests
import TorcUV

/// The client's work, on its loop: each request goes to the node that leads its slot (`RingMap`), as far as there is a
/// connection to it; else to the home server, which sends it on.
///
///     home:  none ── request ──▶ connecting ──▶ connected
///             ▲                     │  ▲            │
///             └── no server left ───┘  └── broken ──┘   (only while requests wait, and no other connection stands)
///
/// - **The home server** is the first that answers, of those that the user named and then of those that the ring has. It also
///   answers what has no key. When it fails, one of the other connections takes its place.
/// - **Connections to leaders** are opened when a request is for them, and no request waits for that (`Session+Leaders`). A node
///   that this client cannot reach, for its address is good within the ring only, costs a hop, never an error or a wait.
/// - `waiting` may be sent to any server; there is something in it only while no home is connected.
final class Session {
    enum Home {
        case none
        case connecting(Dial)
        case connected(Connection)
    }

    let loop: Loop
    let options: ClientOptions
    var access: Access
    /// Nil once a server has answered.
    var lockout: Lockout?
    var servers: ServerList
    var home = Home.none
    /// All that stand, the home's too.
    var connections: [Connection] = []
    /// By the node's id.
    var routes: [String: Route] = [:]
    var map = RingMap()
    /// By this client, so that its reads at `one` never go back.
    var seen = SeenVersions(countMax: Slot.count)
    /// When the map was asked for; milliseconds on the loop's clock, 0: never.
    var askedAt: UInt64 = 0
    private var order = SlotOrder()
    private var waiting = Deque<Exchange>()
    private var hasHadRequest = false
    private(set) lazy var sideLines = SideLines(self)
    private(set) var ticker: Timer?
    private(set) var learner: Timer?

    init(_ loop: Loop, servers: [NodeAddress], options: ClientOptions, access: Access) {
        self.loop = loop
        self.options = options
        self.access = access
        self.servers = ServerList(servers)
        ticker = Timer(loop) { [unowned self] in onTick() }
        learner = Timer(loop) { [unowned self] in learn() }
        // What one turn brings for a server is one write.
        loop.onTurnEnd = { [unowned self] in for connection in connections { connection.flush() } }
    }

    var now: UInt64 { loop.now / 1_000_000 }

    /// For a request that starts now. `now` is rounded down, and no request may time out early.
    var newDeadline: UInt64 { now + 1 + options.timeout.milliseconds }

    var isIdle: Bool { waiting.isEmpty && connections.allSatisfy(\.isIdle) }

    var homeConnection: Connection? {
        if case .connected(let connection) = home { connection } else { nil }
    }

    /// Takes a request. Its time runs from now.
    func onRequest(_ exchange: Exchange) {
        var exchange = exchange
        exchange.deadline = newDeadline
        if case .none = home, waiting.isEmpty {
            if let lockout, !mayTry(after: lockout) { return exchange.fail(lockout.error) }
            servers.beginRound()
        }
        dispatch(exchange)
        if hasHadRequest, askedAt == 0 { map.expire() }
        hasHadRequest = true
        renewMap()
        connectIfNeeded()
        startTicking()
    }

    /// Ends all requests. Nothing calls back after it.
    func close() {
        loop.onTurnEnd = nil
        sideLines.close()
        ticker?.close()
        learner?.close()
        if case .connecting(let dial) = home { dial.cancel() }
        for case .opening(let dial?) in routes.values { dial.cancel() }
        home = .none
        let unanswered = connections.flatMap { $0.close() }
        connections = []
        for exchange in unanswered + order.removeHeld() + waiting.remove() {
            exchange.giveUp(.closed, "the client was closed")
        }
    }
}

// MARK: - Requests and answers

extension Session {
    /// Hands a request to the connection that it is to take.
    func dispatch(_ exchange: Exchange) {
        guard let home = homeConnection else { return waiting.append(exchange) }
        guard let slot = exchange.slot else { return home.add(exchange) }
        // Who leads nothing is there to be read from.
        let isForHome = exchange.readsAnyCopy && home.node.map { map.knows($0) && !map.leadsAny($0) } == true
        let connection = isForHome ? home : connectionToLeader(of: slot) ?? home
        guard let lane = exchange.lane else { return (talking(instead: connection) ?? connection).add(exchange) }
        if order.admit(exchange, of: lane, to: ObjectIdentifier(connection)) { connection.add(exchange) }
    }

    func dispatchWaiting() {
        for exchange in waiting.remove() { dispatch(exchange) }
    }

    /// Requests left their connection: what waited for them goes on.
    func release(_ exchanges: [Exchange]) -> [Exchange] {
        exchanges.flatMap { $0.lane.map { order.end($0) } ?? [] }
    }

    func onAnswer(_ answer: Answer, to exchange: Exchange, from connection: Connection) {
        servers.beginRound()
        lockout = nil
        let answer = seen.take(answer, to: exchange)
        switch exchange.asker {
        case .caller(let finish):
            connection.failures = 0
            if exchange.sendings > 1, answer.isTurnedAway, let error = answer.error {
                exchange.giveUp(error)
            } else {
                finish(.success(answer))
            }
        case .session(let question): onAnswer(answer, to: question, from: connection)
        case .sideLines: sideLines.onAlive(connection)
        case .nobody: break
        }
        guard let lane = exchange.lane else { return }
        if answer.isFromLeader, let node = answer.response.node { map.learn(node, leads: lane) }
        for next in order.end(lane) { dispatch(next) }
    }

    /// Ends what nobody could be asked in time.
    func giveUpWaiting(at time: UInt64) {
        for exchange in waiting.remove(where: { $0.deadline <= time }) + order.removeHeld(where: { $0.deadline <= time }) {
            exchange.giveUp(servers.denial ?? lockout?.error ?? TorcError(.unavailable, timedOut("no server could be asked")))
        }
    }

    /// Ends all that waits for a home.
    func giveUpWaiting(_ complaint: TorcError) {
        if complaint.denial != nil { lockout = Lockout(complaint, at: now, after: lockout) }
        for exchange in waiting.remove() { exchange.giveUp(complaint) }
    }

    var hasWaiting: Bool { !waiting.isEmpty }
}

extension Answer {
    /// Whether the node that it names has read or written the key, and did not refuse for itself.
    fileprivate var isFromLeader: Bool { response.isSuccess || isNotFound || isConflict }
}
