import TorcAdmin
import TorcBase
import TorcEngine
import TorcInterface
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcWire

/// Keeps databases within their `maxmemory` (docs/design/eviction.md). The leader of a slot chooses victims and removes them by ordinary
/// deletes in the slot's order; members apply those and decide nothing.
///
/// Invariant: a removal enters the log only for a key of a database whose policy allows it, judged by what the key holds after all
/// writes before it. The pages of a collection become garbage in the same entry.
final class Evictor: ReplicatorAccess {
    /// Tracks how fast keys are added to a pool at this node.
    private struct Pace {
        /// Excludes the keys that are being evicted.
        var keys: UInt64 = 0
        /// Nil before the first step, so that a new limit does not count the existing keys as just added.
        var keysAtLastStep: UInt64?
        /// Two for each key that was added while the pool had an excess, less the victims since.
        var owedVictims: Int = 0
    }

    /// The most victims to choose from one sample.
    private static let batchMax: Int = 64
    /// The most databases of a pool whose samples compete for one batch.
    private static let rivalsMax: Int = 4
    /// A turn's budget of victims plus `VictimSampler.diskWork`. A pool that is far over its limit gets eight times as much.
    private static let workPerTurn: Int = 512
    /// At this many uncommitted victims a pool evicts only for new keys, to leave log capacity for clients.
    private static let pendingVictimsMax: UInt64 = 8_192
    /// The report interval grows by one tick for every so many peers.
    private static let peersPerTick: Int = 8
    private static let reportsPerRound: Int = 4
    /// A report expires after this many rounds.
    private static let reportRounds: Int = 4

    private var meter: UsageMeter = UsageMeter()
    private var random: Random = Random(seed: 0)
    private var parameters: Parameters = Parameters()
    private var pools: [MemoryPool] = []
    /// Maps a database number to its index in `pools`.
    private var poolIndices: [Int?] = Array(repeating: nil, count: Database.count)

    private var usage: [DatabaseUsage] = []
    /// The census as of `usage`; nil if that is out of date for another reason.
    private var reviewed: SlotCounts?
    /// One for each of `pools`.
    private var paces: [Pace] = []
    /// Caches whether a sharded database 0 has keys with a TTL here, since finding out visits every slot.
    private var zeroHasExpiringKeys: Bool = false
    /// `SlotCensus.bytesTakenOver` at the latest rounds, the oldest first.
    private var takenOver: [UInt64] = []
    private var ticks: Int = 0
    private var lastReport: [PoolUsage] = []
    private var lastStep: (at: Instant, foundVictims: Bool) = (.zero, true)
    /// The keys evicted since this node started, by database number.
    private(set) var evictedKeys: [UInt64] = Array(repeating: 0, count: Database.count)

    let replicator: Replicator
    let keyspace: Keyspace
    let keyQueries: KeyQueries
    private let keyEvents: KeyEvents
    private let blockedClients: BlockedClients
    private let collector: GarbageCollector
    let upkeep: UpkeepAgenda
    private let sampler: VictimSampler

    init(
        _ replicator: Replicator, _ keyspace: Keyspace, _ keyQueries: KeyQueries, _ keyEvents: KeyEvents,
        _ blockedClients: BlockedClients, _ collector: GarbageCollector, _ upkeep: UpkeepAgenda, _ sampler: VictimSampler
    ) {
        (self.replicator, self.keyspace, self.keyQueries, self.keyEvents) = (replicator, keyspace, keyQueries, keyEvents)
        (self.blockedClients, self.collector, self.upkeep, self.sampler) = (blockedClients, collector, upkeep, sampler)
    }

    func onParameters(_ new: Parameters) {
        parameters = new
        pools = new.maxmemory > 0 ? [MemoryPool(of: nil, limit: new.maxmemory, isSpread: true)] : []
        let shared: Int? = pools.indices.first
        poolIndices = (0...UInt8.max).map { number in
            guard let limit = new[Database(number: number)].maxmemory else { return shared }
            guard limit > 0 else { return nil }
            pools.append(MemoryPool(of: number, limit: limit, isSpread: number == 0))
            return pools.count - 1
        }
        paces = Array(repeating: Pace(), count: pools.count)
        (reviewed, ticks, takenOver) = (nil, 0, [])
    }

    /// Whether the database refuses writes that add data. One that may evict any key never does.
    func isFull(_ database: Database) -> Bool {
        let policy: EvictionPolicy = parameters[database].policy
        guard policy == .noEviction || policy.isVolatile, let index = poolIndices[Int(database.number)] else { return false }
        return pools[index].isFull || policy.isVolatile && pools[index].isStarved
    }

    /// True if the database evicts keys, and its pool is far over the limit.
    func isFarBehind(in database: Database) -> Bool {
        parameters[database].policy != .noEviction && poolIndices[Int(database.number)].map { pools[$0].isFarOver } == true
    }

    var hasPools: Bool { !pools.isEmpty }
    var isAnyPoolFull: Bool { pools.contains { $0.isFull || $0.isStarved } }

    /// When `step` is due. Under load a turn comes sooner, and the removals share its sync.
    var nextStepAt: Instant? {
        guard pools.contains(where: { $0.excess > 0 }) else { return nil }
        return lastStep.at + .milliseconds(lastStep.foundVictims ? 1 : 10)
    }

    // MARK: Measuring

    func measure() -> [DatabaseUsage] { meter.measure(keyspace, keyQueries, among: upkeep.needingUpkeep) }

    func noteRemoval(of name: [UInt8], _ entry: Entry, in slot: Slot) { meter.noteRemoval(of: name, entry, in: slot) }

    /// Brings this node's part of each pool up to date.
    func review() {
        guard reviewed != census.counts || !keyspace.flushing.isEmpty else { return }
        reviewed = census.counts
        usage = measure()
        updatePools()
        if isFull(.zero) { findExpiringKeysOfZero() }
    }

    private func findExpiringKeysOfZero() {
        guard !zeroHasExpiringKeys, parameters[.zero].policy.isVolatile, keyQueries.keysLed().expiring > 0 else { return }
        zeroHasExpiringKeys = true
        updatePools()
    }

    private func updatePools() {
        for index in pools.indices { (pools[index].own.bytes, pools[index].own.evictableBytes, paces[index].keys) = (0, 0, 0) }
        for item in usage {
            guard let index = poolIndices[Int(item.database.number)] else { continue }
            pools[index].own.bytes += item.bytes
            paces[index].keys += item.keys
            if isEvictable(item) { pools[index].own.evictableBytes += item.bytes }
        }
        // The latest report of a slot's former leader may still count it.
        let countedTwice: UInt64 = takenOver.first.map { census.bytesTakenOver &- $0 } ?? 0
        for index in pools.indices where pools[index].isSpread {
            pools[index].own.bytes = pools[index].own.bytes.less(countedTwice)
            pools[index].own.evictableBytes = pools[index].own.evictableBytes.less(countedTwice)
        }
        for index in pools.indices where !pools[index].isFarOver { pools[index].endLackOfVictims() }
    }

    private func isEvictable(_ item: DatabaseUsage) -> Bool {
        let policy: EvictionPolicy = parameters[item.database].policy
        guard policy.isVolatile else { return policy != .noEviction }
        return item.database.slot.map {
            replicator.tally(of: $0).spaces.expiring > keyspace.committedFlush(of: item.database, in: $0)?.expiring ?? 0
        }
            ?? zeroHasExpiringKeys
    }

    private func evictableDatabases(inPool index: Int) -> [DatabaseUsage] {
        usage.filter { poolIndices[Int($0.database.number)] == index && $0.keys > 0 && isEvictable($0) }
    }

    // MARK: Sharing a pool with other leaders

    func onTick() {
        let peers: [NodeID] = replicator.connectedPeers
        let ticksPerReport: Int = 1 + peers.count / Self.peersPerTick
        let ticksPerRound: Int = ticksPerReport * Self.reportsPerRound
        defer { ticks += 1 }
        guard ticks.isMultiple(of: ticksPerReport) else { return }
        let isRound: Bool = ticks.isMultiple(of: ticksPerRound)
        if isRound { beginRound(lasting: .milliseconds(50 * ticksPerRound)) } else { review() }
        // Shares are updated in the middle of a round, when the idle times measured at its start have reached all leaders.
        if ticks % ticksPerRound == ticksPerRound / 2 { for index in pools.indices { pools[index].updateShare() } }
        defer { for index in pools.indices { pools[index].noteReported() } }
        guard !report.isEmpty, isRound || report != lastReport else { return }
        // Other leaders refuse writes because of bytes that are reported as not evictable.
        if !isRound { findExpiringKeysOfZero() }
        lastReport = report
        for node in peers where replicator.session(with: node) != nil { send(.cache(.usage(lastReport)), to: node) }
    }

    private var report: [PoolUsage] { pools.filter(\.isSpread).map(\.report) }

    func onUsage(_ report: [PoolUsage], from node: NodeID) {
        for usage in report {
            guard let index = pools.firstIndex(where: { $0.isSpread && $0.database == usage.database }) else { continue }
            pools[index].onReport(usage, from: node, at: now)
        }
    }

    private func beginRound(lasting time: Duration) {
        takenOver = takenOver.suffix(Self.reportRounds) + [census.bytesTakenOver]
        zeroHasExpiringKeys = parameters[.zero].policy.isVolatile && keyQueries.keysLed().expiring > 0
        reviewed = nil
        review()
        for index in pools.indices where pools[index].isSpread {
            pools[index].forgetReports(olderThan: time * Self.reportRounds, at: now)
            // In the first round the others' reports may still be missing.
            let isFarBelow: Bool = ticks > 0 && pools[index].bytes < pools[index].limit / 2
            pools[index].own.idleMilliseconds = isFarBelow ? 0 : longestIdleTime(inPool: index)
        }
    }

    private func longestIdleTime(inPool index: Int) -> UInt64 {
        evictableDatabases(inPool: index)
            .flatMap { sampler.sample(VictimSampler.sampleMin, of: $0.database, by: parameters[$0.database].policy) }
            .map(\.idleMilliseconds).max() ?? 0
    }

    // MARK: Evicting

    /// Called once a turn.
    func step() {
        review()
        let isDue: Bool = nextStepAt.map { lastStep.foundVictims || $0 <= now } ?? false
        if isDue { lastStep = (now, false) }
        for index in pools.indices {
            let added: Int = Int(clamping: paces[index].keys.less(paces[index].keysAtLastStep ?? .max))
            paces[index].keysAtLastStep = paces[index].keys
            paces[index].owedVictims = pools[index].excess > 0 ? paces[index].owedVictims + 2 * added : 0
            if isDue, pools[index].excess > 0, evict(fromPool: index, atLeast: 2 * min(added, 1 << 16)) {
                lastStep.foundVictims = true
            }
        }
    }

    /// Evicts before a long command starts, since a series of them holds its slot without a gap.
    /// - Returns: true if the command should wait, because eviction has not caught up with earlier writes.
    func catchUp(in database: Database) -> Bool {
        guard let index = poolIndices[Int(database.number)], pools[index].excess > 0 else { return false }
        return evict(fromPool: index, atLeast: 0) && pools[index].excess > 0 && paces[index].owedVictims > 0
    }

    /// Does a turn's work, and more until it has `countMin` victims. It stops when the excess is gone.
    /// - Returns: true if it has evicted keys, or waits for earlier removals to be committed.
    private func evict(fromPool index: Int, atLeast countMin: Int) -> Bool {
        let pending: UInt64 = meter.pendingVictims { poolIndices[Int($0.number)] == index }
        let isFarOver: Bool = pools[index].excess > pools[index].limit / 16
        let workMax: Int = pending >= Self.pendingVictimsMax ? 0 : Self.workPerTurn * (isFarOver ? 8 : 1)
        var (evicted, hasVictims): (Int, Bool) = (0, true)
        sampler.beginStep()
        while hasVictims, pools[index].excess > 0, evicted < countMin || evicted + sampler.diskWork < workMax {
            let count: Int = evictBatch(fromPool: index)
            (evicted, hasVictims) = (evicted + count, count > 0)
        }
        if hasVictims {
            pools[index].endLackOfVictims()
        } else if !sampler.wasHindered {
            pools[index].noteLackOfVictims(at: now)
        }
        paces[index].keysAtLastStep = paces[index].keys
        paces[index].owedVictims = max(paces[index].owedVictims - evicted, 0)
        return evicted > 0 || workMax == 0
    }

    /// - Returns: how many keys were evicted.
    private func evictBatch(fromPool index: Int) -> Int {
        var best: (database: Database, victims: [Victim])?
        var rivals: Int = 0
        for item in evictableDatabases(inPool: index).shuffled(using: &random) where rivals < Self.rivalsMax {
            let victims: [Victim] = chooseVictims(in: item, for: pools[index])
            guard let last = victims.last else { continue }
            rivals += 1
            if let best, let rival = best.victims.last {
                let isComparable: Bool = parameters[best.database].policy == parameters[item.database].policy
                guard isComparable ? last.rank > rival.rank : last.idleMilliseconds > rival.idleMilliseconds else { continue }
            }
            best = (item.database, victims)
        }
        guard let best else { return 0 }
        let bySlot: [Slot: [Victim]] = Dictionary(grouping: best.victims, by: \.slot)
        let count: Int = bySlot.sorted { $0.key < $1.key }.reduce(0) { $0 + remove($1.value, of: best.database, in: $1.key) }
        updatePools()
        return count
    }

    /// Chooses the best key of every `maxmemory-samples` in a sample.
    private func chooseVictims(in item: DatabaseUsage, for pool: MemoryPool) -> [Victim] {
        let keyBytes: UInt64 = max(item.bytes / item.keys, 1)
        // Evict a little extra, so that not every write causes a log entry of removals.
        var left: UInt64 = pool.excess + min(pool.limit / 512, 16 * keyBytes)
        let count: Int = Int(min(left / keyBytes + 1, UInt64(Self.batchMax)))
        return sampler.victims(count, samples: parameters.samples, in: item, by: parameters[item.database].policy).prefix {
            victim in
            defer { left = left.less(victim.bytes) }
            return left > 0
        }.map(\.self)
    }

    private func remove(_ victims: [Victim], of database: Database, in slot: Slot) -> Int {
        let replica: Replica = replica(slot)
        // A corrupt head could name the pages of another collection, and a corrupt expiry make a key volatile.
        guard victims.allSatisfy({ keyspace.isIntact($0.name, in: slot) }), !integrity.hasCorruptEntry(replica), failure == nil
        else { return 0 }
        var changes: [LogEntry.KeyedChange] = victims.map { LogEntry.KeyedChange(key: $0.name, change: .delete) }
        if !has(.evictHeadsAlone) { changes += victims.compactMap { $0.pages?.garbageMarker(in: slot) } }
        for victim in victims where victim.hasTimer { changes.append(FieldTimer.removal(for: victim.name, in: slot)) }
        guard
            let version = replicator.propose(changes.count == 1 ? .delete : .several(changes), key: victims[0].name, in: slot)
        else { return 0 }
        if keyEvents.notesEvents {
            keyEvents.note(victims.map { NameEvent(kind: .evicted, name: $0.name, slot: slot) }, version, in: replica)
        }
        for victim in victims where victim.isCollection {
            victim.name.withUnsafeBytes { blockedClients.noteChange(of: $0, in: slot) }
        }
        if victims.contains(where: { $0.pages != nil }) { collector.note(slot, behind: version) }

        let evicted: DatabaseUsage = DatabaseUsage(
            database: database, keys: UInt64(victims.count), bytes: victims.reduce(0) { $0 + $1.bytes })
        meter.noteEviction(of: evicted, version, in: replica)
        usage.subtract(evicted)
        evictedKeys[Int(database.number)] &+= evicted.keys
        return victims.count
    }
}
