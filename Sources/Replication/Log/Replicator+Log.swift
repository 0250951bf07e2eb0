import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// All changes to a shard's log and table.
extension Replicator {
    /// Appends a follower's entries. They are acknowledged once this turn's batch is durable, or at once without a disk.
    func append(_ entries: some Collection<LogEntry>, to replica: Replica) {
        guard !entries.isEmpty else { return }
        for entry in entries { addToLog(entry, of: replica) }
        awaitDurability(of: replica)
    }

    /// The store has it in its open batch. `awaitDurability` has to follow.
    @inline(__always)
    func addToLog(_ entry: LogEntry, of replica: Replica) {
        replica.log.append(entry)
        store.append(entry, to: replica.shard)
        if entry.size >= SizeAllowance.bytesMin { onTransfer(of: entry.size) }
        if replica.mustRemember(entry) { remember(entry.remembered, in: replica) }
    }

    /// Has the whole log made durable with the batch of this turn.
    @inline(__always)
    func awaitDurability(of replica: Replica) {
        batch.noteChange()
        if !isPersistent || has(.acknowledgeBeforeDurable) {
            return onDurablePosition(replica, generation: replica.generation, version: replica.log.position)
        }
        batch.wait(position: replica.log.position, of: replica.shard, generation: replica.generation)
    }

    /// Records the request id, and deletes the stored ids that it displaces.
    func remember(_ request: RememberedRequest, in replica: Replica) {
        let last = replica.requestsForgotten
        var isAnyDropped = false
        replica.remember(request, now: now) {
            isAnyDropped = true
            store.setMeta(.request(replica.shard, $0.version), to: nil)
        }
        if isAnyDropped || replica.requestsForgotten != last { markProgress(of: replica) }
        if replica.requests?.isLarge == true { watch(replica) }
    }

    /// Shrinks a request table that has grown under load, a little in each tick.
    func pruneRequests(of replica: Replica) {
        guard let requests = replica.requests, requests.isLarge else { return }
        let last: Version = requests.forgotten
        requests.prune(now: now) { store.setMeta(.request(replica.shard, $0.version), to: nil) }
        if requests.forgotten != last { markProgress(of: replica) }
        if requests.isLarge { watch(replica) }
    }

    /// At the end of an epoch, records the ids of pending writes, which the old leader may resend (`RequestID.isOfPrimary`). It answered the
    /// committed ones before it announced their commit.
    func rememberPending(of replica: Replica) {
        // An incomplete copy starts over, with its source's request ids.
        guard replica.holding == .whole, !has(.forgetPendingRequests) else { return }
        let pending = replica.log.entries(after: replica.log.commit)
        guard pending.contains(where: { !replica.mustRemember($0) }) else { return }
        // In the order of the log.
        replica.requests?.undo(after: replica.log.commit)
        for entry in pending { remember(entry.remembered, in: replica) }
    }

    /// Discards what lies beyond `version`: it never happened.
    func truncate(_ replica: Replica, after version: Version) {
        guard version < replica.log.position else { return }
        check(replica.leadership?.isOpening != false || !replica.isHeld, "a serving leader never truncates its log")
        for entry in replica.log.truncate(after: version) {
            store.removeLogEntry(entry.version, of: replica.shard)
        }
        if !has(.keepRequestIDsOfUndoneWrites) { replica.requests?.undo(after: version) }
        replica.generation &+= 1
        batch.noteChange()
    }

    /// Applies the entries up to `version` to the table.
    /// - Parameter isSettled: true if all members have them, so that they are about to be trimmed.
    func advanceCommit(of replica: Replica, to version: Version, isSettled: Bool = false) {
        var previous: Version = replica.log.commit
        guard version > previous else { return }
        let committed = replica.log.advanceCommit(to: version)
        guard !committed.isEmpty else { return }
        let isKept = !isSettled || replica.keepsLog(at: now)
        for index in committed {
            if committed.count > 1, (index - committed.lowerBound).isMultiple(of: Self.aheadMax) {
                prefetchFirstKeys(ofEntries: committed[index...].prefix(Self.aheadMax), in: replica)
            }
            let entry = replica.log[index]
            if reportsEntries {
                delegate?.willApply(entry, after: Swift.exchange(&previous, with: entry.version), in: replica)
                feedTail.add(entry, of: replica.shard)
            }
            apply(entry, to: replica)
            if !entry.request.isOwn, !entry.changesOwnEntry { appliedWriteCount &+= 1 }
            if isKept { backlog.add(entry, of: replica.shard) }
        }
        markProgress(of: replica)
        guard isKept else { return }
        backlog.noteSize(of: replica)
        boundBacklog()
    }

    /// Puts entries into the table that may never commit, for a copy that is no longer whole.
    func applyPending(of replica: Replica) {
        check(replica.holding == .partial, "a whole copy has only committed writes")
        for entry in replica.log.entries(after: replica.log.commit) { makeChanges(of: entry, to: replica) }
    }

    /// Whether this node leads the shard without other members or learners.
    func isAlone(_ replica: Replica) -> Bool {
        replica.memberCount == 1 && replica.leadership?.flows.isEmpty == true
    }

    private func apply(_ entry: LogEntry, to replica: Replica) {
        guard isPersistent else { return makeChanges(of: entry, to: replica) }
        // In a long catch-up it may have been forgotten before it is applied.
        let keepsRequest: Bool =
            replica.mustRemember(entry) && replica.requests?.keeps(entry.request.general, of: entry.version) == true
        if replica.spansRing || staysInShard(entry, replica) {
            return store.apply(entry, of: replica.shard, keepsRequest: keepsRequest) { makeChanges(of: entry, to: replica) }
        }
        makeChanges(of: entry, to: replica)
        if keepsRequest { store.keepRequest(of: entry, in: replica.shard) }
    }

    private func makeChanges(of entry: LogEntry, to replica: Replica) {
        if !applyInPlace(entry, to: replica) { applyChanges(of: entry, to: replica) }
    }

    private func staysInShard(_ entry: LogEntry, _ replica: Replica) -> Bool {
        var isInside: Bool = true
        entry.forEachKey(of: replica.shard) { _, slot in isInside = isInside && holds(slot, replica) }
        return isInside
    }

    /// The index is more likely to be in the processor's cache, but has only the configured shards.
    @inline(__always)
    private func holds(_ slot: Slot, _ replica: Replica) -> Bool {
        replica.spansRing || shard(of: slot) == replica.shard || replica.holds(slot)
    }

    /// Encodes the value in a buffer that is used again and again.
    @inline(__always)
    func setMeta(_ key: MetaKey, _ encode: (inout ByteWriter) -> Void) {
        metaBuffer.removeAll(keepingCapacity: true)
        encode(&metaBuffer)
        store.setMeta(key, to: metaBuffer.bytes)
    }

    /// Like `applyChanges`, without decoding the entry.
    /// - Returns: false if nothing was done.
    private func applyInPlace(_ entry: LogEntry, to replica: Replica) -> Bool {
        let (version, timestamp): (Version, Timestamp) = (entry.version, entry.timestamp)
        return forEachPrefetched(changeOf: entry, in: replica) { change in
            let slot: Slot = change.slot ?? replica.firstSlot
            guard change.slot == nil || isInShard(slot, replica) else { return true }
            if change.isPatch {
                patcher.apply(change, of: entry, in: slot, replica)
            } else if let value = change.value {
                var plain: PlainEntry = PlainEntry(value: value, version: version, timestamp: timestamp)
                (plain.expiry, plain.isCollection) = (change.expiry, change.isCollection)
                if !putInPlace(plain, key: change.key, in: slot, of: replica) {
                    let content: Content = change.isCollection ? .collection(Array(value)) : .plain(Array(value))
                    let new: Entry = Entry(content, version: version, timestamp: timestamp, expiry: change.expiry)
                    replace(Array(change.key), by: new, in: slot, of: replica)
                }
            } else {
                remove(key: Array(change.key), in: slot, of: replica, by: version)
            }
            return !has(.applyHalfABatch)
        }
    }

    private func applyChanges(of entry: LogEntry, to replica: Replica) {
        var isFirst = true
        entry.forEachChange(of: replica.shard) { key, slot, new in
            defer { isFirst = false }
            if !isFirst && has(.applyHalfABatch) || !isInShard(slot, replica) { return }
            if let new {
                put(new, key: key, in: slot, of: replica)
            } else {
                remove(key: key, in: slot, of: replica, by: entry.version)
            }
        }
    }

    /// An entry changes only slots of its own shard, whatever a peer has sent.
    private func isInShard(_ slot: Slot, _ replica: Replica) -> Bool {
        if holds(slot, replica) { return true }
        notice(.contradiction("an entry of shard \(replica.shard) changes slot \(slot), which is not in that shard"))
        return false
    }

    func put(_ entry: Entry, key: [UInt8], in slot: Slot, of replica: Replica) {
        let isPut: Bool = entry.withPlain {
            var plain = $0
            (plain.expiry, plain.isCollection) = (entry.expiry, entry.isCollection)
            return key.withUnsafeBytes { putInPlace(plain, key: $0, in: slot, of: replica) }
        }
        if !isPut { replace(key, by: entry, in: slot, of: replica) }
    }

    /// Reads the old record first, from the disk if necessary.
    private func replace(_ key: [UInt8], by entry: Entry, in slot: Slot, of replica: Replica) {
        let old = tableEntry(key, in: slot)
        replica.changeTally(of: slot) { tally in
            if let old { tally.remove(old, key: key) }
            tally.add(entry, key: key)
        }
        replica.scrub?.replace(old, by: entry, key: key, in: slot)
        change(key, from: old, to: entry, in: slot)
    }

    /// Stores a record and updates the tally.
    /// - Returns: false, having done nothing, if the old record must be read first.
    func putInPlace(_ entry: PlainEntry, key: UnsafeRawBufferPointer, in slot: Slot, of replica: Replica) -> Bool {
        var expiry: Timestamp?
        guard !replica.isScrubbing || replica.scrub?.followsWritesInPlace == true else { return false }
        // A scrub takes minutes in a large shard: what it has counted already must follow the write.
        var (tally, counted): (Tally, Tally?) = (
            replica.tally(of: slot), replica.isScrubbing ? replica.scrub?.tally(ifCounted: key, in: slot) : nil
        )
        let isPut: Bool = store.exchange(
            entry, key: key, in: slot,
            before: { old, hash in
                tally.remove(old, hash: hash)
                counted?.remove(old, hash: hash)
                expiry = old.expiry
            },
            after: { new, hash in
                tally.add(new, hash: hash)
                counted?.add(new, hash: hash)
            })
        guard isPut else { return false }
        replica.setTally(tally)
        if let counted { replica.scrub?.tally = counted }
        if reportsChanges { delegate?.onPut(key, by: entry.version, in: slot) }
        noteExpiry(from: expiry, to: entry.expiry, in: slot)
        batch.noteChange()
        return true
    }

    /// - Parameter version: of the write that removes it.
    func remove(key: [UInt8], in slot: Slot, of replica: Replica, by version: Version = .zero) {
        guard let old = tableEntry(key, in: slot) else {
            if version != .zero { delegate?.onShortLived(key, by: version, in: slot) }
            return
        }
        if !has(.digestWithoutDeletions) { replica.changeTally(of: slot) { $0.remove(old, key: key) } }
        replica.scrub?.replace(old, by: nil, key: key, in: slot)
        delegate?.willRemove(key, old, in: slot)
        change(key, from: old, to: nil, in: slot, by: version)
    }

    /// Changes the table without updating the tally.
    func change(_ key: [UInt8], from old: Entry?, to new: Entry?, in slot: Slot, by version: Version = .zero) {
        noteExpiry(from: old?.expiry, to: new?.expiry, in: slot)
        if let new { store.put(new, key: key, in: slot) } else { store.remove(key: key, in: slot) }
        if reportsChanges { delegate?.onChange(of: key, from: old, to: new, by: version, in: slot) }
        batch.noteChange()
    }

    package func tableEntry(_ key: [UInt8], in slot: Slot) -> Entry? {
        do {
            return try store.entry(in: slot, key: key)
        } catch {
            fail(error)
            return nil
        }
    }

    /// Trims committed entries up to `version`, unless a copy or a follower will need them.
    /// - Parameter isFull: true if the backlog is full. Then only copies within the ring keep entries.
    func trim(_ replica: Replica, through version: Version, isFull: Bool = false) {
        guard version > replica.log.start else { return }
        var version = replica.keepsLog(at: now) ? supplier.unpinned(of: replica, through: version, isFull: isFull) : version
        if reportsEntries, !isFull { version = feedTail.trimmable(of: replica.shard, through: version) }
        guard version > replica.log.start else { return }
        let shard = replica.shard
        replica.log.trim(through: version) { old in
            store.removeLogEntry(old, of: shard)
            batch.noteChange()
        }
    }

    package func pinOwnLog(of replica: Replica, for span: Duration) { supplier.pinOwnLog(of: replica, for: span) }

    /// Runs at each commit, so that the bound always holds.
    func boundBacklog() {
        guard backlog.bytes > backlog.bytesMax else { return }
        backlog.shrink { trim(replica($0), through: $1, isFull: true) }
    }

    /// Deletes the shard's data. Its configuration and promises stay.
    func drop(_ replica: Replica) {
        check(!replica.isMember(me), "a member never drops its copy")
        replica.invitedEpoch = 0
        replica.hasGap = false
        copier.endPull(of: replica)
        replica.suspendedCopy = nil
        replica.forEachSlot { slot in
            store.removeAll(in: slot)
            census.setSoonestExpiry(Timestamp(milliseconds: 0), in: slot)
            census.expiries[slot] = nil
        }
        for request in replica.requests?.kept ?? [] {
            store.setMeta(.request(replica.shard, request.version), to: nil)
        }
        store.setMeta(.progress(replica.shard), to: nil)
        replica.holding = .nothing
        replica.heldEpoch = 0
        replica.log = ShardLog()
        (replica.requests, replica.inheritedRequests) = (nil, nil)
        replica.resetTallies()
        delegate?.onDrop(of: replica)
        integrity.forgetScrub(of: replica)
        replica.generation &+= 1
        saveRecord(of: replica)
    }

    /// The expiry of a record changes.
    @inline(__always)
    func noteExpiry(from old: Timestamp?, to new: Timestamp?, in slot: Slot) {
        guard old != new else { return }
        census.expiries.change(slot, by: (new == nil ? 0 : 1) - (old == nil ? 0 : 1))
        guard let new, new < census.expiries.soonest(in: slot) else { return }
        census.setSoonestExpiry(new, in: slot)
        delegate?.onSoonerExpiry(in: slot)
    }
}

extension Entry {
    fileprivate func withPlain<R>(_ body: (PlainEntry) -> R) -> R {
        switch content {
        case .plain(let value), .collection(let value):
            value.withUnsafeBytes { body(PlainEntry(value: $0, version: version, timestamp: timestamp)) }
        case .digested(let large):
            withExtendedLifetime(large) { body(PlainEntry(large: large, version: version, timestamp: timestamp)) }
        }
    }
}
