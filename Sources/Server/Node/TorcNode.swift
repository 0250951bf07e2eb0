import Glibc
import TorcAdmin
import TorcBase
import TorcCluster
import TorcConnections
import TorcCrypto
import TorcHTTPServer
import TorcModel
import TorcProtocol
import TorcRedisServer
import TorcStorage
import TorcStore
import TorcUV

/// A node as a process: the sockets, files, timers and signals of a `RingNode`, on one loop. It owns no
/// policy.
///
/// One turn: what the last wait brought is given to the node, with the time first; then `endTurn` gives it what came in
/// small pieces, and has the turn closed and everything that was said in it written, one write for each connection.
final class TorcNode {
    /// Longer turns are logged.
    private static let turnTimeMax = Duration.milliseconds(200)

    let options: NodeOptions
    let log: Logger
    let loop: Loop
    let identity: Identity
    /// As others reach it.
    let address: NodeAddress
    let sockets: NodeSockets
    let store: any Store
    let directSync: DirectSync?
    let descriptors: Descriptors
    let trust: Trust
    let book: AddressBook
    let clients: Clients
    let redis: RedisNode
    let http: HTTPNode
    let clientAddresses: ClientAddresses
    private let readOnlyListeners: [Listener]
    var sentinel: (port: SentinelPort, acceptor: Acceptor)?
    // They speak to this object, so they are made when it is there (`wire`).
    private(set) lazy var ringNode = makeRingNode()
    private(set) lazy var links = Links(loop: loop, book: book, trust: trust, owner: self)
    private(set) lazy var acceptor = makeAcceptor()
    private lazy var standbyFinisher: StandbyFinisher = StandbyFinisher(in: self, on: loop)
    private(set) lazy var notes: RingNotes = RingNotes(ringNode)
    private(set) lazy var insights: Insights = Insights(self)
    private(set) lazy var topology: SentinelTopology = SentinelTopology(
        of: self, names: options.sentinel.names, downAfter: options.failoverAfter)
    private lazy var rotation: SecretRotation = SecretRotation(self)
    private(set) lazy var secretDesk = SecretDesk(self, rotation: rotation)
    private(set) lazy var automaticSecret: AutomaticSecret = AutomaticSecret(self, rotation: rotation)
    private(set) lazy var enroller: Enroller = Enroller(self)
    /// Not made without a secret, so that OpenSSL is not set up.
    lazy var seal = PacketSeal(ownAddress: address.description)
    private lazy var ticker = Timer(loop) { [unowned self] in onTick() }
    /// Nil once the ticker has fired.
    private var tickerDueAt: Instant?
    /// Goes off where the node wants a turn and nothing else brings one.
    private let turner: Timer
    private var turnerDueAt: Instant = .zero

    /// The latest answer about the leaders of all slots: when many change, many clients ask.
    var latestLeaders: (text: [UInt8], madeAt: Instant)?
    /// Whether a plan is being computed.
    var isPlanning = false
    /// Where the next start in this process is to join, after this one has discarded its ring.
    var nextSeed: NodeAddress?
    var protectionTold = ""
    var signals: [Signal] = []
    /// The connections that were open when the node was cut off; nil while it is not.
    var connectionsBeforeIsolation: [ClientConnection]?
    private var largePages = LargePages()
    private(set) var memory: MemoryBound
    private(set) var activity: RecentActivity = RecentActivity()
    private var clock = TurnClock()
    /// Those of `noteSlowTurn`.
    private(set) var slowTurns: UInt64 = 0

    /// A list of listeners is empty if the node has no such port.
    init(
        options: NodeOptions, log: Logger, loop: Loop, identity: Identity, address: NodeAddress, sockets: NodeSockets,
        store: any Store, descriptors: Descriptors, trust: Trust, clientAddresses: ClientAddresses, sentinelListeners: [Listener],
        readOnlyListeners: [Listener]
    ) {
        self.options = options
        self.log = log
        self.loop = loop
        self.identity = identity
        self.address = address
        self.sockets = sockets
        self.store = store
        directSync = (store as? DiskStore)?.directSync
        memory = MemoryBound(memoryBytes: (store as? any MeasuredStore)?.memoryBytesMax ?? .max)
        self.descriptors = descriptors
        self.trust = trust
        book = AddressBook(loop)
        var limits: ClientLimits = ClientLimits()
        limits.clientsMax = descriptors.clientsMax(nodes: 1)
        limits.boundOutput(to: options.outputBufferBytes, of: Memory.available)
        clients = Clients(loop, node: identity.node, limits: limits)
        (redis, http) = (RedisNode(clients), HTTPNode(clients))
        clients.attach(redis: redis, http: http)
        turner = Timer(loop) {}
        self.clientAddresses = clientAddresses
        self.readOnlyListeners = readOnlyListeners
        wire()
        openSentinelPort(sentinelListeners)
    }

    private func makeAcceptor() -> Acceptor {
        let desk: EnrolmentDesk = EnrolmentDesk(self, startedAt: TurnClock.read(loop))
        let acceptor: Acceptor = Acceptor(
            loop, sockets.listeners + readOnlyListeners, log: log, trust: trust, silentMin: descriptors.doorMax,
            clientsToCome: { [unowned self] in clients.clientsMax - clients.count },
            onPeer: { [unowned self] in links.accept($0, firstBytes: $1, secret: $2) },
            onKnown: { [unowned self] in take($0, $1, $2) })
        acceptor.onEnrolment = desk.serve
        return acceptor
    }

    private func makeRingNode() -> RingNode {
        RingNode(
            settings, store: store, host: self, replies: clients, ring: identity.folder?.ring,
            incarnation: identity.folder?.incarnation ?? 0, seed: .random(in: 0 ... .max),
            origin: .random(in: 1 ... .max), now: TurnClock.read(loop))
    }

    private var settings: NodeSettings {
        var settings = NodeSettings(member: identity.member, address: address)
        settings.hasChosenID = options.id != nil
        settings.zone = options.zone
        settings.weight = UInt16(options.weight)
        if options.role == .reader { settings.becomeReader(lagMax: options.maxLag) }
        if options.role == .gateway { settings.becomeGateway() }
        settings.replicas = options.replicas
        settings.layout = options.foundingLayout
        settings.clusterCommands = options.clusterCommands
        settings.parameters = options.parameters
        settings.storedLayout = identity.folder?.layout ?? .sharded
        settings.redirectsClients = options.redisCluster
        settings.evictAfter = options.evictAfter
        settings.leaveTimeout = options.leaveTimeout
        settings.replication.failoverAfter = options.failoverAfter
        settings.replication.transferRate = options.transferRate
        if options.transferRate == 0 { settings.replication.transferUnpaced() }
        settings.replication.backlogBytesMax = options.backlogBytes ?? Limits.backlogBytesMax
        if let store = store as? any MeasuredStore {
            settings.serving.snapshotBytesMax = store.memoryBytesMax / 4
            if options.backlogBytes == nil { settings.replication.largeBacklogBytesMax = store.memoryBytesMax / 8 }
        }
        settings.serving.feedBytesMax = settings.replication.backlogBytesMax
        settings.serving.feedBurstBytesMax = settings.replication.largeBacklogBytesMax
        settings.place = identity.place
        settings.applyTestVariables()
        return settings
    }

    private func wire() {
        clients.requests = ringNode.coordinator
        wireProcedures()
        clients.desk = self
        clients.willHandOver = { [unowned self] in _ = now }
        clients.onWarning = { [log] in log.warning($0) }
        clients.ring = self
        wireChannels()
        wireUsers()
        redis.redirects = options.redisCluster
        redis.answersClusterProbes = options.clusterCommands == .yes
        redis.allowsDebug = options.debugCommand
        http.rules = BrowserRules(origin: options.httpCORS, hosts: options.httpHosts)
        http.redirects = options.httpRedirect
        http.insights = { [unowned self] in insights.serve($0, for: $1, $2) }
        ringNode.onPause = { [unowned self] in
            clients.pauses.begin()
            ringNode.refreshUsers { [clients] in clients.pauses.release() }
        }
        ringNode.onAdministered = { [unowned self] in clients.complete($0, with: $1) }
        for datagram in sockets.datagrams {
            datagram.onReceive = { [unowned self] in receivePacket(Array($0), from: $1) }
        }
        loop.onTurnEnd = { [unowned self] in endTurn() }
        _ = acceptor
        ticker.start(after: .zero)
    }

    private func take(_ stream: Stream, _ firstBytes: [UInt8], _ kind: ProtocolKind) {
        _ = now
        guard stream.isEncrypted || !options.tlsOnly else { return takePlain(stream, firstBytes, kind) }
        guard readOnlyPort != nil, stream.localAddress?.port != boundAddress.port else {
            return clients.admit(stream, firstBytes: firstBytes, kind: kind)
        }
        guard let refusal = kind.refusal(atRedisPort: "read-only port") else {
            return clients.admit(stream, firstBytes: firstBytes, kind: kind, asReplica: true)
        }
        stream.write(Array(refusal.utf8))
        acceptor.dismiss(stream)
    }

    /// As bound, for the ready line.
    var boundAddress: SocketAddress { sockets.address }
    var readOnlyPort: UInt16? { readOnlyListeners.first?.address.port }

    // MARK: Time

    /// The time; the node hears of it before the first input of a turn.
    var now: Instant {
        if clock.begin(loop) {
            let node = ringNode
            if clock.time.since(node.now) >= AbandonedRequests.waitMin { clients.abandoned.onGap() }
            node.onTime(clock.time, Timestamp(milliseconds: loop.walltime))
            clients.time = node.replicator.wallTime
        }
        return clock.time
    }

    private func onTick() {
        tickerDueAt = nil
        clock.end()
        _ = now
        ringNode.onTick()
        guard ringNode.phase != .over else { return }
        if ringNode.mayFound { foundRing() }
        links.onTick(ringNode.ticks)
        followIsolation()
        secretDesk.onTick()
        automaticSecret.onTick()
        if ringParameters.standby == .yes, configuration(of: RingNote.slot)?.primary.node == ownID {
            standbyFinisher.onTick(now: now)
        }
        activity.onTick(now: now) { activityCounters }
        trust.certificates?.onTick()
        largePages.look(loop) { (store as? any MeasuredStore)?.ownMemory ?? [] }
        memory.onTick(tableBytes: { (store as? any MeasuredStore)?.tableBytes ?? 0 }) { Process.residentBytes }
        (store as? DiskStore)?.lend(bytes: max(clients.room.unreadBytes, memory.borrowedBytes))
        // Each member that comes takes some from the clients.
        clients.clientsMax = descriptors.clientsMax(nodes: linkCount)
        clients.isSplitDue = ringNode.service.isSplitDue
        topology.onTick()
        sentinel?.port.onTick()
        for _ in 0..<ringNode.ticks.intervals { clients.load.onTick() }
        insights.onTick(now: now)
        clients.access.keeper?.onTick()
    }

    /// Makes the node the first of a new ring. The slots are on disk before the ring's name is: a folder that names a ring
    /// has them. Where they cannot be written the store says so, and the turn ends the node.
    func foundRing() {
        log.info("makes a new ring")
        ringNode.foundSlots()
        let ticket = store.commit(mustSync: true)
        while store.durable < ticket, store.failure == nil {
            directSync?.start()
            usleep(1_000)
            directSync?.finish()
        }
        guard store.failure == nil else { return }
        ringNode.begin(RingID(rawValue: .random(in: 1 ... .max)))
    }

    // MARK: The end of a turn

    private func endTurn() {
        let node = ringNode
        guard node.phase != .over else { return }
        _ = now
        clients.serveArrivals()
        if clients.areAnyTouched { node.noteActivity() }
        if node.owesWithdrawals { clients.abandoned.checkUnread() }
        node.endTurn()
        if TurnClock.read(loop).since(clock.time) >= node.pauseMin { endPausedTurn() }
        guard node.phase != .over else { return }
        links.flush()
        directSync?.start()
        clients.flush()
        if let next = node.nextTurnAt, next != turnerDueAt || !turner.isStarted {
            turnerDueAt = next
            turner.start(after: next.since(clock.time))
        }
        if node.ticks.dueAt != tickerDueAt {
            tickerDueAt = node.ticks.dueAt
            ticker.start(after: node.ticks.dueAt.since(TurnClock.read(loop)))
        }
        noteSlowTurn()
        clock.end()
    }

    /// The node has stood still within this turn. Requests whose clients have left meanwhile may be among the unsent messages.
    private func endPausedTurn() {
        guard ringNode.phase != .over else { return }
        noteSlowTurn()
        let before: Int = clients.abandoned.count
        clock.end()
        _ = now
        if clients.abandoned.count > before { links.discardUnsent(because: "this node was paused") }
        ringNode.endTurn()
    }

    /// Everything waits for a turn that is long: worth a line.
    private func noteSlowTurn() {
        let end = TurnClock.read(loop)
        guard end.microseconds >= clock.time.microseconds + 1_000 else { return }
        let span = end.since(clock.time)
        redis.noteTurn(lasting: span)
        guard span >= TorcNode.turnTimeMax else { return }
        slowTurns += 1
        log.warning("one turn of the loop took \(span.wholeMicroseconds / 1_000) ms")
    }

    /// More may have become durable.
    func onDurable() {
        _ = now
        ringNode.onDurable()
    }

    // MARK: Running

    /// Runs the node until it is over.
    /// - Returns: the exit code.
    func run() -> Int32 {
        // The data is open and the port listens. Waiting for the ring would block the start of its first machine.
        ServiceManager.notify("READY=1")
        loop.run()
        return ringNode.exitCode
    }
}
