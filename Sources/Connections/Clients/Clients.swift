import TorcAdmin
import TorcInterface
import TorcModel
import TorcProtocol
import TorcRedis
import TorcRequests
import TorcUV

/// Owns the client connections, submits their requests and returns the answers.
///
/// At the end of a turn, call `serveArrivals` first and `flush` last. `flush` submits no request, so every request belongs to a turn that
/// has yet to end.
package final class Clients {
    /// This node, as named in the answers that it gives itself.
    package let node: NodeID
    package let limits: ClientLimits
    /// Without these, requests are answered as unavailable.
    package var requests: (any RequestTaker)?
    package var desk: (any NodeDesk)?
    /// Called before requests are submitted, to update the node's clock.
    package var willHandOver: () -> Void = {}
    package let loop: Loop
    /// The ring's layout. It is settled before `access` lets any request at a key, but connections may be older than that.
    /// It is never `auto`: such a ring changes between `oneShard` and `sharded`.
    package var layout: DatabaseLayout = .sharded {
        didSet {
            guard layout != oldValue else { return }
            for connection in connections { connection.conversation.followLayout() }
        }
    }
    /// The order of connections that have not chosen one.
    package var pipelineOrder: PipelineOrder = .strict
    /// True if the ring is one shard that is about to split.
    package var isSplitDue: Bool = false
    /// Nil before the node has started and after it has stopped.
    package unowned var ring: (any RingView)?
    /// The ring's time of day, or nil before the node has started.
    package var time: Timestamp?
    /// Handlers, by token, for requests whose outcome matters even if their connection has closed.
    package var orphans: [UInt64: (Outcome) -> Void] = [:]
    private(set) var redisServer: (any CommandServer)!
    private(set) var httpServer: (any ProtocolServer)!
    /// Logins and permissions.
    package private(set) var access: Access!
    package private(set) var pauses: PauseRecovery!
    package private(set) var abandoned: AbandonedRequests!
    private(set) var intake: Intake!
    /// Request counts and latencies.
    package private(set) var load: ClientLoad!
    /// Nil unless somebody has recently asked for the hot keys.
    package var keySampler: KeySampler?
    /// True if the sampler must be called at the end of this turn.
    var isSampling = false
    /// Whether messages or invalidations wait for the end of this turn, or commands are being timed.
    package var hasRedisWork = false
    package private(set) var places = ClientPlaces()
    package var count: Int { places.count }
    /// The current limit, which is at most that of `limits`.
    package var clientsMax: Int
    /// The buffered input of all connections.
    package private(set) var inputBytes = 0
    package private(set) var room: AnswerRoom
    /// Buffered input and unread answers.
    package var memoryBytes: Int { inputBytes + room.unreadBytes }
    /// Receives warnings for the log.
    package var onWarning: ((String) -> Void)?
    /// Clients that were refused at the connection limit.
    package private(set) var refusedCount: UInt64 = 0
    package var traffic: ClientTraffic = ClientTraffic()

    private let parser = JSONRequestParser()
    /// Connections with something to do at the end of the turn.
    private var touched: [ClientConnection] = []
    private var line: ServingLine
    private var arrivals = Arrivals()
    /// How many arrivals are served together. It is 1 while the sampler waits for a request to time.
    private var arrivalsMax = Arrivals.countMax
    private var nextTurn: Timer?
    /// Connections with unread answers, and the timer that checks them.
    private var slowReaders: [ClientConnection] = []
    private var watch: Timer?
    var complaints = Complaints()

    package init(_ loop: Loop, node: NodeID, limits: ClientLimits = ClientLimits()) {
        precondition(limits.clientsMax <= ClientToken.placesMax)
        self.loop = loop
        self.node = node
        self.limits = limits
        clientsMax = limits.clientsMax
        room = AnswerRoom(limits)
        line = ServingLine(loop, timeMax: limits.servingTimeMax)
        access = Access(self)
        pauses = PauseRecovery(self)
        abandoned = AbandonedRequests(self)
        intake = Intake(self)
        load = ClientLoad(self)
        nextTurn = Timer(loop) { [unowned self] in goOn() }
        watch = Timer(loop) { [unowned self] in lookAtSlowReaders() }
    }

    deinit {
        access.close()
        pauses.close()
        abandoned.close()
        intake.close()
        nextTurn?.close()
        watch?.close()
    }

    /// Must be called before the loop runs.
    package func attach(redis: any CommandServer, http: any ProtocolServer) { (redisServer, httpServer) = (redis, http) }

    /// Takes over a connection.
    /// - Parameters:
    ///   - firstBytes: the input that was read to detect its protocol.
    ///   - asReplica: whether it came to the read-only port.
    package func admit(_ stream: TorcUV.Stream, firstBytes: [UInt8], kind: ProtocolKind, asReplica: Bool = false) {
        guard kind != .tls && kind != .peer else { return refuseForeign(stream, kind) }
        guard count < clientsMax || count < ClientToken.placesMax && access.makeRoom() else {
            refusedCount += 1
            return refuse(stream, kind)
        }
        let (place, firstSequence) = places.take()
        let connection = ClientConnection(stream, clients: self, place: place, conversation(kind, place, firstSequence))
        places.fill(place, with: connection)
        requests?.onConnectionOpened(token: ClientToken(place: place, sequence: firstSequence).rawValue)
        if kind == .resp { redisServer.onAdmitted(connection, asReplica: asReplica) }
        connection.start(firstBytes: firstBytes)
    }

    /// Serves the input that was left for the end of this turn.
    package func serveArrivals() {
        // Serving may add new arrivals.
        var arrived = Arrivals()
        swap(&arrived, &arrivals)
        arrived.serve(by: self)
        // Its memory is used again.
        if arrivals.isEmpty { swap(&arrived, &arrivals) }
    }

    /// Whether any connection has been served in this turn.
    package var areAnyTouched: Bool { !touched.isEmpty }

    /// Writes the answers of this turn: one write for each connection.
    package func flush() {
        if hasRedisWork { redisServer.willWriteReplies() }
        writeTouched()
        if hasRedisWork {
            // Published messages leave after the replies, so that no client waits for a thousand writes to subscribers.
            redisServer.didWriteReplies()
            writeTouched()
        }
        line.endTurn()
        if !line.isEmpty { nextTurn?.start(after: .zero) }
        if isSampling { load.sampler.endTurn() }
    }

    private func writeTouched() {
        guard !touched.isEmpty else { return }
        for connection in touched { connection.endTurn() }
        touched.removeAll(keepingCapacity: true)
    }

    /// Closes every connection, answered or not, and releases the node.
    package func closeAll() {
        load.sampler.close()
        requests = nil
        desk = nil
        willHandOver = {}
        ring = nil
        redisServer.close()
        nextTurn?.close()
        nextTurn = nil
        watch?.close()
        watch = nil
        httpServer.close()
        access.close()
        pauses.close()
        abandoned.close()
        intake.close()
        for connection in connections { connection.close() }
        redisServer.didWriteReplies()
        _ = line.take()
    }

    // MARK: - For the connections

    /// - Returns: how many were submitted; 0 if the node is stopping.
    package func submitInPlace(
        _ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        willHandOver()
        let count: Int = self.requests?.submitInPlace(requests, token: token, hear) ?? 0
        keySampler?.note(requests, count: count)
        return count
    }

    /// - Parameter name: the client's own id for a write, if it gave one.
    package func submit(
        _ operation: Operation, key: [UInt8], slot: Slot, consistency: Consistency, name: RequestName? = nil, token: UInt64
    ) {
        guard let requests else {
            let reason = "this node stops"
            return complete(token, with: name?.isRetry == true ? .unknown(reason) : .unavailable(reason), servedBy: node)
        }
        willHandOver()
        keySampler?.note(operation, key: key, slot: slot)
        requests.submit(
            operation, key: key, slot: slot, consistency: consistency, token: token, request: name.map(ClientRequest.init))
    }

    package func submit(_ bundle: CommandBundle, mayShare: Bool, token: UInt64) {
        guard let requests else { return complete(token, with: .unavailable("this node stops"), servedBy: node) }
        willHandOver()
        keySampler?.note(bundle)
        requests.submit(bundle, mayShare: mayShare, token: token)
    }

    /// Runs a Redis command for a JSON or HTTP client. The token may be completed before this returns.
    /// - Parameter rights: the caller's ACL, or nil if unrestricted.
    package func submit(
        _ command: LoneCommand, consistency: Consistency, name: RequestName? = nil, rights: Rights?, token: UInt64
    ) {
        redisServer.submit(command, consistency: consistency, name: name, rights: rights, token: token)
    }

    /// The number of blocked clients, in all protocols.
    package var waitingCount: Int { connections.count { $0.conversation.isWaiting } }

    /// Unblocks a blocking command. It may be answered before this returns.
    package func endWaiting(_ token: UInt64) {
        willHandOver()
        requests?.endWaiting(token)
    }

    package func prefetch(_ requests: UnsafeBufferPointer<RequestView>) { self.requests?.prefetch(requests) }

    /// - Parameter ask: must ensure that `token` is answered.
    package func ask(_ token: UInt64, _ ask: (any NodeDesk) -> Void) {
        guard let desk else { return complete(token, with: .unavailable("this node stops"), servedBy: node) }
        ask(desk)
    }

    /// The connections, in no order.
    package var connections: some Sequence<ClientConnection> { places.connections }

    package func connection(at place: Int) -> ClientConnection? { places.connection(at: place) }

    func arrive(_ connection: ClientConnection) {
        arrivals.add(connection)
        if arrivals.count >= arrivalsMax { onManyArrivals() }
    }

    private func onManyArrivals() {
        guard arrivalsMax == 1 else { return serveArrivals() }
        arrivalsMax = Arrivals.countMax
        load.sampler.begin()
    }

    /// Makes the sampler time the next request that arrives alone.
    func awaitArrival() { arrivalsMax = 1 }

    func touch(_ connection: ClientConnection) {
        guard !connection.isTouched else { return }
        connection.isTouched = true
        touched.append(connection)
    }

    /// A connection's buffered input has changed.
    func countInput(_ change: Int) {
        inputBytes += change
        while change > 0, inputBytes > limits.inputBytesMax, let silent = longestSilent {
            silent.dropInput("this node holds \(inputBytes) bytes of unfinished requests, its limit; send it again")
        }
    }

    /// Among the connections that buffer much.
    private var longestSilent: ClientConnection? {
        connections.filter(\.mayBeDropped).min { $0.lastRead < $1.lastRead }
    }

    /// A connection's unread answers have changed.
    func countUnread(_ change: Int) {
        room.unreadBytes += change
        while change > 0, room.isUsedUp, let slowest = slowReaders.max(by: { $0.unreadBytes < $1.unreadBytes }) {
            drop(slowest, "\(slowest.unreadBytes) bytes of answers wait for it to read them")
        }
    }

    /// Starts watching a connection with unread answers.
    package func watch(_ connection: ClientConnection) {
        if slowReaders.isEmpty { watch?.start(after: AnswerRoom.lookInterval, every: AnswerRoom.lookInterval) }
        slowReaders.append(connection)
    }

    func forgetSlowReader(_ connection: ClientConnection) { slowReaders.removeAll { $0 === connection } }

    private func lookAtSlowReaders() {
        let now = loop.turnTime
        let looked = slowReaders
        slowReaders = []
        slowReaders = looked.filter { $0.look() } + slowReaders
        if slowReaders.isEmpty { watch?.stop() }
        guard room.isShort else { return }
        for silent in slowReaders.filter({ room.isStuck($0.unreadBytes, for: now - $0.lastTaken) }) {
            drop(silent, "\(silent.unreadBytes) bytes of answers wait for it, and it reads none of them")
        }
    }

    func goOnNextTurn(_ connection: ClientConnection) { line.add(connection) }

    /// Whether the bulk senders have had their share of this turn.
    var isTurnFull: Bool { line.isTurnFull }

    /// Whether another bulk sender can be served in this turn.
    var hasTime: Bool { line.hasTime }

    package func remove(_ place: Int) {
        load.jsonRequests += places.countJSONRequests(at: place)
        places.remove(place)
        access.remove(place)
    }

    /// Requests over JSON since they were counted last, of each connection whose place is `part` modulo `parts`.
    func countRequests(ofPart part: Int, of parts: Int) {
        for place in stride(from: part, to: places.end, by: parts) {
            load.jsonRequests += places.countJSONRequests(at: place)
        }
    }

    // MARK: - Inside

    /// Serves the waiting bulk senders, and always at least one. A connection that yields again goes to the back.
    private func goOn() {
        guard !line.isEmpty else { return }
        let connections = line.take()
        var served = 0
        repeat {
            connections[served].hasPlaceInLine = false
            connections[served].goOn()
            served += 1
        } while served < connections.count && !isTurnFull
        line.putBack(connections[served...])
    }

    private func conversation(_ kind: ProtocolKind, _ place: Int, _ first: UInt64) -> any Conversation {
        switch kind {
        case .resp: redisServer.makeConversation(place: place, firstSequence: first)
        case .http: httpServer.makeConversation(place: place, firstSequence: first)
        case .json, .tls, .peer: JSONConversation(clients: self, place: place, firstSequence: first, parser: parser)
        }
    }
}
