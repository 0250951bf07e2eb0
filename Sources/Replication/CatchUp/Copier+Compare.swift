import TorcModel
import TorcStore
import TorcWire

/// Sync by comparison: a node that has any data of a shard, however old, fetches only what differs.
///
/// It walks its table in key order and sends the digest of each chunk. If the source's differs, it sends the names of the entries,
/// and the source answers with the entries to add and those to remove. A range without local entries is copied plainly. The log
/// that is written meanwhile follows in both cases.
///
/// Invariants:
/// - up to the cursor (`Pull.Phase.copying`), the table plus the log beyond `start` equals the source's table, and the tally
///   covers those entries;
/// - the copy is whole only when its digest is what the source kept at the same position (`matchesSourceDigest`).
///
/// A comparison that loses its source goes on at its cursor (`SuspendedCopy`). After a restart it begins at the first key, and finds
/// the copied ranges equal.
extension Copier {
    /// Requests the chunk after the key `after`.
    func fetchChunk(of replica: Replica, after: [UInt8]?, from source: Member) {
        guard capacity.hasSpaceForTable(of: replica) else { return awaitSpace(for: replica) }
        if after == nil { replica.pull?.isEmptyAhead = false }
        if replica.pull?.isEmptyAhead == true { return fetch(.copy(after: after), of: replica, from: source) }
        var through: [UInt8]?
        if let after {
            guard !askForEqualSlots(of: replica, after: after, from: source) else { return }
            through = replica.pull?.former?.comparedThrough
            // Read ahead for the following chunks.
            _ = replicator.prepareChunk(of: replica, after: after)
        }
        guard let (entries, range) = replicator.ownPiece(of: replica, KeyRange(after: after, through: through)) else { return }
        let isAtEnd: Bool = entries.isEmpty && through == nil
        let tallies: [Tally] = replica.tallies(of: entries)
        // The stream may still write to a held table.
        replica.pull?.isEmptyAhead = isAtEnd && !replica.isHeld
        replica.pull?.compared = replica.isHeld ? nil : (range, tallies)
        fetch(isAtEnd ? .copy(after: after) : .compare(range, digest: entries.digest), of: replica, from: source)
    }

    /// The source's digest of the chunk differs.
    func fetchDifference(of replica: Replica, through: [UInt8]?, _ pull: Pull) {
        guard case .copying(let after, _) = pull.phase,
            let (entries, _) = replicator.ownPiece(of: replica, KeyRange(after: after, through: through))
        else { return }
        let range = KeyRange(after: after, through: through)
        let names = entries.map { EntryHash.name(of: $0.entry, key: $0.key) }
        replica.pull?.namedAt = replica.log.commit
        fetch(.difference(range, names: names), of: replica, from: pull.source)
    }

    /// Makes the table equal to the source's, from `after` to the end of `chunk`.
    func apply(_ piece: Difference, after: [UInt8]?, to replica: Replica, _ pull: Pull) {
        if piece.entries.isEmpty, piece.lacking?.isEmpty == true, let compared = pull.compared,
            compared.covered == KeyRange(after: after, through: piece.through)
        {
            for tally in compared.tallies {
                replica.setTally(replica.tally(of: tally.slot) + tally)
                sync.counters.entriesKept += tally.keys
            }
            return
        }
        let sent = Set(piece.entries.map(\.key))
        let lacking = piece.lacking.map(Set.init)
        var replaced: [[UInt8]: Entry] = [:]
        var index: UInt32 = 0
        replicator.walk(replica, after: after, through: piece.through) { item in
            let goes = lacking?.contains(index) ?? true
            index += 1
            guard let (slot, name) = replica.record(at: item.key) else { return }
            if sent.contains(item.key) {
                replaced[item.key] = item.entry
            } else if goes, !mutantKeepsEntry(isListed: lacking != nil) {
                replicator.change(name, from: item.entry, to: nil, in: slot)
            } else {
                replica.changeTally(of: slot) { $0.add(item.entry, key: name) }
                sync.counters.entriesKept += 1
            }
        }
        for item in piece.entries {
            guard let (slot, name) = replica.record(at: item.key) else { continue }
            replicator.change(name, from: replaced[item.key], to: item.entry, in: slot)
            replica.changeTally(of: slot) { $0.add(item.entry, key: name) }
            sync.counters.bytesTaken += UInt64(item.key.count + item.entry.value.count)
        }
        sync.counters.entriesTaken += UInt64(piece.entries.count)
    }

    /// A copy's digest must equal the one that the source has maintained, write by write, at the same position. This keeps a
    /// corrupt entry at the source from spreading.
    func matchesSourceDigest(_ replica: Replica, commit: Version, digest: UInt64?, _ pull: Pull) -> Bool {
        guard case .replaying = pull.phase, let digest, replica.log.commit == commit else { return true }
        sync.counters.copiesTaken += UInt64(replica.slotCount)
        guard replica.tally.digest != digest else { return true }
        // Either side may be wrong, so the source recounts and this copy is compared again.
        send(.doubt(replica.shard), to: pull.source.node)
        notice(
            .contradiction(
                "slot \(replica.shard): the copy from \(pull.source) has digest \(replica.tally.digest) at \(commit), "
                    + "it should be \(digest); it is compared once more"))
        return false
    }

    private func mutantKeepsEntry(isListed: Bool) -> Bool {
        has(.keepWhatThePrimaryLacks) || isListed && has(.compareWithoutDeletions)
    }
}
