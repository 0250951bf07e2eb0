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
/// entry comes from the log, which is intact.
///
/// A slot's tally describes the correct table, so repairs do not update it. At the slot's end it is replaced by the recount, which
/// differs if a corrupt entry had been overwritten.
final class CopyRepairer: ReplicationPart {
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
        guard piece.applied <= replica.log.commit, piece.applied >= replica.log.start else {
            // The two logs will overlap soon; ask again then.
            replica.scrub?.number = 0
            return
        }
        repair(replica, by: piece)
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

    private func repair(_ replica: Replica, by piece: Difference) {
        guard var scrub = replica.scrub else { return }
        let (slot, range): (Slot, KeyRange) = (
            scrub.tally.slot, KeyRange(after: scrub.rest(in: replica).after, through: piece.through)
        )
        func name(at path: [UInt8]) -> [UInt8]? { replica.record(at: path).flatMap { $0.slot == slot ? $0.name : nil } }
        let since = replica.log.entries(after: piece.applied).prefix { $0.version <= replica.log.commit }
        var written: [[UInt8]: Entry?] = [:]
        if !has(.mendOverNewer) {
            for entry in since { entry.forEachChange(in: slot) { key, new in written.updateValue(new, forKey: key) } }
        }
        let sent: [KeyedEntry] = piece.entries.compactMap { item in
            name(at: item.key).map { KeyedEntry(key: $0, entry: item.entry) }
        }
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
            replicator.change(item.key, from: replaced[item.key], to: item.entry, in: slot)
            scrub.tally.add(item.entry, key: item.key)
            scrub.repairedCount += 1
        }
        for (key, new) in written.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) })
        where range.contains(replica.path(of: key, in: slot)) {
            let new: Entry? = has(.keepCorruptRecentWrites) ? there[key] : new
            if there[key] != new {
                replicator.change(key, from: there[key], to: new, in: slot)
                scrub.repairedCount += 1
            } else {
                store.renewChecksum(of: key, in: slot)
            }
            if let new { scrub.tally.add(new, key: key) }
        }
        replica.scrub = scrub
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
