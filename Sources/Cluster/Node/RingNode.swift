import TorcAdmin
import TorcBase
import TorcControl
import TorcCoordination
import TorcDefects
import TorcInterface
import TorcMembership
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing
import TorcStore
import TorcWire

/// A node of a ring, whole but for sockets, files and clocks: its host (`torc-node`, the simulator) gives it
/// what happens and does what it says. It owns no policy of its own: it wires membership, targets,
/// replication, coordination and the parts below, each of which sees the node through a small protocol.
///
/// One turn: `onTime`, any number of other inputs, `endTurn`. That closes the turn's batch and lets out what
/// is durable; then the host writes what was said in the turn, once for each connection.
package final class RingNode: AdministeredNode, DepartingNode, GuardedNode, LinkEndpoint {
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
    package enum Phase {
        case joining, returning, catchingUp, ready, leaving, left, stopping, over

        /// In the ring, and not about to go.
        var isActive: Bool { self == .catchingUp || self == .ready }
    }

    package let settings: NodeSettings
    package let replicator: Replicator
    package let service: ShardService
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
    package internal(set) var isInRing: Bool = false
    /// Where the ring keeps database 0. Copied from its settings, since requests read it.
    package private(set) var layout: DatabaseLayout = .sharded
    /// Called when the ring's settings may have changed.
    package var onSettings: () -> Void = {}
    package var onUsers: (_ isLate: Bool) -> Void = { _ in }
    /// A gap between two turns after which clients may have gone on at other nodes. An idle node ticks more often.
    package let pauseMin: Duration
    /// Called before the inputs of the first turn after `pauseMin` without one.
    package var onPause: () -> Void = {}
    var links = OpenLinks()
    let router: LinkRouter
    /// Nil unless this node is a gateway.
    private(set) var gateway: Gateway?
    private let reach: ReachWatch = ReachWatch()
    var ownDisk: OwnDisk
    var ownClock: OwnClock
    var heldLinks = HeldLinks()
    var lateRequests: LateRequests = LateRequests()
    var addressProblems: AddressProblems
    /// Nil: nobody was named to join.
    var founding: Founding?
    var foundingWatch = FoundingWatch()
    /// How the ring was founded, if this process took part in that.
    var foundingPlan: FoundingPlan?
    /// The batch that discards what an aborted founding left in the store.
    var discardTicket: Ticket?
    /// Hears what an operator's commands came to.
    package var onAdministered: (UInt64, AdministrationAnswer) -> Void = { _, _ in }
    /// The time of the present turn.
    package private(set) var now: Instant
    package private(set) var ticks: TickSchedule
    let membershipSeed: UInt64
    /// Copied from the ring's settings, since every turn reads them.
    private(set) var placementRules: PlacementRules
    /// The digest of the ring for which the targets are known to be current. It spares each turn a comparison of the rules.
    private var placedDigest: UInt64?
    var isRingDirty = false
    private var isComputingTargets = false
    /// Whether what others know of the ring has been heard in this life.
    var hasExchanged = false
    /// What was noted last of who will not have this node.
    var lastRefusal: String?
    var protocolRefusals: ProtocolRefusals = ProtocolRefusals()
    /// The ring whose records are awaited, while there is a link. (A new link may take the place of the only one.)
    var joiningRing: RingID?
    var nextReadinessCheck = Instant.zero
    var statusTakers: [(NodeStatus) -> Void] = []
    /// Produces this node's rows for a command that another node passes on.
    package var answerCommand: (CommandQuestion) -> [ReplyRow] = { _ in [] }
    /// False while status rounds, surveys and users are all idle.
    private var wantsEndOfTurn: Bool = false

    // MARK: Parts

    private(set) lazy var replicatedSettings: ReplicatedSettings = ReplicatedSettings(
        self, replicas: settings.replicas, redirectsClients: settings.redirectsClients
    ) { [unowned self] in onSettingsChanged(isAdopted: $0) }
    private(set) lazy var replicatedUsers: ReplicatedUsers = ReplicatedUsers(
        self, records: adapter, silenceMax: settings.replication.failoverAfter
    ) { [unowned self] isLate in
        if isInRing { isRingDirty = true }
        onUsers(isLate)
    }
    package private(set) lazy var history: HistoryKeeper = HistoryKeeper(
        self, records: adapter, settings: replicatedSettings)
    package private(set) lazy var settingsEditor: SettingsEditor = SettingsEditor(
        self, settings: replicatedSettings, history: history, whenDelivered: channels.whenAcknowledged)
    private(set) lazy var parameterOffer: ParameterOffer = ParameterOffer(
        settings.parameters, of: self, settings: replicatedSettings, history: history, editor: settingsEditor)
    private lazy var shardingMigration: ShardingMigration = ShardingMigration(
        self, settings: replicatedSettings, surveys: surveys, history: history, editor: settingsEditor)
    package private(set) lazy var surveys: Surveys = Surveys(self)
    package private(set) lazy var dryRun: DryRun = DryRun(
        self, directory: adapter, surveys: surveys, settings: replicatedSettings, editor: settingsEditor)
    private(set) lazy var repair: RepairOperation = RepairOperation(self, member: settings.member, directory: adapter)
    private(set) lazy var administration: Administration = Administration(
        self, settings: replicatedSettings, editor: settingsEditor, history: history, surveys: surveys, repair: repair)
    private(set) lazy var diskGuard: DiskGuard = DiskGuard(self, settings: settings)
    private(set) lazy var departure: Departure = Departure(
        self, settings: settings, service: service, surveys: surveys, isPersistent: store.isPersistent)
    private(set) lazy var leaveConsent: LeaveConsent = LeaveConsent(
        self, departure: departure, surveys: surveys, isReader: settings.isReader)
    private(set) lazy var relays: Relays = Relays(self, host: host, router: router, reach: reach, life: ownDisk.life)
    private(set) lazy var connectivity: Connectivity = Connectivity(
        self, reach: reach, relays: relays, replicator: replicator, coordinator: coordinator)
    private(set) lazy var health: HealthMonitor = HealthMonitor(self, host: host, replicator: replicator, life: ownDisk.life)
    private(set) lazy var hub: GatewayHub = GatewayHub(self, router: router)
    private var adapter: ControlAdapter { ControlAdapter(replicator: replicator, coordinator: coordinator, store: store) }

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
        pauseMin = max(settings.replication.failoverAfter * 3 / 4, .milliseconds(500))
        self.store = store
        self.host = host
        ringID = ring
        self.now = now
        ticks = TickSchedule(now: now)
        placementRules = PlacementRules(replicas: settings.replicas)
        addressProblems = AddressProblems(of: settings.address)
        ownDisk = OwnDisk(settings.member, life: origin, incarnation: incarnation)
        ownClock = OwnClock(startedAt: now)
        var seeds = Random(seed: seed)
        membershipSeed = seeds.next()
        let outbox = LinkRouter(host)
        router = outbox
        var replication: ReplicatorSettings = settings.replication
        replication.slotCount = settings.slots?.count ?? Slot.count
        replicator = Replicator(
            member: settings.member, store: store, outbox: outbox, settings: replication,
            seed: seeds.next(), now: now)
        service = ShardService(replicator, settings: settings.serving)
        coordinator = Coordinator(service: service, outbox: outbox, replies: replies, origin: origin)
        channels = ChannelRouter(outbox: outbox)
        if settings.isGateway { gateway = Gateway(self, router: router, reach: reach) }
        channels.mayLead = !settings.isGateway
        channels.process = { [unowned self] in process(of: $0) }
        channels.changes.onWanted = { [unowned self] in service.keyEvents.changes = $0 ? channels.changes : nil }
        replicator.isGateway = settings.isGateway
        replicator.confirmations.setClock { [unowned host] in host.readClock() }
        replicator.notice = { [unowned host] in host.note($0) }
        replicator.isLost = { [unowned self] in isLost($0) }
        replicator.areTargetsCurrent = { [unowned self] in areTargetsCurrent(for: $0) }
    }

    package var me: NodeID { settings.member.node }

    /// As its records carry it; durable.
    package var incarnation: UInt64 { ownDisk.incarnation }

    /// The nodes of the ring to which there is an open link, sorted.
    package var linkedNodes: [NodeID] { links.nodes }
    package var linkedGateways: [NodeID] { links.gateways }

    /// Nil if the node is unknown.
    package func liveness(of node: NodeID) -> Liveness? {
        gateway?.liveness(of: node) ?? membership?.liveness(of: node)
    }

    /// For how long a linked peer has not been heard; nil if there is no link.
    package func silence(of node: NodeID) -> Duration? { gateway?.tunnels.silence(of: node) ?? replicator.silence(of: node) }

    package func isLinked(_ node: NodeID) -> Bool { links.contains(node) }
    package func has(_ defect: Defect) -> Bool { replicator.has(defect) }
    package func note(_ notice: Notice) { host.note(notice) }
    package func requestEndOfTurn() { wantsEndOfTurn = true }

    package func compute<Result: Sendable>(_ work: @escaping @Sendable () -> Result, _ completion: @escaping (Result) -> Void) {
        host.compute(work, completion)
    }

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
        if slept >= pauseMin, isInRing, !replicator.hasNoPeers { onPause() }
    }

    /// What timestamps and expiries go by.
    package var ringTime: Timestamp { replicator.has(.goByTheOwnClock) ? ownClock.wall : ownClock.ringTime(now: now) }

    /// Call this when `ticks` says so.
    package func onTick() {
        let wasIdle: Bool = ticks.isIdle
        ticks.onTick(now: now, ringTime: ringTime, mayIdle: hasNoWork && connectivity.longestSilence < TickSchedule.silenceMax)
        if wasIdle, !ticks.isIdle {
            for node in connectivity.peers(silentFor: TickSchedule.silenceMax) { membership?.onDisconnect(node, now: now) }
        }
        if replicator.capacity.onShortage(store.shortage) { health.onShortageChange() }
        service.onTick(intervals: ticks.intervals)
        watchClocks()
        if settings.watchesReach, isInRing { connectivity.onTick(hasLeft: phase == .left) }
        if settings.watchesHealth, membership != nil, !settings.isReader { health.onTick(ticks) }
        if let gateway { tend(gateway) }
        coordinator.onTick()
        channels.onTick()
        membership?.onTick(now: now, isIdle: ticks.isIdle)
        if membership != nil, store.isPersistent, let progress = ownDisk.testimony(of: store) { diskGuard.report(progress) }
        evictTheLongDead()
        history.onTick(isServing: phase.isActive || phase == .leaving, isReady: phase == .ready)
        parameterOffer.onTick()
        shardingMigration.onTick(isDue: phase == .ready && adapter.leads(RingHistory.slot) && !replicator.hasCrowdedGroups)
        replicatedUsers.onTick()
        repair.completeFinished()
        surveys.onTick()
        advanceLifecycle()
    }

    /// A client or a peer has done something, so the node is not idle.
    package func noteActivity() { ticks.noteActivity() }

    /// True if nothing but periodic checks waits for a tick. A short `-failover-after` needs frequent ticks at all times.
    private var hasNoWork: Bool {
        phase == .ready && membership?.isIdle == true && !wantsEndOfTurn && !router.hasDetours && !store.hasDeferredWork
            && coordinator.isIdle(for: TickSchedule.silenceMax) && service.isIdle(for: TickSchedule.silenceMax)
            && settings.replication.failoverAfter >= TickSchedule.idleInterval * 4
    }

    /// A datagram came.
    package func onPacket(_ bytes: [UInt8]) {
        links.endSpeech()
        membership?.onPacket(bytes, now: now)
    }

    /// The store's durable ticket may have moved.
    package func onDurable() { service.onDurable() }

    /// What the host was asked to compute. The ring may have changed meanwhile: the table counts until the next is there, so
    /// that a ring that goes on changing is followed all the same.
    package func onTargets(_ targets: Targets) {
        isComputingTargets = false
        placedDigest = nil
        replicator.onTargets(targets)
    }

    private func onSettingsChanged(isAdopted: Bool) {
        // A node that joins would give the first epoch the shape of the new layout.
        if isInRing, sharedSettings?.layout ?? .sharded != layout { foundingPlan = nil }
        (layout, placementRules) = (sharedSettings?.layout ?? .sharded, replicatedSettings.placementRules)
        placedDigest = nil
        replicator.confirmations.usesLeases =
            sharedSettings?.parameters.value(of: .readLeases) == 1 || settings.replication.alwaysUsesLeases
        service.layout = layout
        service.parameters = sharedSettings?.parameters ?? Parameters()
        if settings.serving.alwaysAsync == nil {
            service.earlyAnswers.asyncDatabases = AsyncDatabases(service.parameters, in: layout)
        }
        onSettings()
        guard isAdopted, !settings.isGateway else { return }
        if isInRing { isRingDirty = true }
        // A gateway may have no link to the node that wrote them.
        for gateway in linkedGateways { replicatedSettings.send(to: gateway) }
    }

    // MARK: The end of a turn

    /// When the node wants a turn though nothing happens before; nil: it wants none.
    package var nextTurnAt: Instant? {
        guard phase != .over else { return nil }
        if wantsEndOfTurn && replicatedUsers.areJustSaved || router.isAnyDue { return now }
        return statusTakers.isEmpty ? coordinator.nextTurnAt : now
    }

    /// Closes the turn. What the host was given to send in it is complete now.
    package func endTurn() {
        guard phase != .over else { return }
        if lateRequests.isActive { releaseLateRequests() }
        while let leader = lateRequests.askers.popLast() { send(.withdrawalsSent, to: leader) }
        carryOutEffects()
        guard phase != .over else { return }
        updateTargets()
        if wantsEndOfTurn { endTurnOfParts() }
        coordinator.sendGathered()
        service.endTurn()
        repeat {
            coordinator.onTurn()
            service.finishTurn()
        } while replicator.isAnyReconfigured
        service.keyEvents.changes?.send()
        keepRing()
        if router.isAnyDue { router.flush(now: now) }
        if ticks.isIdle { endIdleTurn() }
        if let failure = replicator.failure ?? store.failure { end(failing: failure.message) }
    }

    private func endIdleTurn() {
        ticks.endIdleTurn(now: now, mayIdle: hasNoWork, silence: connectivity.longestSilence)
        reach.expectTick(at: ticks.dueAt)
    }

    private func endTurnOfParts() {
        if !statusTakers.isEmpty, case let status = status() { for take in exchange(&statusTakers, with: []) { take(status) } }
        surveys.endTurn()
        replicatedUsers.endTurn()
        wantsEndOfTurn = !(statusTakers.isEmpty && surveys.isIdle && replicatedUsers.isIdle)
    }

    /// Has the table of targets follow the ring.
    private func updateTargets() {
        guard placedDigest != ring.digest, isInRing, !isComputingTargets else { return }
        guard !replicator.hasTargets(of: ring, placementRules) else { return placedDigest = ring.digest }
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
        let ticket = store.commit(mustSync: ownDisk.isUnsaved || replicatedUsers.areUnsaved)
        ownDisk.save(with: ticket)
        replicatedUsers.onWritten(in: ticket)
    }
}
