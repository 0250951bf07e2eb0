import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Replaces shards by those that a split or merge has made of them (docs/design/shards.md#splitting-and-merging). No record moves.
///
/// Invariants:
/// - Each slot belongs to one replica. The old ones go and the new ones come in one batch of the store.
/// - This node's shards are those that the whole ring had at some moment. So it follows a change of shape only by another node's
///   whole *table* of configurations. By single ones, two nodes could each be ahead in a part of a shard, and never agree again.
/// - Until then a shard keeps its data, promises and acceptances. If a new configuration follows it directly, that says where its log
///   ends. Otherwise each new shard has had a complete majority without this node.
/// - A new shard's log is empty, so an entry changes only slots of the shard that it was written in.
///
/// `Tests/Models/shapes.py` is a model of these rules.
package final class Reshaper: OwnedByReplicator {
    package let link: ReplicatorLink
    private let integrity: Integrity
    private let formerRequests: FormerRequests
    private let suspicions: Suspicions
    private let epochs: Epochs

    init(
        _ link: ReplicatorLink, _ integrity: Integrity, _ formerRequests: FormerRequests, _ suspicions: Suspicions,
        _ epochs: Epochs
    ) {
        (self.link, self.integrity, self.formerRequests, self.suspicions) = (link, integrity, formerRequests, suspicions)
        self.epochs = epochs
    }

    /// Forgets the request ids that the shard has inherited, once no client may send them again.
    func step(_ replica: Replica) {
        guard let inherited = replica.inheritedRequests else { return }
        // A client cannot resend a write from before an upgrade until the nodes are ready, however long their merges take.
        if replicator.isMigrating { inherited.expiresAt = now + MigrationActivity.allowance + RequestTable.age }
        inherited.expiresAt = inherited.expiresAt ?? now + RequestTable.age
        guard inherited.expiresAt.map({ $0 <= now }) == true else { return watch(replica) }
        replica.inheritedRequests = nil
        replicator.saveRecord(of: replica)
    }

    /// Removes the shard of a ring that this node never finished founding.
    package func discardEmptyLeftovers() {
        let empty: [Replica] = replicator.replicas.filter {
            !$0.isPlaceholder && $0.epoch == 0 && $0.log.position == .zero && $0.tally.bytes == 0
        }
        replicator.flushUnsaved()
        empty.forEach(erase)
        replicator.remove(empty)
    }

    /// - Returns: true if any shard has been replaced.
    func reshape(into configurations: [Configuration]) -> Bool {
        let covers: [Cover] = Cover.all(in: configurations) { slot in
            replicator.replicasBySlot[slot.index].flatMap { $0.isPlaceholder && $0.holding == .nothing ? nil : $0 }
        }
        for cover in covers { replace(cover) }
        return !covers.isEmpty
    }

    private func replace(_ cover: Cover) {
        let closedSince: [Instant] = cover.old.compactMap { end($0, before: cover.new) }
        let copies: [Heritage] = cover.new.map { Heritage(for: $0, of: cover.old, hasMutant: has(.reshapeWithoutTheBase)) }
        replicator.flushUnsaved()
        cover.old.forEach(erase)
        replicator.remove(cover.old)
        var requests: [ShardID: InheritedRequests?] = [:]
        let new: [Replica] = zip(cover.new, copies).map { configuration, copy in
            guard copy.holding == .whole, !has(.reshapeWithoutRequestIDs), let source = copy.sources.first?.shard else {
                return begin(configuration, with: copy, nil)
            }
            // All parts of one shard inherit the same.
            let inherited: InheritedRequests? =
                requests[source] ?? InheritedRequests(of: copy.sources, at: copy.position, heirCount: cover.new.count)
            requests[source] = inherited
            return begin(configuration, with: copy, inherited)
        }
        for replica in new where replica.epoch > 1 {
            replica.leadership?.reconfiguration = closedSince.min().map { (.kept, $0) } ?? (.taken, now)
        }
        delegate?.onReshape(from: cover.old, to: new)
        for old in cover.old where replica(old.shard).shard != old.shard { replicator.census.settle(old.shard) }
        guard cover.old.contains(where: { $0.epoch > 0 }), cover.old.count != new.count else { return }
        let slots: Int = new.reduce(0) { $0 + $1.slotCount }
        notice(
            .info("\(slots) slots now form \(new.count == 1 ? "one shard" : "\(new.count) shards") instead of \(cover.old.count)")
        )
    }

    /// Stops all work on the shard, and leaves no entry of its log undecided.
    /// - Returns: when this node closed it, if it did.
    private func end(_ old: Replica, before new: [Configuration]) -> Instant? {
        if old.leadership != nil { delegate?.onLeaderChange() }
        let closedSince: Instant? = epochs.stepDown(old)
        integrity.stopIfCorrupt(old)
        suspicions.awaited.remove(old.shard)
        if old.isHeld, let end = new.lazy.compactMap({ $0.end(of: old) }).first, end >= old.log.commit {
            replicator.rememberPending(of: old)
            replicator.truncate(old, after: end)
            replicator.advanceCommit(of: old, to: end, isSettled: true)
        } else if old.log.pendingCount > 0 {
            // They may have been acknowledged, and this copy may be the last. A comparison removes those that were undone.
            old.holding = .partial
            replicator.applyPending(of: old)
            replicator.truncate(old, after: old.log.commit)
        }
        return closedSince
    }

    /// Deletes what the store has under the shard's name.
    private func erase(_ old: Replica) {
        guard !replicator.isGateway else { return }
        old.log.trim(through: old.log.commit) { store.removeLogEntry($0, of: old.shard) }
        store.setMeta(.shard(old.shard), to: nil)
        store.setMeta(.progress(old.shard), to: nil)
        formerRequests.add(old)
        replicator.noteChange()
        // The new shards count for its data in the census.
        old.holding = .nothing
        old.mustReopen = false
        old.restoreTally(Tally(of: old.firstSlot))
    }

    private func begin(_ configuration: Configuration, with heritage: Heritage, _ requests: InheritedRequests?) -> Replica {
        let shard: ShardID = configuration.shard
        let new: Replica = replica(shard)
        new.setSlots(configuration.slots)
        heritage.pass(to: new)
        (new.requests, new.inheritedRequests) = (requests.map { RequestTable($0.marks, now: now) }, requests)
        for mark in new.requests?.marks ?? [] { replicator.setMeta(.request(shard, mark.version)) { $0.write(mark) } }
        if new.holding != .nothing { replicator.markProgress(of: new) }
        epochs.enter(configuration, new)
        new.previousMembers = heritage.members
        if new.isDisputed { integrity.requestScrub(of: new) }
        return new
    }
}

extension Configuration {
    /// Where the log of `old` ends, if this configuration follows its epoch directly.
    package func end(of old: Replica) -> Version? {
        guard parts.isEmpty else { return parts.first { $0.shard == old.shard && $0.epoch == old.epoch }?.end }
        return predecessor == old.epoch && old.holds(shard.firstSlot) ? base : nil
    }
}
