import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Applies the chunks of a table, and the log that is written between them.
extension Copier {
    /// A chunk of a plain copy: all of the source's entries after the cursor, up to `through`.
    func onChunk(_ run: EntryRun, through: [UInt8]?, applied: Version, tail: CopyTail?, for replica: Replica, _ pull: Pull) {
        guard pull.isEmptyAhead else {
            let all = Difference(entries: run.entries, lacking: nil, through: through, applied: applied, tail: tail)
            return onDifference(all, for: replica, pull)
        }
        guard let cursor = cursor(of: replica, at: applied, pull) else { return }
        fill(replica, with: run)
        advance(replica, from: cursor, through: through, applied: applied, tail: tail, pull)
    }

    func onDifference(_ piece: Difference, for replica: Replica, _ pull: Pull) {
        // The answer refers to entries by their index, and the stream may have changed a held table since they were named.
        if replica.isHeld, let namedAt = pull.namedAt, namedAt != replica.log.commit, !has(.applyStaleDifferences) {
            return failPull(of: replica)
        }
        guard let cursor = cursor(of: replica, at: piece.applied, pull) else { return }
        apply(piece, after: cursor.after, to: replica, pull)
        advance(replica, from: cursor, through: piece.through, applied: piece.applied, tail: piece.tail, pull)
    }

    typealias Cursor = (after: [UInt8]?, start: Version)

    /// The last key copied, and the source's commit position from which the log is needed. The first chunk starts the copy.
    /// - Parameter applied: the source's commit position when it made the chunk.
    func cursor(of replica: Replica, at applied: Version, _ pull: Pull) -> Cursor? {
        guard case .copying(let after, let started) = pull.phase else { return nil }
        guard applied.epoch <= replica.epoch, applied >= started ?? applied, applied >= pull.newestChunk else {
            failPull(of: replica)
            return nil
        }
        if started == nil { beginCopy(of: replica, at: applied) }
        replica.pull?.newestChunk = applied
        return (after, started ?? applied)
    }

    func advance(
        _ replica: Replica, from cursor: Cursor, through: [UInt8]?, applied: Version, tail: CopyTail?, _ pull: Pull
    ) {
        replicator.markProgress(of: replica)
        if let tail {
            replaceRequests(tail, into: replica)
            replica.pull?.phase = .replaying(start: cursor.start)
            // The table is copied. What the source wrote meanwhile follows as log.
            fetch(.log(heldEpoch: replica.epoch, position: cursor.start), of: replica, from: pull.source)
        } else if let through {
            replica.pull?.phase = .copying(after: through, start: cursor.start)
            if applied.rawValue - cursor.start.rawValue > unfollowedWritesMax, !replica.isHeld {
                fetch(.log(heldEpoch: replica.epoch, position: cursor.start), of: replica, from: pull.source)
            } else {
                fetchChunk(of: replica, after: through, from: pull.source)
            }
        } else {
            failPull(of: replica)
        }
    }

    /// Fewer writes are not worth a round trip of their own.
    private var unfollowedWritesMax: Int { settings.chunkBytesMax / 128 }

    func suspendCopy(of replica: Replica, _ pull: Pull) {
        guard case .copying(let after?, let start?) = pull.phase, replica.holding == .partial else { return }
        replica.suspendedCopy = SuspendedCopy(
            after: after, start: start, newestChunk: pull.newestChunk, former: pull.former, generation: replica.generation)
    }

    /// Asks for the log first. If the source has trimmed it, the comparison starts over.
    /// - Returns: false if there is no copy to resume.
    func resumeCopy(of replica: Replica, from source: Member) -> Bool {
        guard let copy = replica.suspendedCopy.take(), copy.generation == replica.generation, replica.holding == .partial else {
            return false
        }
        replica.pull?.phase = .copying(after: copy.after, start: copy.start)
        replica.pull?.newestChunk = copy.newestChunk
        replica.pull?.former = copy.former
        fetch(.log(heldEpoch: replica.epoch, position: copy.start), of: replica, from: source)
        return true
    }

    /// Starts the comparison over, since the source no longer has the log that this node lacks.
    func onLogTrimmed(for replica: Replica, _ pull: Pull) {
        guard has(.resumeWithoutTheLog), case .copying(let after?, _?) = pull.phase else {
            return fetchTable(of: replica, from: pull.source)
        }
        replica.pull?.phase = .copying(after: after, start: nil)
        fetchChunk(of: replica, after: after, from: pull.source)
    }

    /// Applies committed log entries to the keys that have been copied so far. Later chunks include these writes for the other keys,
    /// and the last chunk has the request ids, so neither side needs to keep the entries.
    func follow(_ entries: [LogEntry], after previous: Version, commit: Version, whileCopying replica: Replica, _ pull: Pull) {
        guard case .copying(let after?, let start?) = pull.phase, previous == start, !replica.isHeld else {
            return failPull(of: replica)
        }
        func isCopied(_ key: [UInt8], in slot: Slot) -> Bool {
            replica.holds(slot) && !after.lexicographicallyPrecedes(replica.path(of: key, in: slot)) && !has(.copyPastTheLog)
        }
        var reached = start
        for entry in entries where entry.version <= commit {
            entry.forEachPatch { change in
                let slot: Slot = change.slot ?? replica.firstSlot
                guard isCopied(Array(change.key), in: slot), !has(.copyWithoutPatches) else { return }
                patcher.apply(change, of: entry, in: slot, replica)
            }
            entry.forEachChange(of: replica.shard) { key, slot, new in
                guard isCopied(key, in: slot) else { return }
                if let new {
                    replicator.put(new, key: key, in: slot, of: replica)
                } else {
                    replicator.remove(key: key, in: slot, of: replica)
                }
            }
            reached = entry.version
        }
        replica.log = ShardLog(at: reached)
        replica.generation &+= 1
        replica.pull?.phase = .copying(after: after, start: reached)
        replicator.markProgress(of: replica)
        guard reached > start, reached < commit else { return fetchChunk(of: replica, after: after, from: pull.source) }
        fetch(.log(heldEpoch: replica.epoch, position: reached), of: replica, from: pull.source)
    }

    /// Appends entries whose keys come after all keys of the table.
    private func fill(_ replica: Replica, with run: EntryRun) {
        var parts: [(slot: Slot, run: EntryRun)] = []
        for item in run.entries {
            guard let (slot, name) = replica.record(at: item.key) else { continue }
            if parts.last?.slot != slot { parts.append((slot, EntryRun())) }
            parts[parts.count - 1].run.append(KeyedEntry(key: name, entry: item.entry))
        }
        for part in parts { fill(part.slot, of: replica, with: part.run) }
    }

    private func fill(_ slot: Slot, of replica: Replica, with run: EntryRun) {
        var tally: Tally = replica.tally(of: slot)
        var corrupt: [KeyedEntry] = []
        run.forEach { view in
            if let digest = view.digest {
                // Recompute the digest, so that an entry that is corrupt at the source does not pass as intact.
                let item = KeyedEntry(key: Array(view.key), entry: view.entry.recounted)
                tally.add(item.entry, key: item.key)
                if item.entry.digest != digest { corrupt.append(item) }
            } else {
                tally.add(view)
            }
            if let expiry = view.expiry { replicator.noteExpiry(from: nil, to: expiry, in: slot) }
        }
        replica.setTally(tally)
        store.putAll(run, in: slot)
        for item in corrupt { store.put(item.entry, key: item.key, in: slot) }
        replicator.noteChange()
        sync.counters.entriesTaken += UInt64(run.count)
        sync.counters.bytesTaken += UInt64(run.payloadBytes)
    }

    /// From here on the table mixes old and new data, and is unusable until the copy is whole.
    private func beginCopy(of replica: Replica, at start: Version) {
        for entry in replica.log.entries(after: replica.log.start) {
            store.removeLogEntry(entry.version, of: replica.shard)
        }
        if replica.isHeld { replica.floor = max(replica.floor, replica.log.position) }
        replica.log = ShardLog(at: start)
        delegate?.onTableLoaded(of: replica)
        // The tallies of a partial copy do not cover all of its records.
        let isCounted: Bool = replica.holding == .whole && !replica.isCorrupt || has(.skipSlotsOfPartialCopies)
        replica.pull?.former = isCounted ? FormerTallies(of: replica) : nil
        fullMember.onCopyBegins(of: replica)
        replica.resetTallies()
        integrity.forgetScrub(of: replica)
        replica.generation &+= 1
        replica.holding = .partial
        replica.heldEpoch = 0
        replica.isHeldDurably = false
        if has(.completeBeforeCopied) {
            replica.holding = .whole
            replica.heldEpoch = replica.epoch
            replicator.deferHeld(replica)
        }
        replicator.saveRecord(of: replica)
    }

    private func replaceRequests(_ tail: CopyTail, into replica: Replica) {
        if !has(.deleteCopiedRequestIDs) { formerRequests.deleteAll(of: replica.shard) }
        for old in replica.requests?.kept ?? [] {
            store.setMeta(.request(replica.shard, old.version), to: nil)
        }
        replica.forgetRequests(through: tail.forgotten, unmarked: tail.unmarked)
        replica.inheritedRequests = tail.inherited.isEmpty ? nil : try? InheritedRequests(tail.inherited)
        if has(.copyWithoutRequestIDs) { return }
        for request in tail.requests {
            replica.remember(request, now: now) { _ in }
            replicator.setMeta(.request(replica.shard, request.version)) { $0.write(request) }
        }
    }
}
