import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Keeps cross-slot transactions whole in backups, without making either wait for the other (docs/design/backup.md).
///
/// Invariant: once a slot has been read at a cut, or is marked with it, every transaction that reserves the slot comes after that cut, and
/// marks all its slots so.
final class BackupCuts: ReplicatorAccess {
    private var cuts: Cuts { didSet { replicator.reportsEntries = areMarksRead } }
    /// True while the change feed has a follower, for which every cut counts as open.
    var isFollowed: Bool = false { didSet { replicator.reportsEntries = areMarksRead } }

    private var areMarksRead: Bool { cuts.isAnyOpen || isFollowed }

    var snapshotBytes: Int { cuts.bytes }

    private static let markPatience: Duration = .milliseconds(500)
    private static let cutRenewalInterval: Duration = .seconds(1)
    /// A cut further ahead of the ring's time is ignored. It cannot be this ring's, and would force later cuts above it.
    private static let cutLeadMillisecondsMax: UInt64 = 24 * 3_600 * 1_000

    let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let writeSets: WriteSets
    private let lineages: Lineages

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ keyspace: Keyspace,
        _ slotLocks: SlotLocks, _ reservations: Reservations, _ writeSets: WriteSets, _ lineages: Lineages
    ) {
        (self.replicator, self.config, self.lockTable, self.keyspace) = (replicator, config, lockTable, keyspace)
        (self.slotLocks, self.reservations, self.writeSets, self.lineages) = (slotLocks, reservations, writeSets, lineages)
        cuts = Cuts(now: replicator.now)
    }

    // MARK: Spreading cuts

    /// A transaction that reserves a slot now comes after every cut up to this one. The node's start and the opening of a link
    /// count as cuts, since this node or that peer may have forgotten any earlier one in a restart.
    var latestCut: UInt64 {
        if let since = cuts.uncountedSince.take(), !has(.forgetCutsAtRestart) {
            let number: UInt64 = wallTime.milliseconds.less(now.since(since).wholeMicroseconds / 1_000)
            if has(.keepCutNumbersSecret) { cuts.latest = max(cuts.latest, number) }
            raiseLatestCut(to: number)
        }
        return cuts.latest
    }

    /// - Returns: the cut's number.
    func openCut() -> UInt64 {
        let cut: Cut = Cut(number: max(wallTime.milliseconds, min(latestCut, .max - 1) + 1))
        note(cut)
        return cut.number
    }

    /// Records the cut that a backup reads at. Peers learn of it before they confirm the read, so the slot's next leader knows it
    /// too.
    func note(_ cut: Cut) {
        guard cut.number <= max(cuts.latest &+ 1, wallTime.milliseconds + Self.cutLeadMillisecondsMax) else { return }
        let isNews: Bool = cuts.note(cut, now: now)
        // A lease would confirm the read before any peer has heard.
        if isNews, confirmations.usesLeases { for node in replicator.connectedPeers { confirmations.wantAnswer(from: node) } }
        guard let known = cuts[cut.number], isNews || now.since(known.sentAt) >= Self.cutRenewalInterval else { return }
        known.sentAt = now
        broadcast([known.cut])
    }

    /// A new cut or a higher number is forwarded at once, so it reaches every node before any transaction that knows it.
    func onCuts(latest: UInt64, _ heard: [Cut]) {
        let isHigher: Bool = latest > cuts.latest && !has(.keepCutNumbersSecret)
        cuts.latest = max(cuts.latest, latest)
        let news: [Cut] = heard.filter { cuts.note($0, now: now) }
        if isHigher || !news.isEmpty { broadcast(news) }
    }

    /// Peers hear of every rise. Otherwise the next cut could get a number that some shard's mark has passed already.
    func raiseLatestCut(to number: UInt64) {
        guard number > cuts.latest else { return }
        cuts.latest = number
        broadcast([])
    }

    func exchangeCuts(with node: NodeID) {
        cuts.uncountedSince = now
        if cuts.latest > 0 { sendCuts(cuts.known.map(\.cut), to: node) }
    }

    private func broadcast(_ list: [Cut]) { for node in replicator.connectedPeers { sendCuts(list, to: node) } }

    private func sendCuts(_ list: [Cut], to node: NodeID) {
        guard !replicator.isGateway, !has(.keepCutsSecret) else { return }
        send(.cuts(latest: cuts.latest, list), to: node)
    }

    // MARK: Marks

    /// Every later transaction in the slot comes after the mark too, since the leader and its peers learn of its number here.
    /// - Parameter owner: the transaction whose vote raises the mark. What it has staged comes after the mark as a whole.
    func raise(_ mark: CutMark, in draft: Draft, _ replica: Replica, for owner: TransactionID? = nil) {
        guard mark.number > 0, case let (name, slot) = (CutMark.name(in: replica.firstSlot), replica.firstSlot),
            CutMark(draft.entry(name, in: slot).bytes)?.number ?? 0 < mark.number
        else { return }
        raiseLatestCut(to: mark.number)
        // A snapshot that began here would have only a part of what those locks guard.
        let isAmidLocks: Bool = hasUnresolvedLocks(replica, besides: owner) && !has(.prepareAcrossCuts)
        var stored: CutMark = CutMark(number: mark.number, forbidsSnapshot: mark.forbidsSnapshot || isAmidLocks)
        stored.isAmidFlush = replica.isPartial && keyspace.latestFlush(of: .zero, in: slot) != nil
        lineages.put(stored, in: draft, replica)
    }

    func latestMark(of replica: Replica) -> UInt64 { lineages.mark(of: replica)?.number ?? 0 }

    /// Whether some effects in the shard are prepared, staged or written ahead, and not yet applied.
    func hasUnresolvedLocks(_ replica: Replica, besides owner: TransactionID? = nil) -> Bool {
        func isStaging(_ slot: Slot) -> Bool {
            owner != nil && slotLocks.lock(at: slot).flatMap { reservations.reservation($0.id.version, in: slot) }?.owner == owner
        }
        return reservations.all(in: replica).contains(where: \.isPrepared)
            || lockTable.longCommands(in: replica).contains { $0.pagesWrittenAt != nil }
            || lockTable.lockedSlots(of: replica).contains { lockTable.hasStoredLock(at: $0, replica) && !isStaging($0) }
    }

    /// Transactions share a shard's log, and have to pass its mark in the order of their cuts. So one that would raise the
    /// mark waits for those that are prepared. Their cuts are lower, so none of them waits for it. Without an open cut, or
    /// after `markPatience`, it raises the mark anyway and forbids a snapshot.
    func holdsBack(cut: UInt64, _ replica: Replica) -> Bool {
        areMarksRead && cut > 0 && cut > latestMark(of: replica) && !has(.prepareAcrossCuts)
            && reservations.all(in: replica).contains { $0.isPrepared && now.since($0.since) < Self.markPatience }
    }

    /// Whether a transaction that lies before `cut` comes too late for the shard, and has to start again.
    func hasPassed(cut: UInt64, _ replica: Replica) -> Bool {
        guard cut > 0, !has(.prepareAcrossCuts), case let mark = latestMark(of: replica), cut < mark else {
            return false
        }
        raiseLatestCut(to: mark)
        return true
    }

    /// Gives the shards that a split or merge will make the highest mark of these. A split also passes the open cuts, since its shards
    /// could no longer be marked with them at one moment.
    func passMarks(of replicas: [Replica], to firstSlots: [Slot]) {
        let (marks, replica): ([UInt64], Replica) = (replicas.map(latestMark), replicas[0])
        let open: [UInt64] = firstSlots.count > 1 ? cuts.known.filter { !$0.cut.isClosed }.map(\.cut.number) : []
        guard let highest = (marks + open).max(), !has(.reshapeWithoutCutMarks), highest > 0, let version = replica.nextVersion
        else { return }
        var passed: CutMark = CutMark(number: highest, forbidsSnapshot: true)
        passed.lineage = lineages.mark(of: replica)?.lineage ?? Lineage()
        lineages.advance(&passed, to: version, in: replica)
        passed.lineage.include(replicas.dropFirst().compactMap { lineages.mark(of: $0)?.lineage })
        let draft: Draft = writeSets.begin(version, in: replica.firstSlot, of: replica).draft
        for slot in firstSlots { draft.put(CutMark.name(in: slot), in: slot, passed.write) }
        writeSets.propose(draft, in: replica)
    }

    /// A backup survives a split. After a merge it starts again, unless it had not reached any of the shards.
    func passSnapshots(of old: [Replica], to new: [Replica]) {
        for known in cuts.known {
            guard old.count == 1, new.count > 1, let whole = known.shards.removeValue(forKey: old[0].shard) else {
                for replica in old { dropShard(replica, known) }
                continue
            }
            for replica in new where replica.heldEpoch == replica.epoch { known.shards[replica.shard] = whole }
        }
    }

    /// Whether the request reads a shard at a cut with which that is not marked yet.
    func mustMark(for request: ForwardedRequest, _ replica: Replica) -> Bool {
        guard case .query(let query) = request.operation, let cut = query.cut, !cut.isClosed,
            !has(.readShardsUnmarked)
        else { return false }
        return latestMark(of: replica) < cut.number
    }

    /// Writes within a shard know of no cuts. So the backup reads all its slots as they are at this entry.
    func mark(_ replica: Replica, at cut: Cut) {
        guard cuts[cut.number]?.cut.isClosed == false, let version = replica.nextVersion else { return }
        let draft: Draft = writeSets.begin(version, in: replica.firstSlot, of: replica).draft
        raise(CutMark(number: cut.number), in: draft, replica)
        writeSets.propose(draft, in: replica)
    }

    /// Nil if the mark is corrupt.
    private func committedMark(of replica: Replica) -> UInt64? {
        let name: [UInt8] = CutMark.name(in: replica.firstSlot)
        guard keyspace.isIntact(name, in: replica.firstSlot) else { return nil }
        return keyspace.tableEntry(name, in: replica.firstSlot).flatMap { CutMark($0.value) }?.number ?? 0
    }
}

/// Keeps slots as they were at the open cuts.
///
/// Invariant: once a shard is marked with a cut, reads at that cut use only a snapshot that began before the mark. Without one the
/// read is refused, and the backup restarts at a later cut. So a snapshot may be dropped at any time.
extension BackupCuts {
    /// Every member does this before it applies an entry, so a backup survives a failover.
    /// - Parameter previous: the version that the table has.
    @inline(never)
    func keepOriginals(changedBy entry: LogEntry, after previous: Version, in replica: Replica) {
        guard cuts.isAnyOpen else { return }
        let slot: Slot = replica.firstSlot
        let mark: CutMark? = entry.entry(of: CutMark.name(in: slot), in: slot).flatMap { CutMark($0.value) }
        for known in cuts.known where !known.cut.isClosed {
            if let mark, !mark.forbidsSnapshot, mark.number >= known.cut.number, replica.holding == .whole,
                let old = committedMark(of: replica), old < known.cut.number
            {
                beginSnapshot(of: replica, at: previous, for: known)
            }
            keepShard(changedBy: entry, after: previous, replica, known)
        }
    }

    private func beginSnapshot(of replica: Replica, at version: Version, for known: Cuts.Known) {
        func flush(in slot: Slot) -> FlushMarker? { keyspace.committedFlush(of: Database(in: slot), in: slot) }
        let first: Slot = replica.firstSlot
        let flushes: [Slot: FlushMarker] = keyspace.flushing.filter(replica.holds).reduce(into: [:]) { $0[$1] = flush(in: $1) }
        dropShard(replica, known)
        known.shards[replica.shard] = ShardSnapshot(
            at: version, flushOfZero: keyspace.committedFlush(of: .zero, in: first), flushes: flushes)
    }

    private func keepShard(changedBy entry: LogEntry, after previous: Version, _ replica: Replica, _ known: Cuts.Known) {
        guard let whole = known.shards[replica.shard] else { return }
        func snapshot(of slot: Slot) -> SlotSnapshot? {
            guard slot.index >= known.cut.slotsDone else { return nil }
            if known.snapshots[slot] == nil { known.snapshots[slot] = SlotSnapshot(at: whole.version) }
            return known.snapshots[slot]
        }
        guard whole.through == previous, keep(changedBy: entry, replica, in: snapshot) else { return dropShard(replica, known) }
        known.shards[replica.shard]?.through = entry.version
    }

    func dropShard(_ replica: Replica, _ known: Cuts.Known) {
        guard known.shards.removeValue(forKey: replica.shard) != nil else { return }
        for slot in known.snapshots.keys where replica.holds(slot) {
            cuts.bytes -= known.snapshots.removeValue(forKey: slot)?.bytes ?? 0
        }
    }

    /// - Returns: false if the table is being repaired or is ahead of its log, or if the snapshots take too much memory.
    private func keep(changedBy entry: LogEntry, _ replica: Replica, in snapshotOfSlot: (Slot) -> SlotSnapshot?) -> Bool {
        var isValid: Bool = !replica.isCorrupt
        entry.forEachKey(of: replica.shard) { key, slot in
            guard SlotPiece.carries(key, in: slot), let snapshot = snapshotOfSlot(slot) else { return }
            let bytesBefore: Int = snapshot.bytes
            snapshot.keep(key) { name in
                let original: Entry? = keyspace.tableEntry(name, in: slot)
                if original?.version ?? .zero > snapshot.version || store.isCorrupt(key, in: slot) { isValid = false }
                return original
            }
            cuts.bytes += snapshot.bytes - bytesBefore
        }
        return isValid && cuts.bytes <= config.settings.snapshotBytesMax
    }

    /// Drops expired cuts and stale snapshots.
    func onTick() {
        guard !cuts.known.isEmpty else { return }
        for known in cuts.known { known.shards = known.shards.filter { isCurrent(through: $1.through, of: replica($0)) } }
        var pruned: Cuts = cuts
        pruned.prune(now: now) { known, slot in known.shards[replicator.shard(of: slot)] != nil }
        cuts = pruned
    }

    private func isCurrent(through version: Version, of replica: Replica) -> Bool {
        version == replica.log.commit && replica.holding == .whole && !replica.isCorrupt
    }

    /// Nil if the cut is not open, or if the slot has passed it and this node has no snapshot.
    func state(of slot: Slot, at cut: Cut?) -> SlotState? {
        let replica: Replica = replica(slot)
        let table: SlotState = SlotState(version: replica.log.commit, flushes: keyspace.committedFlushes(in: slot), snapshot: nil)
        guard let cut else { return table }
        guard let known = cuts[cut.number], !known.cut.isClosed, let mark = committedMark(of: replica) else { return nil }
        guard mark >= cut.number else { return has(.readShardsUnmarked) ? table : nil }
        // The originals of a slot that is done have been freed.
        if let whole = known.shards[replica.shard], isCurrent(through: whole.through, of: replica),
            slot.index >= known.cut.slotsDone
        {
            return SlotState(
                version: whole.version, flushes: [whole.flushOfZero, whole.flushes[slot]].compactMap(\.self),
                snapshot: known.snapshots[slot] ?? SlotSnapshot(at: whole.version))
        }
        // The backup's next cut has to be above the mark.
        raiseLatestCut(to: mark)
        return has(.readPastCutMarks) ? table : nil
    }
}
