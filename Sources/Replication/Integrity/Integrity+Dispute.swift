import TorcBase
import TorcModel
import TorcStore

/// Stops a shard whose copies differ while no digest has a majority, so that the right copy cannot be told.
///
/// Invariant: from when its leader knows that until a majority has the same digest again, it takes no write and answers
/// no read at `quorum` or `all`; both are refused at once, with the reason. Its log goes on to be followed. A member
/// that was told of another digest than its own remembers that, over a restart as well, so that a leader that takes
/// over stops as well.
///
/// The dispute ends when a member's scrub finds its own copy corrupt, when an absent member returns, or when an operator picks a
/// copy (`takeCopy`).
extension Integrity {
    func dispute(_ replica: Replica, _ votes: DigestVotes) {
        hurryScrub(of: replica)
        replica.nextVouchAt = min(replica.nextVouchAt, now + settings.pullTimeout)
        guard !replica.isDisputed else { return }
        mark(replica, isDisputed: true)
        notice(.contradiction(stopWords(replica)))
        if replica.leadership != nil { delegate?.onSuspend(of: replica) }
    }

    /// A majority has the same digest as the leader.
    func settle(_ replica: Replica) {
        guard replica.isDisputed else { return }
        mark(replica, isDisputed: false)
        notice(.warning("slot \(replica.shard) goes on: a majority of its copies has the same digest again"))
        if replica.leadership != nil { delegate?.onResume(of: replica) }
    }

    /// Why the shard serves nothing, in words for an operator; nil: it serves.
    package func stopReason(_ replica: Replica) -> String? {
        guard replica.isCorrupt || replica.isDisputed else { return nil }
        return replica.isCorrupt ? corruptionReason(replica) : stopWords(replica)
    }

    private func corruptionReason(_ replica: Replica) -> String {
        let remedy =
            replica.memberCount > 1
            ? "waits to be mended from another member; see STATUS"
            : "there is no other; restart \(me.node) to read it from disk again"
        return
            "slot \(replica.shard) is stopped: the copy at its primary \(me.node) holds what was not written so, and \(remedy)"
    }

    private func stopWords(_ replica: Replica) -> String {
        "slot \(replica.shard) is stopped: its copies differ, and no digest has a majority "
            + "(\(votesWords(replica))); see REPAIR"
    }

    /// Each member's digest, as far as the leader knows.
    func votesWords(_ replica: Replica) -> String {
        let own = "digest \(replica.votes?.digest ?? replica.tally.digest) at \(me.node)"
        let others = (replica.configuration?.members ?? []).filter { $0 != me }.map { member in
            let digest = replica.votes?.digest(of: member)
            return digest.map { "digest \($0) at \(member.node)" } ?? "none known of \(member.node)"
        }
        return ([own] + others).joined(separator: ", ")
    }

    // MARK: The operator's choice

    /// The copy of `source` is taken for the right one: every other member makes its own equal to it.
    func takeCopy(of source: Member, for replica: Replica) {
        guard replica.isMember(me), replica.isMember(source), replica.isHeld else { return }
        mark(replica, isCorrupt: false, isDisputed: false, source: nil)
        guard source == me else {
            markCorrupt(replica, "has digest \(replica.tally.digest); an operator takes the copy of \(source.node)")
            return mark(replica, isCorrupt: true, isDisputed: false, source: source)
        }
        notice(.warning("slot \(replica.shard): an operator takes the copy here for the right one"))
        forgetScrub(of: replica)
        takeAsItIs(replica)
        replica.nextVouchAt = now
        replicator.noteChange()
        replicator.markProgress(of: replica)
        attend(replica)
    }

    /// Accepts the table as correct: its tally, checksums and the digests of large values are computed from what is there.
    func takeAsItIs(_ replica: Replica) {
        var tally = Tally(of: replica.slot)
        var changed: [KeyedEntry] = []
        replicator.walk(replica, after: nil, through: nil, by: replicator.pieceAsKept) { item in
            let entry = item.entry.recounted
            tally.add(entry, key: item.key)
            store.renewChecksum(of: item.key, in: replica.slot)
            if entry.digest != item.entry.digest { changed.append(KeyedEntry(key: item.key, entry: entry)) }
        }
        for item in changed { store.put(item.entry, key: item.key, in: replica.slot) }
        replica.tally = tally
    }

    /// What is in the table, every entry read again.
    func counted(_ replica: Replica) -> Tally {
        var tally = Tally(of: replica.slot)
        replicator.walk(replica, after: nil, through: nil) { tally.add($0.entry, key: $0.key) }
        return tally
    }
}
