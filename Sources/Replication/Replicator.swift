import TorcBase
import TorcDefects
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Keeps the log of each shard, sends it to the other members, and applies what is committed. Entries hold effects, so it runs no command.
/// Its parts decide who leads, bring members up to date and repair corrupt copies.
///
/// It does no I/O. A driver feeds it messages and the time, and ends each turn as `Replicator+Turn` describes. It acts through the store,
/// the outbox and its `ReplicationDelegate`.
///
/// Invariants:
/// - An acknowledgement, promise, acceptance or declaration is sent only once it and the data that it covers are durable.
/// - The leader is told of a seal on every connection before the promise is sent.
package final class Replicator {
    package let me: Member
    package let settings: ReplicatorSettings
    package let store: any Store
    package let isPersistent: Bool
    let outbox: any Outbox
    package var random: Random
    /// Logs a message for the operator.
    package var notice: (Notice) -> Void = { _ in }
    /// Whether the ring considers the member lost: its disk was removed from the ring, or replaced.
    package var isLost: (Member) -> Bool = { _ in false }
    /// False if the targets leave that member out only because its ring record had not arrived when they were computed.
    package var areTargetsCurrent: (Member) -> Bool = { _ in true }
    /// For `setMeta`.
    var metaBuffer: ByteWriter = ByteWriter()
    /// Nil if the store keeps everything in memory.
    package let coldStore: (any ColdStore)?
    /// The store's `isBeyondMemory` as of the last tick. Until it is set, cold entries cost a request one branch.
    package internal(set) var isBeyondMemory: Bool = false
    /// Commit positions that are not applied yet (`applicable`).
    var deferredCommits: [ShardID: Version] = [:]
    /// It owns the replicator, and so outlives it.
    package unowned(unsafe) var delegate: (any ReplicationDelegate)? { didSet { census.delegate = delegate } }
    /// Whether the delegate hears of each entry before it is applied, and of each record that changes.
    package var reportsEntries: Bool = false
    package var reportsChanges: Bool = false

    // The parts. Each uses only those above it.
    package let fitness: Fitness
    package let capacity: Capacity
    let excuses: Excuses
    package let fullMember: FullMember
    package let loading: DataLoading
    package let feedTail: FeedTail
    package let confirmations: Confirmations
    package let readReplicas: ReadReplicas
    let spreader: ConfigurationSpreader
    package let integrity: Integrity
    let scrubber: Scrubber
    let antiEntropy: AntiEntropy
    let patcher: PatchApplier
    let formerRequests: FormerRequests
    let supplier: Supplier
    package let surplusCopies: SurplusCopies
    let copier: Copier
    let repairer: CopyRepairer
    let suspicions: Suspicions
    let budget: ChangeBudget
    package let epochs: Epochs
    package let reshaper: Reshaper
    package let adopter: ConfigurationAdopter
    let mergeRules: MergeRules
    let paxos: Paxos
    package let failover: Failover
    package let forced: ForcedReconfiguration
    package let reconfigurer: Reconfigurer
    let merger: Merger
    package let bootstrap: Bootstrap
    package let reporter: StatusReporter

    /// Each slot's replica. One is created on first use, and stands for its slot alone until a configuration says otherwise.
    package private(set) var replicasBySlot: [Replica?] = Array(repeating: nil, count: ShardID.count)
    private var shardsWithReplicas: ShardSet = ShardSet()
    /// Totals over all replicas.
    package let census = SlotCensus()
    package private(set) var configurations = ConfigurationIndex()
    package private(set) var targets: Targets
    package internal(set) var peers = Peers()
    var outgoing = Outgoing()
    /// The time from sending a write to its commit.
    var rounds = SampledTimes<ShardWrite>()

    package private(set) var now = Instant.zero
    /// The ring's time of day, as far as it is known here.
    package private(set) var wallTime = Timestamp(milliseconds: 0)
    /// No shard opens until the ring's time is known, because the leader decides what has expired.
    package var isTimeKnown = true
    /// The silence of a peer that was never heard counts from here.
    private(set) var startedAt: Instant
    var lastTick: Instant
    /// The time against which this node's own requests expire in the current tick (`noticeOwnStall`).
    package internal(set) var timeoutClock: Instant = .zero
    /// The log entries of clients' writes that this node has applied since its start.
    package internal(set) var appliedWriteCount: UInt64 = 0
    package internal(set) var sizeAllowance: SizeAllowance = SizeAllowance()
    private var migration: MigrationActivity = MigrationActivity()
    /// True while the thousands of shards of an upgraded ring are being reconfigured.
    package var isMigrating: Bool { migration.isOngoing(at: now) && hasCrowdedGroups }

    var agenda: ShardAgenda
    var acknowledged = AcknowledgedShards()
    var streamAgenda = StreamAgenda()
    var unsaved = UnsavedShards()
    var unsent: UnsentWrites = UnsentWrites()

    var batch = TurnBatch()
    /// Messages to this node. They are handled before the turn ends, and never inside another input.
    var ownMessages: [PeerMessage] = []
    var backlog: Backlog
    package let sync: SyncReport = SyncReport()
    /// Set once the store failed: nothing is acknowledged any more.
    package private(set) var failure: StoreError?
    /// Whether writes may take the fast path: the store has not failed, and no node is out of space.
    package private(set) var acceptsAllData = true
    /// True while `fullMember` has an excuse. Every local read tests it, which is cheaper here.
    package internal(set) var isExcused: Bool = false
    /// A stopping node transfers its leaderships.
    package private(set) var isStopping = false
    /// True while the disk may be an old copy (`DiskGuard`). The node then decides nothing, not even alone.
    package var isOnTrial = false
    /// A gateway holds no shard, and only tracks the leaders.
    package var isGateway: Bool = false

    package init(
        member: Member, store: any Store, outbox: any Outbox, settings: ReplicatorSettings,
        seed: UInt64, now: Instant
    ) {
        me = member
        self.store = store
        isPersistent = store.isPersistent
        coldStore = store as? any ColdStore
        self.outbox = outbox
        self.settings = settings
        random = Random(seed: seed)
        targets = Targets(ring: Ring(), replicas: 1)
        self.now = now
        startedAt = now
        lastTick = now
        backlog = Backlog(settings)
        agenda = ShardAgenda(reviewsPerTurnMax: settings.reviewsPerTurnMax)
        let link: ReplicatorLink = ReplicatorLink()
        fitness = Fitness(link)
        capacity = Capacity(link, fitness)
        excuses = Excuses(link, capacity)
        fullMember = FullMember(link, capacity)
        loading = DataLoading(link)
        feedTail = FeedTail(link)
        confirmations = Confirmations(link, settings)
        readReplicas = ReadReplicas(link, confirmations, settings)
        spreader = ConfigurationSpreader(link, now: now)
        integrity = Integrity(link)
        scrubber = Scrubber(link, integrity, settings, now: now)
        antiEntropy = AntiEntropy(link, integrity)
        patcher = PatchApplier(link, integrity)
        formerRequests = FormerRequests(link)
        supplier = Supplier(link, capacity, spreader, integrity, settings, now: now)
        surplusCopies = SurplusCopies(link, capacity, spreader, integrity)
        copier = Copier(link, capacity, fullMember, integrity, patcher, formerRequests, supplier, settings)
        repairer = CopyRepairer(link, integrity, copier)
        suspicions = Suspicions()
        budget = ChangeBudget(link)
        epochs = Epochs(link, spreader, copier, suspicions, budget)
        reshaper = Reshaper(link, integrity, formerRequests, suspicions, epochs)
        adopter = ConfigurationAdopter(link, spreader, epochs, reshaper)
        mergeRules = MergeRules(link)
        paxos = Paxos(link, confirmations, spreader, suspicions, budget, epochs, adopter, mergeRules)
        failover = Failover(link, fitness, suspicions, budget, paxos)
        forced = ForcedReconfiguration(link, spreader, integrity, copier, budget, adopter, paxos)
        reconfigurer = Reconfigurer(
            link, fitness, capacity, loading, confirmations, antiEntropy, supplier, budget, epochs, mergeRules, paxos, settings,
            now: now)
        merger = Merger(link, fitness, budget, reconfigurer)
        bootstrap = Bootstrap(link, loading, feedTail, integrity, epochs, adopter)
        reporter = StatusReporter(
            link, fitness, capacity, fullMember, integrity, supplier, surplusCopies, copier, repairer, suspicions, budget,
            mergeRules, forced, reconfigurer, merger, bootstrap)
        census.ringSlotCount = settings.slotCount
        census.countsBelowZero = settings.has(.countBelowZero)
        if isPersistent { census.tallies.unsaved = ChangedSlots() }
        link.attach(self)
    }

    package func replica(_ shard: ShardID) -> Replica { replica(shard.firstSlot) }

    /// The replica that has the slot's records.
    @inline(__always)
    package func replica(_ slot: Slot) -> Replica { replicasBySlot[slot.index] ?? makeReplica(slot) }

    @inline(never)
    private func makeReplica(_ slot: Slot) -> Replica {
        let new = Replica(shard: ShardID(startingAt: slot), node: census)
        replicasBySlot[slot.index] = new
        shardsWithReplicas.insert(new.shard)
        return new
    }

    /// The shard that has the slot, as far as this node knows.
    @inline(__always)
    package func shard(of slot: Slot) -> ShardID { configurations.shard(of: slot) }
    package func tally(of slot: Slot) -> Tally { replica(slot).tally(of: slot) }

    /// All replicas that exist, in shard order.
    package var replicas: some Sequence<Replica> { shardsWithReplicas.lazy.map { [self] in replica($0) } }

    package var configuredReplicas: some Sequence<Replica> { configurations.shards.lazy.map { [self] in replica($0) } }

    /// Whether this node has a complete copy of a shard that may be read.
    package func isTrusted(_ slot: Slot) -> Bool { replica(slot).isTrusted }

    package func configuration(of slot: Slot) -> Configuration? { replica(slot).configuration }

    func setConfiguration(_ configuration: Configuration, of replica: Replica) {
        let isFirst: Bool = !isConfigured(replica.shard)
        configurations.set(configuration, of: replica)
        guard isFirst else { return }
        claimSlots(for: replica)
        replica.slotTallies.needsSplit = targets.divides(replica.slots)
    }

    /// Forgets shards whose slots are about to belong to others.
    func remove(_ replicas: [Replica]) {
        configurations.remove(replicas)
        for replica in replicas {
            replica.forEachSlot { replicasBySlot[$0.index] = nil }
            shardsWithReplicas.remove(replica.shard)
            census.settle(replica.shard)
        }
    }

    /// The members that the shard should have, the leader first. One that has to split stays where it is until then.
    package func targets(of replica: Replica) -> [Member] {
        replica.needsSplit ? replica.configuration?.members ?? [] : targets[replica.firstSlot]
    }

    /// Replaces the replicas that were created before the shard's slots were known. They have no data, but requests may wait for them.
    func claimSlots(for replica: Replica) {
        var replaced: [Replica] = []
        for slot in replica.slots where slot != replica.firstSlot {
            if let old = exchange(&replicasBySlot[slot.index], with: replica), old !== replica { replaced.append(old) }
        }
        for old in replaced {
            shardsWithReplicas.remove(old.shard)
            census.settle(old.shard)
            suspicions.awaited.remove(old.shard)
            delegate?.onNewEpoch(of: old)
        }
    }

    func noteReconfigured(_ replica: Replica) {
        configurations.noteChange(of: replica.shard)
        if let configuration = replica.configuration, migration.note(configuration, at: now, isCrowded: hasCrowdedGroups) {
            sizeAllowance.grant(MigrationActivity.allowance, now: now, timeout: settings.requestTimeout)
        }
    }

    /// False until this node has heard how the ring is divided.
    package var knowsAllShards: Bool { configurations.slots.count == settings.slotCount }

    func configurationDigest() -> UInt64 { configurations.digest() }

    /// The ring records have changed.
    package func onTargets(_ targets: Targets) {
        if !targets.placesLike(self.targets) { merger.onNewPlacement() }
        self.targets = targets
        for replica in configuredReplicas { replica.slotTallies.needsSplit = targets.divides(replica.slots) }
        peers.setReadReplicas(targets.readers)
        census.onNewTargets(for: configurations.shards)
        for replica in configuredReplicas
        where replica.leadership != nil || replica.holding != .nothing || replica.invitedEpoch == replica.epoch {
            agenda.review(replica.shard)
        }
    }

    /// The ring has found other nodes degraded.
    package func onVerdict(_ verdict: Fitness.Verdict) { if fitness.adopt(verdict) { capacity.reconsider() } }

    /// Cheaper than reading `targets` from another module, which copies them.
    @inline(never)
    package func hasTargets(of ring: Ring, _ rules: PlacementRules) -> Bool { targets.areOf(ring, rules) }

    // MARK: Time

    /// To be called before other inputs of a turn.
    package func onTime(_ now: Instant, _ wallTime: Timestamp) {
        self.now = max(self.now, now)
        self.wallTime = wallTime
    }

    func advanceTime(to now: Instant) { self.now = max(self.now, now) }
    func resetStartTime() { startedAt = now }

    /// A message or write of this size is passing through this node.
    package func onTransfer(of bytes: Int) { sizeAllowance.note(bytes: bytes, now: now, timeout: settings.requestTimeout) }

    /// Call it in each tick while a transaction holds these slots.
    package func onTransaction(over slots: Int) { sizeAllowance.note(slots: slots, now: now, timeout: settings.requestTimeout) }

    /// How long a peer may be silent. It copies a large value within one turn, in which it sends nothing.
    package var silenceAllowed: Duration { settings.failoverAfter + sizeAllowance.span / 8 }

    // MARK: Sending and saving

    package func attend(_ replica: Replica) { agenda.attend(replica.shard) }

    package func send(_ message: PeerMessage, to node: NodeID) {
        if node == me.node { return ownMessages.append(message) }
        if outgoing.hasBufferedNotices, let peer = peers[node] { flushNotices(to: peer, before: message) }
        transmit(message, to: node)
    }

    /// Over the connection to another node, if there is one.
    func transmit(_ message: PeerMessage, to node: NodeID) {
        if session(with: node) != nil { outbox.send(message, to: node) }
    }

    /// Sends `message` once all changes made so far are durable, on the present connection or not at all.
    func sendDurably(_ message: PeerMessage, to node: NodeID) {
        if has(.promiseBeforeDurable) { return send(message, to: node) }
        batch.wait(.send(message, to: node, session: peers[node]?.session ?? 0))
    }

    /// Writes the shard's record, as it is at the end of the turn.
    func saveRecord(of replica: Replica) {
        batch.sync()
        unsaved.addRecord(of: replica)
    }

    /// Writes the shard's `ShardProgress`, as it is at the end of the turn.
    func markProgress(of replica: Replica) { if store.isPersistent { unsaved.addProgress(of: replica) } }

    func deferHeld(_ replica: Replica) {
        replica.isHeldDurably = false
        if has(.declareBeforeDurable) {
            return onHeldDurably(replica, generation: replica.generation, epoch: replica.epoch)
        }
        batch.wait(.position(replica.shard, generation: replica.generation, version: replica.log.position))
        batch.wait(.held(replica.shard, generation: replica.generation, epoch: replica.epoch))
    }

    /// The store has failed. Nothing that it has not confirmed is acknowledged from now on.
    package func fail(_ error: StoreError) {
        guard failure == nil else { return }
        failure = error
        acceptsAllData = false
        notice(.error(error.message))
    }

    func onCapacityChange(hasShortage: Bool) { acceptsAllData = failure == nil && !hasShortage }
    func beginStopping() { isStopping = true }

    func restoreBacklog(of replica: Replica) {
        backlog.noteSize(of: replica)
        for entry in replica.log.entries(after: replica.log.start) where entry.version <= replica.log.commit {
            backlog.add(entry, of: replica.shard)
            feedTail.add(entry, of: replica.shard)
        }
    }

    package func watch(_ replica: Replica) { agenda.watch(replica.shard) }
    func noteChange() { batch.noteChange() }
    package func unsentBytes(to node: NodeID) -> Int { outbox.unsentBytes(to: node) }
    var hasLeftRing: Bool { isLost(me) }
    func isConfigured(_ shard: ShardID) -> Bool { configurations.shards.contains(shard) }
    package func hurryStream(of replica: Replica) { streamAgenda.insert(replica.shard) }

    func review(_ shards: ShardSet) { agenda.review(shards) }
    func whenDurable(_ effect: Deferred) { batch.wait(effect) }

    /// True if this node has never heard of another.
    @inline(__always)
    package var hasNoPeers: Bool { peers.isEmpty }

    /// Whether any shard has got a new configuration since `takeReconfigured`.
    @inline(__always)
    package var isAnyReconfigured: Bool { !configurations.changed.isEmpty }

    @inline(__always)
    package func isReconfigured(_ shard: ShardID) -> Bool { configurations.changed.contains(shard) }

    package func takeReconfigured() -> ShardSet {
        defer { configurations.forgetChanges() }
        return configurations.changed
    }

    @inline(__always)
    package func has(_ defect: Defect) -> Bool { settings.has(defect) }

    package var isReader: Bool { settings.readerLagMax != nil }

    package var ledSlots: SlotSet { configurations.slots(ledBy: me) }

    /// An `invariant` that a mutant may break, so that the simulator can see what follows.
    @inline(__always)
    package func check(_ holds: Bool, _ rule: StaticString, file: StaticString = #fileID, line: UInt = #line) {
        #if DEFECTS
            invariant(holds || settings.defect != nil, rule, file: file, line: line)
        #else
            invariant(holds, rule, file: file, line: line)
        #endif
    }
}
