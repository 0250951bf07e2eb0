import TorcBase
import TorcModel
import TorcRequests
import TorcStore
import TorcWire

/// Finds copies that do not hold what was written to them, keeps them from spreading, and repairs them from another member.
///
/// Three things find corruption: an entry's checksum when a write reads it, the `Scrubber`, and the comparison of the members' digests
/// (`AntiEntropy`). `CopyRepairer` then repairs the copy.
///
/// A corrupt copy still keeps its log, acknowledges and votes, since these depend only on the log. It answers no read, computes no
/// write and supplies no table.
package final class Integrity: OwnedByReplicator {
    /// Shards in which an entry has just failed its checksum.
    private var corruptShards: [ShardID] = []
    /// The shards that the `Scrubber` reads before all others.
    var urgentScrubs: ShardSet = ShardSet()

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink) { self.link = link }

    func requestScrub(of replica: Replica) { if replica.scrub == nil, !replica.isCorrupt { urgentScrubs.insert(replica.shard) } }

    func markCorrupt(_ replica: Replica, _ what: String) {
        guard !replica.isCorrupt else { return }
        notice(.contradiction("slot \(replica.shard) \(what); it answers nothing until it is mended from another member"))
        mark(replica, isCorrupt: true, isDisputed: replica.isDisputed, source: nil)
        replica.leadership?.becameCorrupt = true
        // The votes describe the copy before it was found corrupt.
        replica.votes = nil
        // Waiting reads may have seen corrupt data, and must run again.
        delegate?.onConfirmationsChanged()
        replica.scrub = nil
        urgentScrubs.remove(replica.shard)
        attend(replica)
        if replica.leadership != nil { delegate?.onSuspend(of: replica) }
    }

    /// Called when the copy is replaced or dropped.
    func forgetScrub(of replica: Replica) {
        replica.scrub = nil
        mark(replica, isCorrupt: false, isDisputed: false, source: nil)
        replica.votes = nil
    }

    /// Records the copy's condition durably.
    /// - Parameter source: the only member to repair it from.
    func mark(_ replica: Replica, isCorrupt: Bool, isDisputed: Bool, source: Member?) {
        guard replica.isCorrupt != isCorrupt || replica.isDisputed != isDisputed || replica.repairSource != source else {
            return
        }
        replica.isCorrupt = isCorrupt
        replica.isDisputed = isDisputed
        replica.repairSource = source
        replicator.saveRecord(of: replica)
    }

    func mark(_ replica: Replica, isDisputed: Bool) {
        mark(replica, isCorrupt: replica.isCorrupt, isDisputed: isDisputed, source: replica.repairSource)
    }

    /// Explains to the operator why the shard is stopped; nil if it is not.
    package func stopReason(_ replica: Replica) -> String? {
        guard replica.isCorrupt || replica.isDisputed else { return nil }
        return replica.isCorrupt ? corruptionReason(replica) : disputeReason(replica)
    }

    func disputeReason(_ replica: Replica) -> String {
        "slot \(replica.shard) is stopped: its copies differ, and no digest has a majority "
            + "(\(describeVotes(replica))); see REPAIR"
    }

    /// Each member's digest, as far as the leader knows.
    func describeVotes(_ replica: Replica) -> String {
        let own = "digest \(replica.votes?.digest ?? replica.tally.digest) at \(me.node)"
        let others = (replica.configuration?.members ?? []).filter { $0 != me }.map { member in
            let digest = replica.votes?.digest(of: member)
            return digest.map { "digest \($0) at \(member.node)" } ?? "none known of \(member.node)"
        }
        return ([own] + others).joined(separator: ", ")
    }

    private func corruptionReason(_ replica: Replica) -> String {
        let remedy =
            replica.memberCount > 1
            ? "waits to be mended from another member; see STATUS"
            : "there is no other; restart \(me.node) to read it from disk again"
        return
            "slot \(replica.shard) is stopped: the copy at its primary \(me.node) holds what was not written so, and \(remedy)"
    }

    // MARK: The operator's choice

    /// Treats the copy of `source` as correct. Every other member repairs its own from it.
    func chooseCopy(of source: Member, for replica: Replica) {
        guard replica.isMember(me), replica.isMember(source), replica.isHeld else { return }
        mark(replica, isCorrupt: false, isDisputed: false, source: nil)
        replica.chosenAt = replica.log.position
        guard source == me else {
            markCorrupt(replica, "has digest \(replica.tally.digest); an operator takes the copy of \(source.node)")
            return mark(replica, isCorrupt: true, isDisputed: false, source: source)
        }
        notice(.warning("slot \(replica.shard): an operator takes the copy here for the right one"))
        forgetScrub(of: replica)
        acceptTable(replica)
        replica.nextDigestCheckAt = now
        replicator.noteChange()
        replicator.markProgress(of: replica)
        attend(replica)
        if replica.leadership != nil { delegate?.onResume(of: replica) }
    }

    /// Accepts the table as correct: its tallies, checksums and the digests of large values are computed from what is there.
    func acceptTable(_ replica: Replica) {
        replica.resetTallies()
        var changed: [(name: [UInt8], slot: Slot, entry: Entry)] = []
        replicator.walk(replica, after: nil, through: nil, by: replicator.pieceAsKept) { item in
            guard let (slot, name) = replica.record(at: item.key) else { return }
            let entry: Entry = item.entry.recounted
            replica.changeTally(of: slot) { $0.add(entry, key: name) }
            store.renewChecksum(of: name, in: slot)
            if entry.digest != item.entry.digest { changed.append((name, slot, entry)) }
        }
        for item in changed { store.put(item.entry, key: item.name, in: item.slot) }
    }

    /// Recomputes the shard's tally by reading every entry.
    func counted(_ replica: Replica) -> Tally {
        var sum: Tally = Tally(of: replica.firstSlot)
        replicator.walk(replica, after: nil, through: nil) { item in
            for tally in replica.tallies(of: [item]) { sum = sum + tally }
        }
        return sum
    }

    /// At a start, gives each slot of the shard its tally. Their sum must be the stored one.
    /// - Parameter saved: spares a count that would read the disk.
    func countSlots(of replica: Replica, saved: [Slot: Tally]) {
        let stored: Tally = replica.tally
        if replicator.coldStore?.isBeyondMemory == true {
            replica.forEachSlot { replica.setTally(saved[$0] ?? Tally(of: $0)) }
            replica.addUpTallies()
            guard replica.tally != stored else { return }
        }
        replica.forEachSlot { replica.setTally(count($0)) }
        replica.addUpTallies()
        guard case let found = replica.tally, found != stored else { return }
        replica.restoreTally(stored)
        onMiscount(of: replica, found: found.digest, expected: stored.digest)
    }

    private func count(_ slot: Slot) -> Tally {
        do {
            return try store.tally(of: slot)
        } catch {
            replicator.fail(error)
            return Tally(of: slot)
        }
    }

    /// A patch does not fit the record of a whole copy, which therefore misses that write.
    func onFailedPatch(of name: [UInt8], in slot: Slot, _ replica: Replica) {
        let what: String = "has an entry that fails the checksum of a patch"
        guard replica.configuration?.members != [me] else {
            return notice(.contradiction("slot \(replica.shard) \(what); there is no other copy to repair it from"))
        }
        // A repair that has passed the record must start again.
        if replica.isCorrupt, replica.scrub?.hasPassed(name, in: slot) == true { replica.scrub = nil }
        markCorrupt(replica, what)
    }

    /// The table has changed without a write.
    func onMiscount(of replica: Replica, found: UInt64, expected: UInt64) {
        let what: String = "holds what was not written so: its digest is \(found), it should be \(expected)"
        guard replica.configuration?.members == [me] else { return markCorrupt(replica, what) }
        notice(.contradiction("slot \(replica.shard) \(what); there is no other copy to mend it from, it stays as it is"))
        acceptTable(replica)
        replicator.noteChange()
        replicator.markProgress(of: replica)
    }
}

/// Keeps a corrupt entry from spreading. The scrub takes minutes to find one, and a write computed from it in the meantime would be
/// replicated like any other.
///
/// Invariant: a leader enters nothing in its log, and ends no lock, on the strength of an entry that fails its checksum
/// (`Store.isCorrupt`). It discards the computation and becomes corrupt; the request is held until the copy is repaired.
///
/// A plain read is verified only if it finds a collection malformed, so that no client is told to delete what a repair would restore.
/// The data of a shard with a single copy is never verified, because it could not be repaired.
extension Integrity {
    /// Whether the table's entry under `name`, if any, may be used. A failure is only recorded here, because the caller may be in the
    /// middle of a walk or a script; `stopIfCorrupt` acts on it.
    package func verify(_ name: UnsafeRawBufferPointer, in slot: Slot) -> Bool {
        guard store.isCorrupt(name, in: slot) else { return true }
        noteCorruptEntry(in: replicator.replica(slot))
        return false
    }

    package func verify(_ name: [UInt8], in slot: Slot) -> Bool { name.withUnsafeBytes { verify($0, in: slot) } }

    /// Whether writes verify the entries that they read.
    package func verifiesData(of replica: Replica) -> Bool { replica.memberCount > 1 && !has(.computeFromCorruptEntries) }

    package func noteCorruptEntry(in replica: Replica) {
        if !replica.isCorrupt, !hasCorruptEntry(replica) { corruptShards.append(replica.shard) }
    }

    /// Whether a corrupt entry was found that `stopIfCorrupt` has not dealt with yet.
    package func hasCorruptEntry(_ replica: Replica) -> Bool { !corruptShards.isEmpty && corruptShards.contains(replica.shard) }

    /// The answer to a read that met a corrupt entry.
    package func corruption(in replica: Replica) -> Outcome {
        .unavailable("the copy of slot \(replica.shard) at \(me.node) has a corrupt entry, and is being repaired")
    }

    /// - Returns: true if the copy has a corrupt entry; whatever was just computed from it must be discarded.
    @discardableResult
    package func stopIfCorrupt(_ replica: Replica) -> Bool {
        guard hasCorruptEntry(replica) else { return false }
        corruptShards.removeAll { $0 == replica.shard }
        // The version of the discarded write will be given to another.
        delegate?.onEntryDiscarded(in: replica)
        if replica.holding == .whole { markCorrupt(replica, "has an entry that fails its checksum") }
        return true
    }

    /// Every tick, for what was found outside a client's write.
    package func stopCorruptCopies() {
        for shard in corruptShards { stopIfCorrupt(replica(shard)) }
    }
}
