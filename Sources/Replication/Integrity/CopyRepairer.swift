import TorcModel
import TorcStore
import TorcWire

/// Repairs a corrupt copy in place, from another member.
///
/// The repair walks the table, slot by slot, as a comparison does (`Copier+Compare`), and makes each chunk equal to the source's. Say the
/// source's chunk is at position *a*, and this copy at *c*.
///
/// Invariant: an entry is replaced or removed only if *a* ≤ *c* and no write in (*a*, *c*] touches its key. The source's entry at
/// *a* is then correct at *c*, so nothing newer is overwritten and nothing deleted returns. If a write does touch the key, the
/// entry comes from the log, which is intact (`RecentWrites`).
///
/// A slot's tally describes the correct table, so repairs update it only for missed patches. At the slot's end it is replaced by the
/// recount, which differs if a corrupt entry had been overwritten.
final class CopyRepairer: OwnedByReplicator {
    let link: ReplicatorLink
    private let integrity: Integrity
    private let copier: Copier

    init(_ link: ReplicatorLink, _ integrity: Integrity, _ copier: Copier) {
        (self.link, self.integrity, self.copier) = (link, integrity, copier)
    }

    func step(_ replica: Replica) {
        guard replica.isCorrupt else { return }
        watch(replica)
        guard replica.isHeld, replica.pull == nil else { return }
        if let scrub = replica.scrub, let source = scrub.source, replicator.session(with: source.node) == scrub.session,
            now.since(scrub.lastHeard) <= settings.pullTimeout + replicator.sizeAllowance.span
        {
            if scrub.number == 0 { compareNextChunk(of: replica) }
            return
        }
        startRepair(of: replica)
    }

    private func startRepair(of replica: Replica) {
        replica.scrub = nil
        let members = sources(of: replica).filter(isReachable)
        guard !members.isEmpty else { return }
        let source = members[replica.repairAttempts % members.count]
        replica.repairAttempts += 1
        replica.scrub = Scrub(
            tally: Tally(of: replica.firstSlot), source: source, session: replicator.session(with: source.node) ?? 0,
            lastHeard: now)
        compareNextChunk(of: replica)
    }

    /// The members that may have an intact copy.
    func sources(of replica: Replica) -> [Member] {
        let members = (replica.configuration?.members ?? []).filter { $0 != me }
        if let source = replica.repairSource, members.contains(source) { return [source] }
        return members
    }

    private func compareNextChunk(of replica: Replica) {
        guard let scrub = replica.scrub,
            let (entries, covered) = replicator.ownPiece(of: replica, scrub.rest(in: replica))
        else { return }
        ask(.compare(covered, digest: entries.digest), of: replica)
    }

    private func ask(_ want: Fetch.Want, of replica: Replica) {
        guard let source = replica.scrub?.source else { return }
        let number: UInt64 = copier.sendFetch(want, of: replica, to: source)
        replica.scrub?.number = number
    }

    /// - Returns: true if the answer belongs to a repair.
    func onSupply(_ supply: Supply, from member: Member) -> Bool {
        let replica = replica(supply.shard)
        guard let scrub = replica.scrub, scrub.source == member, scrub.number == supply.number,
            replicator.session(with: member.node) == scrub.session
        else { return false }
        replica.scrub?.lastHeard = now
        switch supply.content {
        case .differs(let through):
            let range = KeyRange(after: scrub.rest(in: replica).after, through: through)
            guard let (entries, _) = replicator.ownPiece(of: replica, range) else { return true }
            replica.scrub?.asked = entries.map(\.key)
            ask(.difference(range, names: entries.map { EntryHash.name(of: $0.entry, key: $0.key) }), of: replica)
        case .difference(let difference) where supply.epoch == replica.epoch:
            onDifference(difference, for: replica)
        case .later: break
        case .refused, .copyNeeded, .chunk, .log, .difference, .equalSlots:
            // The next step tries another source.
            replica.scrub = nil
        }
        return true
    }

    private func onDifference(_ piece: Difference, for replica: Replica) {
        guard piece.applied <= replica.log.commit, piece.applied >= replica.log.start, repair(replica, by: piece) else {
            // The two logs will overlap soon, or the source will send the record that a patch needs; ask again then.
            replica.scrub?.number = 0
            return
        }
        guard let tally = replica.scrub?.tally else { return }
        if let (slot, name) = piece.through.flatMap(replica.record(at:)), slot == tally.slot {
            replica.scrub?.cursor = name
        } else if let next = replica.nextSlot(after: tally.slot) {
            replica.setTally(tally)
            replicator.markProgress(of: replica)
            replica.scrub?.begin(next)
        } else {
            return finishRepair(of: replica)
        }
        compareNextChunk(of: replica)
    }

    /// - Returns: false, having done nothing, if the result of a recent patch is unknown.
    private func repair(_ replica: Replica, by piece: Difference) -> Bool {
        guard var scrub = replica.scrub else { return false }
        let (slot, range): (Slot, KeyRange) = (
            scrub.tally.slot, KeyRange(after: scrub.rest(in: replica).after, through: piece.through)
        )
        func name(at path: [UInt8]) -> [UInt8]? { replica.record(at: path).flatMap { $0.slot == slot ? $0.name : nil } }
        let sent: [KeyedEntry] = piece.entries.compactMap { item in
            name(at: item.key).map { KeyedEntry(key: $0, entry: item.entry) }
        }
        guard let written = recentWrites(of: replica, after: piece.applied, in: slot, range, over: sent) else { return false }
        let sentNames: Set<[UInt8]> = Set(sent.map(\.key))
        let indices = (piece.lacking ?? []).map(Int.init).filter(scrub.asked.indices.contains)
        let lacking = Set(indices.map { scrub.asked[$0] })
        scrub.asked = []
        var replaced: [[UInt8]: Entry] = [:]
        var there: [[UInt8]: Entry] = [:]
        replicator.walk(replica, after: range.after, through: range.through) { item in
            guard let name = name(at: item.key) else { return }
            if written[name] != nil {
                there[name] = item.entry
            } else if sentNames.contains(name) {
                replaced[name] = item.entry
            } else if lacking.contains(item.key) {
                replicator.change(name, from: item.entry, to: nil, in: slot)
                scrub.repairedCount += 1
            } else {
                // It equals the source's, but its checksum may be the part that was corrupt.
                store.renewChecksum(of: name, in: slot)
                scrub.tally.add(item.entry, key: name)
            }
        }
        for item in sent where written[item.key] == nil {
            replace(item.key, replaced[item.key], by: item.entry, in: slot, replica)
            scrub.tally.add(item.entry, key: item.key)
            scrub.repairedCount += 1
        }
        for (key, new) in written.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
            let new: Entry? = has(.keepCorruptRecentWrites) ? there[key] : new
            if there[key] != new {
                replace(key, there[key], by: new, in: slot, replica)
                scrub.repairedCount += 1
            } else {
                store.renewChecksum(of: key, in: slot)
            }
            if let new { scrub.tally.add(new, key: key) }
        }
        replica.scrub = scrub
        return true
    }

    /// A record of an older version has missed patches, and so has the tally.
    private func replace(_ name: [UInt8], _ old: Entry?, by new: Entry?, in slot: Slot, _ replica: Replica) {
        if let old, let new, old.version < new.version {
            replica.changeTally(of: slot) { tally in
                tally.remove(old, key: name)
                tally.add(new, key: name)
            }
            replicator.markProgress(of: replica)
        }
        replicator.change(name, from: old, to: new, in: slot)
    }

    /// The records of `range` that were written after `version`.
    /// - Parameter sent: records as the source had them at that version.
    private func recentWrites(
        of replica: Replica, after version: Version, in slot: Slot, _ range: KeyRange, over sent: [KeyedEntry]
    ) -> [[UInt8]: Entry?]? {
        let entries: [LogEntry] = replica.log.entries(after: version).filter {
            $0.version <= replica.log.commit && !has(.mendOverNewer) && !($0.hasPatches && has(.repairWithoutPatches))
        }
        let writes: RecentWrites = RecentWrites(entries, in: slot) { name in sent.first { $0.key == name }?.entry }
        return writes.records(
            where: { range.contains(replica.path(of: $0, in: slot)) }, stored: { replicator.tableEntry($0, in: slot) })
    }

    private func finishRepair(of replica: Replica) {
        guard let scrub = replica.scrub, let source = scrub.source else { return }
        let kept: Tally = replica.tally
        replica.setTally(scrub.tally)
        replica.addUpTallies()
        let what = replica.tally == kept ? "as it was kept" : "no longer \(kept.digest)"
        notice(
            .warning(
                "slot \(replica.shard) is mended: \(scrub.repairedCount) entries were taken from \(source) or removed; "
                    + "its digest is \(replica.tally.digest), \(what)"))
        sync.counters.entriesRepaired += scrub.repairedCount
        replica.scrub = nil
        integrity.mark(replica, isCorrupt: false, isDisputed: false, source: nil)
        replica.repairAttempts = 0
        replica.nextDigestCheckAt = now
        replicator.markProgress(of: replica)
        attend(replica)
        guard let leadership = replica.leadership else { return }
        // Earlier digests describe the copy before its repair.
        leadership.opened = nil
        leadership.proven = nil
        leadership.sawDifferingCopy = false
        delegate?.onResume(of: replica)
    }
}
