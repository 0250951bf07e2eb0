import TorcAdmin
import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcWire

/// Serves the requests for the shards that this node leads. A request passes `Admission`, is computed by `ReadPath` or `WritePath`, and is
/// answered by `Responder`. This type only builds and owns the parts, and passes the events of a turn on to them.
package final class ShardService {
    package let replicator: Replicator
    package var settings: ServingSettings { config.settings }
    package var layout: DatabaseLayout {
        get { config.layout }
        set { config.layout = newValue }
    }
    /// The ring's settings, as this node last heard them.
    package var parameters: Parameters {
        get { config.parameters }
        set { if exchange(&config.parameters, with: newValue) != newValue { memory.onParametersChanged() } }
    }

    // The parts. Each uses only those above it.
    let config: ServingConfiguration
    let lockTable: LockTable
    let queue: WaitQueue
    package let runState: RunState
    let snapshots: Snapshots
    package let responder: Responder
    let lockDrain: LockDrain
    let cold: ColdReads
    package let keyspace: Keyspace
    package let keyQueries: KeyQueries
    let watchHistory: WatchHistory
    package let keyEvents: KeyEvents
    package let blockedClients: BlockedClients
    let heldKeyRules: HeldKeyRules
    let mirrorHold: MirrorHold
    package let clearance: Clearance
    let waitingRequests: WaitingRequests
    let heldReads: HeldReads
    let collector: GarbageCollector
    let flushCollector: FlushCollector
    let flushMarkers: FlushMarkers
    let upkeep: UpkeepAgenda
    let accesses: AccessTracker
    let sampler: VictimSampler
    let evictor: Evictor
    package let memory: MemoryLimits
    package let slotLocks: SlotLocks
    package let reservations: Reservations
    package let votes: VoteTable
    let keyLocks: KeyLocks
    let longCommandQueue: LongCommandQueue
    let viewSources: ViewSources
    let writeSets: WriteSets
    let executor: Executor
    let rollCall: RollCall
    let waker: Waker
    package let expirer: Expirer
    let lineages: Lineages
    let backupCuts: BackupCuts
    let backupReader: BackupReader
    let feedClock: FeedClock
    package let feed: FeedSource
    let mirror: Mirror
    package let storedCommits: StoredCommits
    let partRunner: PartRunner
    package let longParts: LongParts
    let voter: Voter
    let surveyor: Surveyor
    let participant: Participant
    package let provisional: ProvisionalResponder
    package let inPlaceReads: InPlaceReads
    package let earlyAnswers: EarlyAnswers
    package let readPath: ReadPath
    package let overtakenWrites: OvertakenWrites
    package let writePath: WritePath
    package let sharedWrites: SharedWrites
    package let longCommands: LongCommands
    package let admission: Admission
    package let parking: Parking
    let busyNotices: BusyNotices
    let relocations: StoredRelocations
    let lockResolver: LockResolver
    package let requestRuns: RequestRuns

    package init(_ replicator: Replicator, settings: ServingSettings) {
        self.replicator = replicator
        config = ServingConfiguration(replicator, settings)
        lockTable = LockTable()
        queue = WaitQueue()
        runState = RunState()
        snapshots = Snapshots()
        responder = Responder(replicator)
        lockDrain = LockDrain(replicator)
        // A request that has missed a key is parked, so the slot's next procedure would become a long command in its place.
        cold = ColdReads(replicator, onMiss: runState.clearOverrun)
        keyspace = Keyspace(replicator, cold)
        keyQueries = KeyQueries(replicator, keyspace)
        watchHistory = WatchHistory(replicator, keyspace)
        keyEvents = KeyEvents(replicator, keyspace, watchHistory)
        blockedClients = BlockedClients(replicator, config, runState)
        heldKeyRules = HeldKeyRules(replicator, lockTable)
        mirrorHold = MirrorHold(replicator, config)
        clearance = Clearance(replicator, config, lockTable, queue, keyspace, heldKeyRules, mirrorHold)
        waitingRequests = WaitingRequests(replicator, queue, responder)
        heldReads = HeldReads(replicator, keyspace)
        collector = GarbageCollector(replicator, config, snapshots, cold, keyspace, clearance)
        flushCollector = FlushCollector(replicator, config, cold, keyspace, heldKeyRules, clearance)
        flushMarkers = FlushMarkers(replicator, lockTable, keyspace, keyQueries, keyEvents, blockedClients, flushCollector)
        upkeep = UpkeepAgenda(replicator, keyspace, collector)
        accesses = AccessTracker(replicator)
        sampler = VictimSampler(replicator, cold, keyspace, keyQueries, accesses, admitsEviction: clearance.admitsEviction)
        evictor = Evictor(replicator, keyspace, keyQueries, keyEvents, blockedClients, collector, upkeep, sampler)
        memory = MemoryLimits(replicator, config, cold, accesses, evictor)
        slotLocks = SlotLocks(
            replicator, config, lockTable, lockDrain, keyspace, blockedClients, mirrorHold, clearance, waitingRequests)
        reservations = Reservations(replicator, lockTable, upkeep, slotLocks)
        votes = VoteTable(replicator, config, lockTable, keyspace, reservations)
        keyLocks = KeyLocks(replicator, lockTable, queue, reservations)
        longCommandQueue = LongCommandQueue(replicator, lockTable, runState, keyLocks)
        viewSources = ViewSources(
            replicator, config, runState, snapshots, cold, keyspace, keyQueries, blockedClients, accesses, memory,
            longCommandQueue)
        writeSets = WriteSets(
            replicator, config, snapshots, cold, keyspace, watchHistory, keyEvents, blockedClients, collector, flushMarkers,
            memory, viewSources)
        executor = Executor(
            replicator, config, lockTable, runState, snapshots, responder, cold, watchHistory, blockedClients, heldKeyRules,
            clearance, evictor, memory, keyLocks, writeSets)
        rollCall = RollCall(replicator)
        waker = Waker(replicator, runState, responder, blockedClients, clearance, writeSets, rollCall)
        expirer = Expirer(
            replicator, config, runState, keyspace, keyEvents, blockedClients, clearance, collector, flushCollector, upkeep,
            slotLocks, writeSets)
        lineages = Lineages(replicator, keyspace, clearance, writeSets)
        backupCuts = BackupCuts(replicator, config, lockTable, keyspace, slotLocks, reservations, writeSets, lineages)
        backupReader = BackupReader(replicator, keyspace, backupCuts)
        feedClock = FeedClock(replicator, config, lockTable, keyspace, clearance, reservations, writeSets, lineages, backupCuts)
        feed = FeedSource(replicator, config, mirrorHold, lineages, backupCuts, feedClock)
        mirror = Mirror(replicator, config, cold, keyspace, mirrorHold, waitingRequests, slotLocks, reservations, writeSets)
        storedCommits = StoredCommits(replicator, config, responder, keyspace, clearance, slotLocks, reservations, writeSets)
        partRunner = PartRunner(
            replicator, config, lockTable, keyspace, runState, cold, clearance, evictor, memory, reservations, keyLocks,
            writeSets, executor)
        longParts = LongParts(
            replicator, config, lockTable, runState, blockedClients, reservations, keyLocks, writeSets, partRunner)
        voter = Voter(
            replicator, runState, responder, lockDrain, cold, clearance, heldReads, reservations, votes, keyLocks, writeSets,
            executor, backupCuts, partRunner, longParts)
        surveyor = Surveyor(replicator, runState, keyspace, keyQueries, writeSets)
        participant = Participant(
            replicator, lockTable, responder, cold, keyspace, watchHistory, heldReads, accesses, memory, slotLocks, reservations,
            keyLocks, writeSets, backupCuts, voter, surveyor)
        provisional = ProvisionalResponder(replicator, responder, keyEvents, memory, votes)
        inPlaceReads = InPlaceReads(replicator, responder, keyspace, clearance, heldReads, memory, executor)
        earlyAnswers = EarlyAnswers(replicator, keyspace, keyEvents, clearance, executor, inPlaceReads)
        readPath = ReadPath(
            replicator, runState, responder, cold, keyspace, keyQueries, watchHistory, clearance, waitingRequests, heldReads,
            memory, longCommandQueue, writeSets, executor, backupCuts, backupReader, storedCommits, participant, provisional,
            inPlaceReads, earlyAnswers)
        overtakenWrites = OvertakenWrites(replicator, lockTable)
        writePath = WritePath(
            replicator, runState, responder, cold, keyspace, keyEvents, clearance, waitingRequests, memory, longCommandQueue,
            writeSets, executor, mirror, storedCommits, voter, participant, provisional, earlyAnswers, overtakenWrites)
        sharedWrites = SharedWrites(replicator, keyspace, keyEvents, clearance, writeSets, executor, earlyAnswers, writePath)
        longCommands = LongCommands(
            replicator, config, lockTable, runState, responder, keyspace, waitingRequests, heldReads, upkeep, evictor, memory,
            slotLocks, reservations, longCommandQueue, writeSets, executor, writePath)
        admission = Admission(
            replicator, config, lockTable, queue, runState, responder, lockDrain, blockedClients, mirrorHold, clearance,
            waitingRequests, heldReads, slotLocks, reservations, keyLocks, waker, backupCuts, readPath, writePath)
        parking = Parking(replicator, config, queue, runState, responder, cold, clearance, waitingRequests, admission)
        busyNotices = BusyNotices(
            replicator, config, lockTable, queue, runState, snapshots, responder, mirrorHold, clearance, waitingRequests,
            slotLocks, reservations, keyLocks, longParts)
        relocations = StoredRelocations(replicator, lockTable, keyspace, writeSets)
        lockResolver = LockResolver(
            replicator, config, lockTable, clearance, slotLocks, storedCommits, votes, longCommands, admission,
            relocations)
        requestRuns = RequestRuns(replicator, responder, executor, inPlaceReads, earlyAnswers, writePath, sharedWrites, parking)
        replicator.delegate = self
        if let database = settings.alwaysAsync { earlyAnswers.asyncDatabases = AsyncDatabases([database]) }
    }

    deinit { replicator.delegate = nil }

    /// True if all slots share a log, as far as this node knows.
    package var isOneShard: Bool { config.isOneShard }

    /// True if the ring is one shard that is about to split.
    package var isSplitDue: Bool { isOneShard && replicator.configuredReplicas.contains(where: \.needsSplit) }

    /// A transaction that locks keys here now comes after every `Cut` up to this number.
    package var latestCut: UInt64 { backupCuts.latestCut }

    /// What STATUS shows of this node.
    package func status() -> NodeStatus { replicator.reporter.status(keysLed: keyQueries.keysLed().keys) }

    /// The queues that are over their limits, and the cached values that disagree with a recount. The simulator checks them.
    package var exceededBounds: [Bound] {
        var (miscounted, mislisted): (Int, Int) = (0, 0)
        for slot in replicator.configurations.slots {
            if let count = replicator.census.expiries[slot], count != keyQueries.countExpiries(in: slot) { miscounted += 1 }
            if upkeep.needingUpkeep.contains(slot) != replicator.tally(of: slot).needsUpkeep { mislisted += 1 }
        }
        var found: [Bound] = replicator.reporter.exceededBounds + admission.exceededBounds
        found.check("slots with miscounted expiries", miscounted, max: 0)
        found.check("slots wrongly listed or not listed for housekeeping", mislisted, max: 0)
        return found
    }
}
