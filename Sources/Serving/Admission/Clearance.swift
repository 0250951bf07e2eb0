import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Finds the `Obstacles` in a shard: its phase, its locks and its waiting requests. Requests and upkeep ask it before they run.
package final class Clearance: ReplicatorAccess {
    /// A write may wait this long for its majority before procedures are kept out.
    private static let stuckAfter: Duration = .milliseconds(100)
    /// The last commit that was seen in shards whose writes have waited long.
    private var commits: [ShardID: (version: Version, seenAt: Instant)] = [:]

    package let replicator: Replicator
    /// Stored, since reading it from the replicator costs each request a retain and a release.
    let census: SlotCensus
    let config: ServingConfiguration
    let lockTable: LockTable
    let queue: WaitQueue
    private let keyspace: Keyspace
    private let heldKeyRules: HeldKeyRules
    let mirrorHold: MirrorHold

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ queue: WaitQueue,
        _ keyspace: Keyspace, _ heldKeyRules: HeldKeyRules, _ mirrorHold: MirrorHold
    ) {
        (self.replicator, self.config, self.lockTable, self.queue) = (replicator, config, lockTable, queue)
        (self.keyspace, self.heldKeyRules, self.mirrorHold, census) = (keyspace, heldKeyRules, mirrorHold, replicator.census)
    }

    /// The locks on the databases that the request names, and on `awaited`.
    func locks(against request: ForwardedRequest, in replica: Replica, awaited: Awaited? = nil) -> Obstacles {
        homes(of: request, in: replica, awaited: awaited).reduce(Obstacles()) { all, home in
            let found: Obstacles = lockTable.obstacles(at: home, replica)
            let passes: Bool =
                found == .keyedCommand && awaited?.database?.home(in: replica.shard) != home
                && heldKeyRules.lets(request, passAt: home)
            return passes ? all : all + found
        }
    }

    func homes(of request: ForwardedRequest, in replica: Replica, awaited: Awaited?) -> [Slot] {
        let slot: Slot = request.slot
        if let fetch = request.operation.fetch, let span = fetch.span, !fetch.isBrief {
            return [slot] + lockTable.lockedSlots(of: replica).filter { span.indices.contains($0.index) }
        }
        if case .mirror = request.operation { return lockTable.lockedSlots(of: replica) }
        guard replica.spansRing else { return [slot] }
        let databases: [Database?] =
            switch request.operation {
            case .procedure(let procedure): [procedure.database]
            case .get, .write: [Database(of: request.key, in: slot)]
            case .batch(let items): Array(Set(items.map { Database(of: $0.key, in: slot) }))
            case .query(.entries(let keys)), .query(.entriesSince(let keys, _)):
                Array(Set(keys.map { Database(of: $0, in: slot) }))
            case .query(.holders), .query(.openCut), .query(.closeCut): []
            case .query(.keys), .query(.randomKey): [.zero]
            case .query(.names): [Database(in: slot)]
            case .query, .lock, .crossSlot, .mirror: [.zero, Database(in: slot)]
            }
        return (databases + [awaited?.database]).compactMap { $0?.home(in: replica.shard) }.filter(replica.holds)
    }

    func obstacles(in replica: Replica) -> Obstacles {
        guard let leadership = replica.leadership else { return .notServing }
        var found: Obstacles = lockTable.obstacles(in: replica)
        if leadership.isOpening { found.formUnion(.notServing) }
        if leadership.isClosing { found.formUnion(.closing) }
        if replica.isSealed { found.formUnion(.sealed) }
        if !replica.isComplete { found.formUnion(.incomplete) }
        if replica.isCorrupt { found.formUnion(.corrupt) }
        if replica.isDisputed { found.formUnion(.disputed) }
        if queue.hasAny(in: replica), !replica.isPartial { found.formUnion(.waiters) }
        return found
    }

    /// Whether the shard has none of these obstacles.
    func isClear(_ replica: Replica, _ relevant: Obstacles) -> Bool { !obstacles(in: replica).includeAny(relevant) }

    /// The same for work on one database in one slot, which the locks of others do not stop.
    func isClear(_ replica: Replica, _ relevant: Obstacles, for database: Database, in slot: Slot) -> Bool {
        var found: Obstacles = obstacles(in: replica)
        if found.includeAny(.locks) || lockTable.mayBlock(slot, replica) {
            found = found.subtracting(.locks) + lockTable.obstacles(at: lockTable.home(of: database, for: slot, replica), replica)
            if !lockTable.reservations(in: slot).isEmpty || heldKeyRules.holdsAnyKey(in: slot) { found.formUnion(.reservation) }
        }
        return !found.includeAny(relevant)
    }

    /// True if writes wait and nothing is committed. Distant members and slow disks make every write wait, but commits go on then.
    func isStuck(_ replica: Replica) -> Bool {
        guard let since = replica.leadership?.waiting.oldestSince, now.since(since) > Self.stuckAfter else { return false }
        var last: (version: Version, seenAt: Instant) = commits[replica.shard] ?? (replica.log.commit, since)
        if last.version != replica.log.commit { last = (replica.log.commit, now) }
        commits[replica.shard] = last
        return now.since(last.seenAt) > Self.stuckAfter
    }

    func isIdle(_ replica: Replica) -> Bool {
        !queue.hasAny(in: replica) && isClear(replica, .longCommand)
    }

    /// True if this copy may hold some effects of a command and lack others.
    func isHalfApplied(_ slot: Slot, of replica: Replica) -> Bool {
        guard !has(.showHalfAppliedEffects) else { return false }
        return (replica.isPartial ? [slot] : lockTable.lockedSlots(of: replica)).contains { slot in
            var reader: ByteReader = ByteReader(keyspace.tableEntry(SlotLock.name(in: slot), in: slot)?.value ?? [])
            return (try? SlotLock(from: &reader)).map { $0.relocation == nil && $0.state == .committed } ?? false
        }
    }
}
