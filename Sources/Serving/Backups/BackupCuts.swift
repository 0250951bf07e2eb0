import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Keeps cross-slot transactions whole in backups, without making either wait for the other (docs/design/backup.md).
///
/// Invariant: once a slot has been read at a cut, or is marked with it, every transaction that reserves the slot comes after that cut, and
/// marks all its slots so.
final class BackupCuts: ServingPart {
    private var cuts: Cuts { didSet { replicator.reportsEntries = cuts.isAnyOpen } }

    var snapshotBytes: Int { cuts.bytes }

    override init(_ replicator: Replicator) {
        cuts = Cuts(now: replicator.now)
        super.init(replicator)
    }

    func hasSnapshot(of slot: Slot) -> Bool { cuts.hasSnapshot(of: slot) }

    private static let cutRenewalInterval: Duration = .seconds(1)
    /// A cut further ahead of the ring's time is ignored. It cannot be this ring's, and would force later cuts above it.
    private static let cutLeadMillisecondsMax: UInt64 = 24 * 3_600 * 1_000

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
        guard cut.number <= max(cuts.latest, wallTime.milliseconds + Self.cutLeadMillisecondsMax) else { return }
        var cut: Cut = cut
        // An unknown cut in mid-backup means that all peers have restarted. Transactions may have ignored it since, so close it.
        if cut.slotsDone > 0, cuts[cut.number] == nil, !has(.reopenForgottenCuts) { cut.slotsDone = Slot.count }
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

    /// Peers hear of every rise. Otherwise a relocation's slots could get different marks, and a later cut fall between them.
    private func raiseLatestCut(to number: UInt64) {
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
    func raise(_ mark: CutMark, in draft: Draft) {
        guard mark.number > 0, case let name = CutMark.name(in: draft.slot),
            CutMark(draft.entry(name).bytes)?.number ?? 0 < mark.number
        else { return }
        raiseLatestCut(to: mark.number)
        draft.put(name, mark.write)
    }

    /// A relocation's slots agree on no cut number, so each marks itself at the lock and again at the commit. A cut that one
    /// leader knows at the lock is known to all at the commit, so the relocation comes after it. A cut that opens in between has
    /// no such order.
    func markRelocation(in draft: Draft, isCommit: Bool) {
        raise(CutMark(number: latestCut, forbidsSnapshot: isCommit), in: draft)
    }

    /// Nil if the mark is corrupt.
    private func committedMark(of replica: Replica) -> UInt64? {
        let name: [UInt8] = CutMark.name(in: replica.slot)
        guard keyspace.isIntact(name, in: replica) else { return nil }
        return keyspace.tableEntry(name, of: replica).flatMap { CutMark($0.value) }?.number ?? 0
    }
}

/// Keeps slots as they were at the open cuts.
///
/// Invariant: once a slot is marked with a cut, reads at that cut use only a snapshot that began before the mark. Without one the
/// read is refused, and the backup restarts at a later cut. So a snapshot may be dropped at any time.
extension BackupCuts {
    /// Every member does this before it applies an entry, so a backup survives a failover.
    /// - Parameter previous: the version that the table has.
    @inline(never)
    func keepOriginals(changedBy entry: LogEntry, after previous: Version, in replica: Replica) {
        let slot: Slot = replica.slot
        let mark: CutMark? = entry.keyCount > 1 ? entry.entry(of: CutMark.name(in: slot)).flatMap { CutMark($0.value) } : nil
        for known in cuts.known where slot.index >= known.cut.slotsDone {
            if let mark, !mark.forbidsSnapshot, mark.number >= known.cut.number, replica.holding == .whole,
                let old = committedMark(of: replica), old < known.cut.number
            {
                known.snapshots[slot] = SlotSnapshot(at: previous, flush: keyspace.committedFlush(in: slot))
            }
            guard let snapshot = known.snapshots[slot] else { continue }
            let bytesBefore: Int = snapshot.bytes
            let isValid: Bool = snapshot.through == previous && keepOriginals(changedBy: entry, in: snapshot, replica)
            cuts.bytes += snapshot.bytes - bytesBefore
            guard !isValid || cuts.bytes > service.settings.snapshotBytesMax else { continue }
            cuts.bytes -= snapshot.bytes
            known.snapshots[slot] = nil
        }
    }

    /// - Returns: false if the table is being repaired, or is ahead of its log.
    private func keepOriginals(changedBy entry: LogEntry, in snapshot: SlotSnapshot, _ replica: Replica) -> Bool {
        var isValid: Bool = !replica.isCorrupt
        entry.forEachKey { key in
            guard SlotPiece.carries(key, in: replica.slot), case let name = Array(key) else { return }
            snapshot.keep(name) {
                let original: Entry? = keyspace.tableEntry(name, of: replica)
                if original?.version ?? .zero > snapshot.version || store.isCorrupt(key, in: replica.slot) { isValid = false }
                return original
            }
        }
        snapshot.through = entry.version
        return isValid
    }

    /// Drops expired cuts and stale snapshots.
    func onTick() {
        guard !cuts.known.isEmpty else { return }
        var pruned: Cuts = cuts
        pruned.prune(now: now) { slot, snapshot in isCurrent(snapshot, of: replica(slot)) }
        cuts = pruned
    }

    private func isCurrent(_ snapshot: SlotSnapshot, of replica: Replica) -> Bool {
        snapshot.through == replica.log.commit && replica.holding == .whole && !replica.isCorrupt
    }

    /// Nil if the cut is not open, or if the slot has passed it and this node has no snapshot.
    func state(of replica: Replica, at cut: Cut?) -> SlotState? {
        let table: SlotState = SlotState(
            version: replica.log.commit, flush: keyspace.committedFlush(in: replica.slot), snapshot: nil)
        guard let cut else { return table }
        guard cuts[cut.number]?.cut.isClosed == false, let mark = committedMark(of: replica) else { return nil }
        guard mark >= cut.number else { return table }
        if let snapshot = cuts[cut.number]?.snapshots[replica.slot], isCurrent(snapshot, of: replica) {
            return SlotState(version: snapshot.version, flush: snapshot.flush, snapshot: snapshot)
        }
        // The backup's next cut has to be above the mark.
        raiseLatestCut(to: mark)
        return has(.readPastCutMarks) ? table : nil
    }
}
