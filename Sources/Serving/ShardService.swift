import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Serves the requests for the shards that this node leads. A request passes `Admission`, is computed by `ReadPath` or `WritePath`, and is
/// answered by `Responder`. This type only owns the parts, and passes the events of a turn on to them.
package final class ShardService {
    package let replicator: Replicator
    package let settings: ServingSettings
    /// The ring's settings, as this node last heard them.
    package var parameters: Parameters = Parameters() {
        didSet {
            admission.isStandby = parameters.isStandby
            if parameters != oldValue { memory.onParametersChanged() }
        }
    }
    package var layout: DatabaseLayout = .auto

    package let lockTable: LockTable = LockTable()
    package let admission: Admission
    let keyLocks: KeyLocks
    let heldKeyRules: HeldKeyRules
    let lockDrain: LockDrain
    package let parking: Parking
    let busyNotices: BusyNotices
    package let requestRuns: RequestRuns
    package let responder: Responder
    package let provisional: ProvisionalResponder
    package let readPath: ReadPath
    package let inPlaceReads: InPlaceReads
    package let writePath: WritePath
    let writeSets: WriteSets
    package let sharedWrites: SharedWrites
    package let earlyAnswers: EarlyAnswers
    package let executor: Executor
    package let longCommands: LongCommands
    package let blockedClients: BlockedClients
    let watchHistory: WatchHistory
    package let keyEvents: KeyEvents
    package let keyspace: Keyspace
    package let keyQueries: KeyQueries
    let cold: ColdReads
    package let slotLocks: SlotLocks
    package let reservations: Reservations
    let participant: Participant
    let voter: Voter
    package let votes: VoteTable
    let backupCuts: BackupCuts
    package let feed: FeedSource
    let mirror: Mirror
    package let expirer: Expirer
    let collector: GarbageCollector
    let flushCollector: FlushCollector
    package let memory: MemoryLimits
    let evictor: Evictor
    let accesses: AccessTracker

    package init(_ replicator: Replicator, settings: ServingSettings) {
        self.settings = settings
        self.replicator = replicator
        let queue: WaitQueue = WaitQueue()
        admission = Admission(replicator, queue, lockTable)
        keyLocks = KeyLocks(replicator)
        heldKeyRules = HeldKeyRules(replicator)
        lockDrain = LockDrain(replicator)
        parking = Parking(replicator, queue)
        busyNotices = BusyNotices(replicator)
        responder = Responder(replicator)
        provisional = ProvisionalResponder(replicator)
        writeSets = WriteSets(replicator)
        earlyAnswers = EarlyAnswers(replicator)
        longCommands = LongCommands(replicator)
        blockedClients = BlockedClients(replicator)
        watchHistory = WatchHistory(replicator)
        keyEvents = KeyEvents(replicator)
        keyspace = Keyspace(replicator)
        keyQueries = KeyQueries(replicator)
        cold = ColdReads(replicator)
        slotLocks = SlotLocks(replicator)
        reservations = Reservations(replicator)
        participant = Participant(replicator)
        voter = Voter(replicator)
        votes = VoteTable(replicator)
        backupCuts = BackupCuts(replicator)
        feed = FeedSource(replicator)
        mirror = Mirror(replicator)
        expirer = Expirer(replicator)
        collector = GarbageCollector(replicator)
        flushCollector = FlushCollector(replicator)
        memory = MemoryLimits(replicator)
        evictor = Evictor(replicator)
        accesses = AccessTracker(replicator)
        executor = Executor(replicator, writeSets)
        inPlaceReads = InPlaceReads(replicator, admission, keyspace, memory)
        readPath = ReadPath(replicator, inPlaceReads)
        writePath = WritePath(replicator, admission, memory, writeSets, executor, responder, provisional, earlyAnswers)
        sharedWrites = SharedWrites(replicator, admission, writeSets, executor, writePath)
        requestRuns = RequestRuns(replicator, inPlaceReads, writePath, sharedWrites, responder, parking, earlyAnswers)
        let parts: [ServingPart] = [
            admission, keyLocks, heldKeyRules, lockDrain, parking, busyNotices, requestRuns, responder, readPath, inPlaceReads,
            provisional, writePath, writeSets, sharedWrites, earlyAnswers, executor,
            longCommands, blockedClients, watchHistory, keyEvents, keyspace, keyQueries, cold, slotLocks, reservations,
            participant, voter, votes, backupCuts, feed, mirror, expirer, collector, flushCollector, memory, evictor, accesses,
        ]
        for part in parts { part.attach(to: self) }
        replicator.delegate = self
        if let database = settings.alwaysAsync { earlyAnswers.asyncDatabases = AsyncDatabases([database]) }
    }

    deinit { replicator.delegate = nil }

    /// True if all slots share a log, as far as this node knows.
    package var isOneShard: Bool {
        layout == .oneShard || replicator.configurations.shards.count == 1 && replicator.knowsAllShards
    }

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
            if expirer.needingUpkeep.contains(slot) != replicator.tally(of: slot).needsUpkeep { mislisted += 1 }
        }
        var found: [Bound] = replicator.reporter.exceededBounds + admission.exceededBounds
        found.check("slots with miscounted expiries", miscounted, max: 0)
        found.check("slots wrongly listed or not listed for housekeeping", mislisted, max: 0)
        return found
    }
}
