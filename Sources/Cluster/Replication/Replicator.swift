import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Everything that a node decides about its slots: replication, reads, change of hands, sync.
///
/// Sans-I/O: it is told what happened (`on…`), with the time, and acts through the store, the outbox and
/// the replies that it was handed. One turn is any number of inputs followed by `endTurn`, which closes
/// the turn's batch and lets out what had to wait for earlier ones to be durable.
///
/// Invariants over all slots:
/// - what vouches for data (acknowledgement, promise, acceptance, declaration) leaves only after that data
///   and the vow itself are durable;
/// - a seal is told to the primary on every connection before the promise leaves.
package final class Replicator {
    package let me: Member
    package let settings: ReplicatorSettings
    /// The ring's, as this node last heard them.
    package internal(set) var parameters: Parameters = Parameters() {
        didSet { if parameters != oldValue { followCacheParameters() } }
    }
    let store: any Store
    let isPersistent: Bool
    let outbox: any Outbox
    package internal(set) var random: Random
    /// Says what an operator should know.
    package var notice: (Notice) -> Void = { _ in }
    /// Whether the ring holds that member for lost: its disk is out of the ring, or another is in its place.
    package var isLost: (Member) -> Bool = { _ in false }
    /// False if the targets leave that member out only because its ring record had not arrived when they were computed.
    package var areTargetsCurrent: (Member) -> Bool = { _ in true }
    /// Hands a result to this node's coordinator.
    var deliver: (ForwardedResponse, NodeID) -> Void = { _, _ in }
    /// The same of plain writes, of those of a turn together.
    var deliverRun: (ResponseRun) -> Void = { _ in }
    /// The same of GETs that were read together.
    var deliverGroup: (ReadGroup, ReadGroup.End) -> Void = { _, _ in }

    /// The same of a waiter that is woken.
    var deliverWake: (UInt64) -> Void = { _ in }
    /// Hears what committed writes of the slots that this node leads did to keys; nil: nobody does.
    package var onKeyEvent: ((KeyEvent) -> Void)? { didSet { notesEvents = onKeyEvent != nil } }
    private(set) var notesEvents = false
    /// Nil while no client in the ring tracks keys.
    var changes: ChangeFeed?
    var pendingEvents: [PendingEvents] = []
    /// True if some of them are committed, and wait only for the next turn.
    var hasUntoldEvents: Bool = false
    /// For `setMeta`.
    var metaBuffer: ByteWriter = ByteWriter()
    package var procedures = Procedures()
    var locks = Locks()
    var reservations: Reservations = Reservations()
    var cuts: Cuts
    var cold: ColdReads
    /// The view in use: the node's own, or during a slice that of a long command.
    private(set) lazy var view = ProcedureView(at: self)
    private(set) lazy var copier: Copier = Copier(host: self, sync: sync)
    private(set) lazy var supplier: Supplier = Supplier(host: self, sync: sync)
    private(set) lazy var integrity: Integrity = Integrity(host: self, sync: sync)
    private(set) lazy var expirer: Expirer = Expirer(host: self, census: census)
    private(set) lazy var flushCollector: FlushCollector = FlushCollector(host: self, census: census)
    private(set) lazy var evictor: Evictor = Evictor(host: self)
    private(set) lazy var accesses: AccessTracker = AccessTracker(host: self)
    /// True if some database has a `maxmemory`; if some has that or an eviction policy; if some may refuse writes.
    var hasMemoryLimits: Bool = false
    var notesAccesses: Bool = false
    var isAnyDatabaseFull: Bool = false
    var lookups: LookupCounts = LookupCounts()
    private(set) lazy var collector: GarbageCollector = GarbageCollector(host: self)
    /// What another node understands.
    package var features: (NodeID) -> PeerFeatures = { _ in .own }
    /// Why the ring cannot yet do what needs that level; nil if it can.
    package var obstacle: (FeatureLevel) -> String? = { _ in nil }
    /// Whether there is no such obstacle. Unlike that question, this one does not bind the ring to the level.
    var hasLevel: (FeatureLevel) -> Bool = { _ in true }

    /// By slot; made when something is first heard or asked of it.
    private(set) var replicasBySlot: [Replica?] = Array(repeating: nil, count: Slot.count)
    private var slotsWithReplicas: SlotSet = SlotSet()
    /// What all of them add up to.
    package let census = SlotCensus()
    var configurations = ConfigurationIndex()
    package internal(set) var targets: Targets
    var peers = Peers()
    var outgoing = Outgoing()
    /// From when a write leaves for the members to when a majority has it.
    var rounds = SampledTimes<SlotWrite>()
    var suspicions = Suspicions()
    var awaited = AwaitedSlots()

    package internal(set) var now = Instant.zero
    /// The ring's time of day, as far as it is known here.
    package internal(set) var wallTime = Timestamp(milliseconds: 0)
    /// Until then no slot is opened: what has expired is judged by the primary.
    package var isTimeKnown = true
    /// The silence of a peer that was never heard counts from here.
    var startedAt: Instant
    var lastTick: Instant
    /// The time against which this node's own requests expire in the current tick (`noticeOwnStall`).
    private(set) var timeoutClock: Instant = .zero
    private(set) var sizeAllowance: SizeAllowance = SizeAllowance()

    var agenda: SlotAgenda
    var acknowledged = AcknowledgedSlots()
    var untold = UntoldSlots()
    var unsaved = UnsavedSlots()
    var spreading: Spreading
    var reads = WaitingReads()
    var readRounds = ReadRounds()
    var leases: Leases
    package internal(set) var asyncDatabases: AsyncDatabases
    var unsent: UnsentWrites = UnsentWrites()
    /// Nil: this is no reader.
    var copyAges: CopyAges?
    var readerQuestions = ReaderQuestions()
    let places = PlaceMemory()
    var slotDraw = SlotDraw()
    var fetchNumber: UInt64 = 0
    var closings: Closings
    var proposals: ProposalPlaces
    var use: ClientUse
    package internal(set) var handOverTimes = HandOverTimes()
    /// Until then who has forgotten an operator's word is told again (`OperatorsWord`).
    var repeatsRepairsUntil = Instant.zero
    /// That of `sweep`.
    var sweepRound = SlotRound()
    /// Copies that are to be given up, once their primaries say so.
    var surplus = SlotQueue()

    var batch = TurnBatch()
    var passed = PassedWrites()
    var loopback = Loopback()
    var backlog = Backlog()
    let sync: SyncReport = SyncReport()
    /// Set once the store failed: nothing is acknowledged any more.
    package internal(set) var failure: StoreError?
    var shortages = Shortages()
    /// Whether writes may go the short way: nothing has failed, and nobody lacks room.
    var takesAtOnce = true
    /// A primary that is about to stop gives its role away.
    package internal(set) var isStopping = false
    /// The disk may be older than what the node has said (`RingNode+Trial`): nothing is decided, not even alone.
    var isOnTrial = false
    /// A gateway holds no slot, and only follows who leads each.
    var isGateway: Bool = false

    package init(
        member: Member, store: any Store, outbox: any Outbox, settings: ReplicatorSettings,
        seed: UInt64, now: Instant
    ) {
        me = member
        self.store = store
        isPersistent = store.isPersistent
        cold = ColdReads(store)
        self.outbox = outbox
        self.settings = settings
        copyAges = settings.readerLagMax.map { _ in CopyAges() }
        random = Random(seed: seed)
        targets = Targets(ring: Ring(), replicas: 1)
        self.now = now
        startedAt = now
        lastTick = now
        cuts = Cuts(now: now)
        spreading = Spreading(now: now)
        leases = Leases(settings)
        asyncDatabases = AsyncDatabases(settings.alwaysAsync.map { [$0] } ?? [])
        agenda = SlotAgenda(reviewsPerTurnMax: settings.reviewsPerTurnMax)
        proposals = ProposalPlaces(countMax: settings.proposalsMax, startsPerTurnMax: settings.startsPerTurnMax)
        use = ClientUse(now: now)
        closings = Closings(countMax: settings.closingMax, rate: settings.changeRate)
        // Their timers count from now.
        _ = (supplier, integrity)
    }

    package func replica(_ slot: Slot) -> Replica {
        if let known = replicasBySlot[slot.index] { return known }
        let new = Replica(slot: slot, node: census)
        replicasBySlot[slot.index] = new
        slotsWithReplicas.insert(slot)
        return new
    }

    /// Of every slot of which anything was heard, in order.
    package var replicas: some Sequence<Replica> { slotsWithReplicas.lazy.map { [self] in replica($0) } }

    var configuredReplicas: some Sequence<Replica> { configurations.slots.lazy.map { [self] in replica($0) } }

    /// Whether this node has a complete copy of a slot that may be read.
    package func isTrusted(_ slot: Slot) -> Bool { replica(slot).isTrusted }

    package func configuration(of slot: Slot) -> Configuration? { replica(slot).configuration }

    func showing<Result>(_ other: ProcedureView, _ body: () -> Result) -> Result {
        let own: ProcedureView = view
        view = other
        defer { view = own }
        return body()
    }

    // MARK: Time

    /// To be called about every 50 ms.
    package func onTick(now: Instant, wallTime: Timestamp) {
        onTime(now, wallTime)
        noticeOwnPause()
        noticeOwnStall()
        noteUse()
        rounds.onTick()
        for slot in agenda.takeWatched() { step(replica(slot)) }
        untold.hurryCommits()
        store.onTick()
        watchParked()
        askForDrops()
        sweep()
        doHousekeeping()
        accesses.onTick()
        if hasMemoryLimits { evictor.onTick() }
        integrity.stopCorruptCopies()
        watchReservations()
        watchCuts()
        attendToBusySlots()
        takeUpProcedures()
        passOverSilentWaiters()
        procedures.snapshots.removeUnused(for: settings.requestTimeout, now: now)
        if !pendingEvents.isEmpty { tellEvents() }
        unsaved.hurrySome()
        integrity.scrubSome(after: now.since(lastTick))
        reportSync()
        reportHandOvers(quietFor: .seconds(1))
        expireReads()
        renewContacts()
        if isReader { askForFreshness() }
        if readerQuestions.isAnyOverdue(now: now) { reads.hurry() }
        supplier.tellWaiting()
        warnOfStall()
        watchPrimaries()
        if spreading.mayCompare(now: now, interval: settings.digestInterval), let peer = randomConnectedPeer() {
            sendDigests(to: peer)
        }
        lastTick = now
    }

    /// To be called before other inputs of a turn.
    package func onTime(_ now: Instant, _ wallTime: Timestamp) {
        self.now = max(self.now, now)
        self.wallTime = wallTime
    }

    /// Who was not running heard nobody: that is no sign that the others are gone.
    private func noticeOwnPause() {
        guard now.since(lastTick) * 2 > settings.failoverAfter else { return }
        for node in peers.order + peers.gateways where peers[node]?.isConnected == true { peers[node]?.lastHeard = now }
        suspicions.endAll()
    }

    /// After a stall the tick comes before the answers that arrived meanwhile are read, so requests get one more tick. After a very
    /// long stall they get none: their slots may soon forget their ids.
    private func noticeOwnStall() {
        let gap: Duration = now.since(lastTick)
        let clock: Instant = gap * 2 > settings.requestTimeout && gap * 2 < RequestTable.age ? lastTick : now
        sizeAllowance.expire(now: now)
        timeoutClock = Instant(microseconds: clock.microseconds - min(sizeAllowance.span.wholeMicroseconds, clock.microseconds))
    }

    /// A message or write of this size is passing through this node.
    package func onTransfer(of bytes: Int) { sizeAllowance.note(bytes: bytes, now: now, timeout: settings.requestTimeout) }

    /// How long a peer may be silent. It copies a large value within one turn, in which it sends nothing.
    var silenceAllowed: Duration { settings.failoverAfter + sizeAllowance.span / 8 }

    /// How long a held request has waited, as far as its timeout is concerned.
    func age(of held: HeldRequest) -> Duration {
        held.origin == .coordinator ? timeoutClock.since(held.since) : now.since(held.since + sizeAllowance.span)
    }

    // MARK: Saying and saving

    func attend(_ replica: Replica) { agenda.attend(replica.slot) }

    func send(_ message: PeerMessage, to node: NodeID) {
        if node == me.node { return loopback.append(message) }
        if outgoing.mustSpeakOfSlots, let peer = peers[node] { speakOfSlots(to: peer, before: message) }
        transmit(message, to: node)
    }

    /// Over the connection to another node, if there is one.
    func transmit(_ message: PeerMessage, to node: NodeID) {
        guard let session = session(with: node) else { return }
        if passed.areNone { return outbox.send(message, to: node) }
        passed.hold(message, to: node, session: session)
    }

    /// Sends `message` once all changes made so far are durable, on the present connection or not at all.
    func sendDurably(_ message: PeerMessage, to node: NodeID) {
        if has(.promiseBeforeDurable) { return send(message, to: node) }
        batch.wait(.send(message, to: node, session: peers[node]?.session ?? 0))
    }

    /// Writes the slot's record, as it is at the end of the turn.
    func saveRecord(of replica: Replica) {
        batch.sync()
        unsaved.addRecord(of: replica)
    }

    func deferHeld(_ replica: Replica) {
        replica.isHeldDurably = false
        if has(.declareBeforeDurable) {
            return onHeldDurably(replica, generation: replica.generation, epoch: replica.epoch)
        }
        batch.wait(.position(replica.slot, generation: replica.generation, version: replica.log.position))
        batch.wait(.held(replica.slot, generation: replica.generation, epoch: replica.epoch))
    }

    /// The store is no longer to be trusted: nothing that it has not confirmed is acknowledged.
    func fail(_ error: StoreError) {
        guard failure == nil else { return }
        failure = error
        takesAtOnce = false
        notice(.error(error.message))
    }
}
