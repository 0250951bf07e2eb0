import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// A node of a ring, whole but for sockets, files and clocks: its host (`torc-node`, the simulator) gives it
/// what happens and does what it says. It owns no policy of its own: it wires membership, targets,
/// replication and coordination.
///
/// One turn: `onTime`, any number of other inputs, `endTurn`. That closes the turn's batch and lets out what
/// is durable; then the host writes what was said in the turn, once for each connection.
package final class RingNode {
    ///     returning ── its disk is not old ──┐
    ///     joining ── the ring's records ──▶ catchingUp ── holds all its slots ──▶ ready
    ///        │ leave, stop                     └───────────┬────────────────────────┘
    ///        │                    leave: leaving ── no slot is left ──▶ left ──┐
    ///        │                    stop: stopping ── leads nothing ─────────────┤
    ///        └───────────────────────────▶ over ◀──────────────────────────────┘
    ///
    /// A node that leaves may be told to stay after all: then it catches up again.
    ///
    /// What makes it impossible to go on leads from each of them to *over*; a departure that is stuck, from
    /// *leaving* to *stopping*.
    package enum Phase { case joining, returning, catchingUp, ready, leaving, left, stopping, over }

    package let settings: NodeSettings
    package let replicator: Replicator
    /// Takes requests of clients; `Replies` has the answers.
    package let coordinator: Coordinator
    package let channels: ChannelRouter
    let store: any Store
    unowned let host: any NodeHost

    package internal(set) var phase = Phase.joining
    /// Of the process, once the node is over.
    package internal(set) var exitCode: Int32 = 0
    /// The ring that this node is of.
    package internal(set) var ringID: RingID?
    /// Nil until the node is of a ring.
    package internal(set) var membership: Membership?
    /// What the node knows of its ring.
    package internal(set) var ring = Ring()
    /// What the ring was last heard to go by; nil: nobody has changed anything, and each node goes by its flags.
    package internal(set) var sharedSettings: RingSettings? {
        didSet {
            replicator.leases.isOn =
                sharedSettings?.parameters.value(of: .readLeases) == 1 || settings.replication.alwaysUsesLeases
            replicator.parameters = sharedSettings?.parameters ?? Parameters()
            if settings.replication.alwaysAsync == nil {
                replicator.asyncDatabases = AsyncDatabases(replicator.parameters, in: sharedSettings?.layout ?? .sharded)
            }
            onSettings()
        }
    }
    /// Hears that they may be others now.
    package var onSettings: () -> Void = {}
    /// What the data folder says of a ring that has no settings of its own yet.
    var rememberedReplicas: Int?
    var nextHistoryCheck = Instant.zero
    /// The version of the ring's history that this node has read as its primary, and what it comes to.
    var seenHistory: (version: Version, state: RingHistory.State)?
    /// The highest level that a request has used here, and when this node next tries to record it.
    var usedLevel: (level: FeatureLevel, recordAt: Instant) = (.one, .zero)
    var isWritingHistory = false
    /// When `settings.parameters` are next offered to the ring; nil once it has a value for each.
    var nextParameterOffer: Instant? = .zero
    var knownUsers = KnownUsers()
    /// Hears that `users` or `knowsUsers` have changed. `isLate`: the ring may have gone by these users for a while.
    package var onUsers: (_ isLate: Bool) -> Void = { _ in }
    var links = OpenLinks()
    let router: LinkRouter
    var offers: RelayOffers
    /// Nil unless this node is a gateway.
    var gateway: GatewayState?
    /// The ring's gateways, as this node has heard of them before it enters the ring.
    var announcedGateways: [NodeID] = []
    var reach: ReachWatch = ReachWatch()
    var ownDisk: OwnDisk
    var ownClock: OwnClock
    /// While the node asks others whether its disk is old.
    var trial: Trial?
    var disks = PeerDisks()
    var rivals = RivalStarts()
    var heldLinks = HeldLinks()
    /// Who has not found this node at the address that it announces, and what was there.
    var addressProblems = NodeTable<String>()
    /// Nil: nobody was named to join.
    var founding: Founding?
    var foundingWatch = FoundingWatch()
    /// How the ring was founded, if this process took part in that.
    var foundingPlan: FoundingPlan?
    /// The batch that discards what an aborted founding left in the store.
    var discardTicket: Ticket?
    /// Hears what an operator's commands came to.
    package var onAdministered: (UInt64, AdministrationAnswer) -> Void = { _, _ in }
    /// Repairs that wait for other nodes.
    var inquiries: [RepairInquiry] = []
    /// The time of the present turn.
    package private(set) var now: Instant
    let membershipSeed: UInt64
    var isRingDirty = false
    private var isComputingTargets = false
    /// Whether what others know of the ring has been heard in this life.
    var hasExchanged = false
    /// What was noted last of who will not have this node.
    var lastRefusal: String?
    /// The ring whose records are awaited, while there is a link. (A new link may take the place of the only one.)
    var joiningRing: RingID?
    var departure: DepartureWatch?
    /// While others are asked whether this node may leave.
    var departureWish: DepartureWish?
    var departures = Departures()
    var nextReadinessCheck = Instant.zero
    var surveys = Surveys()

    /// - Parameters:
    ///   - host: not kept alive by the node, and to outlive it.
    ///   - replies: kept alive by the node.
    ///   - ring: the ring that the data folder names; nil for a new one.
    ///   - incarnation: the highest that the data folder knows to have been used.
    ///   - seed: different for each node and start.
    ///   - origin: names this start of the node in request ids: random, never used before.
    package init(
        _ settings: NodeSettings, store: any Store, host: any NodeHost, replies: any Replies, ring: RingID?,
        incarnation: UInt64, seed: UInt64, origin: UInt64, now: Instant
    ) {
        self.settings = settings
        self.store = store
        self.host = host
        ringID = ring
        self.now = now
        gateway = settings.isGateway ? GatewayState() : nil
        ownDisk = OwnDisk(settings.member, life: origin, incarnation: incarnation)
        ownClock = OwnClock(startedAt: now)
        var seeds = Random(seed: seed)
        membershipSeed = seeds.next()
        let outbox = LinkRouter(host)
        router = outbox
        offers = RelayOffers(life: origin)
        replicator = Replicator(
            member: settings.member, store: store, outbox: outbox, settings: settings.replication,
            seed: seeds.next(), now: now)
        coordinator = Coordinator(replicator: replicator, outbox: outbox, replies: replies, origin: origin)
        channels = ChannelRouter(outbox: outbox)
        channels.mayLead = !settings.isGateway
        channels.changes.onWanted = { [unowned self] in replicator.changes = $0 ? channels.changes : nil }
        replicator.isGateway = settings.isGateway
        replicator.procedures.olderNode = { [unowned self] in nodeBelowLevelTwo }
        replicator.obstacle = { [unowned self] in obstacle(toUsing: $0) }
        replicator.hasLevel = { [unowned self] in obstacle(to: $0) == nil }
        replicator.leases.clock = { [unowned host] in host.readClock() }
        replicator.features = { [unowned self] in features(of: $0) }
        replicator.notice = { [unowned host] in host.note($0) }
        replicator.isLost = { [unowned self] in isLost($0) }
        replicator.areTargetsCurrent = { [unowned self] in areTargetsCurrent(for: $0) }
    }

    var me: NodeID { settings.member.node }

    /// As its records carry it; durable.
    package var incarnation: UInt64 { ownDisk.incarnation }

    /// The nodes of the ring to which there is an open link, sorted.
    package var linkedNodes: [NodeID] { links.nodes }

    /// All linked processes that may have clients: those nodes, then the gateways.
    package var linkedPeers: [NodeID] { links.nodes + links.gateways }

    /// Whether this node has entered a ring, as one of its nodes or as a gateway.
    package var isInRing: Bool { membership != nil || gateway?.hasEntered == true }

    /// Nil if the node is unknown.
    package func liveness(of node: NodeID) -> Liveness? {
        settings.isGateway ? ring.record(of: node).map { livenessAsGateway(of: $0.node) } : membership?.liveness(of: node)
    }

    /// For how long a linked peer has not been heard; nil if there is no link.
    func silence(of node: NodeID) -> Duration? { router.tunnels[node]?.silence(now: now) ?? replicator.silence(of: node) }

    // MARK: Inputs

    /// What time it is: to be called before the other inputs of a turn.
    /// - Parameter wallTime: what this machine's clock shows.
    package func onTime(_ now: Instant, _ wallTime: Timestamp) {
        let slept = self.now == .zero ? .zero : now.since(self.now)
        self.now = max(self.now, now)
        ownClock.onTime(wallTime, slept: slept)
        links.endSpeech()
        replicator.onTime(now, ringTime)
        coordinator.onTime(slept: slept)
    }

    /// What timestamps and expiries go by.
    var ringTime: Timestamp { replicator.has(.goByTheOwnClock) ? ownClock.wall : ownClock.ringTime(now: now) }

    /// About every 50 ms.
    package func onTick() {
        replicator.onShortage(store.shortage)
        replicator.onTick(now: now, wallTime: replicator.wallTime)
        watchClocks()
        watchReach()
        if settings.isGateway { tendGateway() }
        coordinator.onTick()
        channels.onTick()
        membership?.onTick(now: now)
        tellOfDisk()
        evictTheLongDead()
        watchHistory()
        offerParameters()
        recordUsedLevel()
        watchUsers()
        expireInquiries()
        advanceSurveys()
        advanceLifecycle()
    }

    /// A datagram came.
    package func onPacket(_ bytes: [UInt8]) {
        links.endSpeech()
        membership?.onPacket(bytes, now: now)
    }

    /// The store's durable ticket may have moved.
    package func onDurable() { replicator.onDurable() }

    /// What the host was asked to compute. The ring may have changed meanwhile: the table counts until the next is there, so
    /// that a ring that goes on changing is followed all the same.
    package func onTargets(_ targets: Targets) {
        isComputingTargets = false
        replicator.onTargets(targets)
    }

    // MARK: The end of a turn

    /// After a turn: the batch that must be durable before what clients were answered in it may leave; nil: it may now.
    package var unsettled: Ticket? { replicator.unsettled }

    /// When the node wants a turn though nothing happens before; nil: it wants none.
    package var nextTurnAt: Instant? {
        guard phase != .over else { return nil }
        if areUsersJustSaved || router.isAnyTunnelDue { return now }
        return surveys.rounds.areOver && !coordinator.sequels.isAnyDue ? replicator.nextTurnAt : now
    }

    /// Closes the turn. What the host was given to send in it is complete now.
    package func endTurn() {
        guard phase != .over else { return }
        carryOutEffects()
        guard phase != .over else { return }
        updateTargets()
        answerStatus()
        finishSurveys()
        if knownUsers.saving != nil || !knownUsers.waiting.isEmpty { settleUsers() }
        coordinator.sendGathered()
        replicator.endTurn()
        repeat {
            coordinator.onTurn()
            replicator.finishTurn()
        } while replicator.isAnyReconfigured
        replicator.changes?.send()
        keepRing()
        if router.isAnyTunnelDue { flushTunnels() }
        if let failure = replicator.failure ?? store.failure { end(failing: failure.message) }
    }

    /// Has the table of targets follow the ring.
    private func updateTargets() {
        guard isInRing, !isComputingTargets, !replicator.targets.areOf(ring, placementRules) else { return }
        isComputingTargets = true
        host.computeTargets(of: ring, placementRules)
    }

    /// Keeps what is known of the ring in the store.
    private func keepRing() {
        guard isRingDirty else { return }
        isRingDirty = false
        let memory = RingMemory(
            replicas: replicas, records: ring.records, history: ownDisk.history, settings: sharedSettings, users: users)
        store.setMeta(.ring, to: memory.bytes)
        let ticket = store.commit(mustSync: ownDisk.isUnsaved || knownUsers.areUnsaved)
        ownDisk.save(with: ticket)
        if knownUsers.areUnsaved { (knownUsers.areUnsaved, knownUsers.saving) = (false, ticket) }
    }
}
