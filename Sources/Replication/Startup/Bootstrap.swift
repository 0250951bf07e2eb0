import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Creates the shards of a new ring, or restores them from the store at a start.
package final class Bootstrap: OwnedByReplicator {
    /// True if this start has found the data folder in an earlier format.
    private(set) var hasMigrated: Bool = false

    package let link: ReplicatorLink
    private let loading: DataLoading
    private let feedTail: FeedTail
    private let integrity: Integrity
    private let epochs: Epochs
    private let adopter: ConfigurationAdopter

    init(
        _ link: ReplicatorLink, _ loading: DataLoading, _ feedTail: FeedTail, _ integrity: Integrity, _ epochs: Epochs,
        _ adopter: ConfigurationAdopter
    ) {
        (self.link, self.loading, self.feedTail, self.integrity, self.epochs) = (link, loading, feedTail, integrity, epochs)
        self.adopter = adopter
    }

    /// Makes this the first node of a new ring, and the leader of its one shard.
    /// - Parameter slots: tests pass a subset to get a small ring.
    package func found(_ slots: some Sequence<Slot> = Slot.all) {
        let configuration: Configuration = Configuration(
            epoch: settings.firstEpoch, members: [me], base: .zero, slots: SlotSet(slots))
        let replica: Replica = replica(configuration.shard)
        replicator.setConfiguration(configuration, of: replica)
        replica.bases.add(.zero, of: configuration.epoch, after: 0)
        replica.holding = .whole
        replica.heldEpoch = configuration.epoch
        replica.leadership = Leadership(of: replica, flows: [], ticketCount: delegate?.ticketCount ?? 0)
        replicator.noteReconfigured(replica)
        replicator.saveRecord(of: replica)
        replicator.deferHeld(replica)
    }

    /// Enters the first configuration of a ring that several nodes found together. It is one shard, with the members of its first slot.
    package func found(_ slots: some Sequence<Slot>, members: (Slot) -> [Member]) {
        // The others are only now joining: the time that they spent waiting is no reason for a failover.
        replicator.resetStartTime()
        guard case let all = SlotSet(slots), let first = all.first(from: 0) else { return }
        adopter.adopt(Configuration(epoch: 1, members: members(first), base: .zero, slots: all))
    }

    /// Loads the shards from the store.
    package func restore() throws(StoreError) { try restore(asLeftovers: false) }

    /// Loads the data of another disk, or of an old copy of this one, only as a starting point for comparisons. Its promises,
    /// acceptances and decisions are dropped: they are not this member's, and may not be this ring's if their node ran on alone.
    package func restoreLeftovers() throws(StoreError) { try restore(asLeftovers: true) }

    private func restore(asLeftovers areLeftovers: Bool) throws(StoreError) {
        let stored: StoredShards = try StoredShards(of: me, in: store)
        let requests: [[RememberedRequest]] = stored.requests
        let tallies: [Slot: Tally] = stored.tallies.merging(stored.migratedTallies) { $1 }
        try restoreReplicas(from: stored)
        loading.begin()
        if areLeftovers {
            for replica in replicator.replicas {
                replica.disown()
                replicator.saveRecord(of: replica)
            }
        }
        for replica in replicator.replicas.filter({ $0.configuration == nil }) {
            replicator.claimSlots(for: replica)
        }
        var logs: [[LogEntry]] = Array(repeating: [], count: ShardID.count)
        try store.loadLogs { (shard, entry) throws(StoreError) in logs[shard.index].append(entry) }
        for slot in Slot.all where replicator.replicasBySlot[slot.index]?.firstSlot == slot || !logs[slot.index].isEmpty {
            restoreTail(of: replicator.replica(slot), log: logs[slot.index], requests: requests[slot.index], tallies: tallies)
        }
        replicator.census.tallies.compare(with: stored.tallies)
        // A merge deletes the request ids of its parts gradually, and a crash may have cut that short.
        for slot in Slot.all where replicator.replicasBySlot[slot.index]?.firstSlot != slot {
            for request in requests[slot.index] { store.setMeta(.request(ShardID(startingAt: slot), request.version), to: nil) }
        }
        replicator.boundBacklog()
    }

    private func restoreReplicas(from stored: StoredShards) throws(StoreError) {
        for (shard, record) in stored.records.sorted(by: { $0.key < $1.key }) {
            try StoredShards.decoding(.shard(shard)) { () throws(DecodeError) in
                try replica(shard).restoreRecord(record, ifFollowed: feedTail.restore)
            }
        }
        for (shard, progress) in stored.progress.sorted(by: { $0.key < $1.key }) {
            try StoredShards.decoding(.progress(shard)) { () throws(DecodeError) in try replica(shard).restoreProgress(progress) }
        }
        guard !stored.migrated.isEmpty else { return }
        hasMigrated = true
        notice(.info("the data folder is migrated to the present format"))
        // They reach the store in one batch, so a crash leaves either format whole.
        for shard in stored.migrated {
            replicator.saveRecord(of: replica(shard))
            if stored.progress[shard] != nil { replicator.markProgress(of: replica(shard)) }
        }
    }

    private func restoreTail(of replica: Replica, log: [LogEntry], requests: [RememberedRequest], tallies: [Slot: Tally]) {
        replica.restoreLog(log)
        for request in requests.sorted(by: { $0.version < $1.version }) {
            replicator.remember(request, in: replica)
        }
        for entry in replica.log.entries(after: replica.log.commit) where replica.mustRemember(entry) {
            replicator.remember(entry.remembered, in: replica)
        }
        guard let configuration = replica.configuration else { return }
        replicator.setConfiguration(configuration, of: replica)
        delegate?.onTableLoaded(of: replica)
        replica.mustReopen = configuration.primary == me
        if let accepted = replica.acceptor.accepted, accepted.value.primary == me { replica.ledBefore = accepted.value.epoch }
        applyRestartMutants(replica, configuration)
        if replica.holding == .whole { integrity.countSlots(of: replica, saved: tallies) }
        recheckCorruption(replica)
        attend(replica)
        replicator.restoreBacklog(of: replica)
    }

    /// Recounts a copy that is marked corrupt. If the tally matches, the repair had finished, and the copy is only marked
    /// disputed: a second repair could import corruption from another copy. This does not apply if the operator has chosen the
    /// source.
    private func recheckCorruption(_ replica: Replica) {
        if replica.isCorrupt, replica.repairSource == nil, integrity.counted(replica) == replica.tally {
            integrity.mark(replica, isCorrupt: false, isDisputed: true, source: nil)
        }
        if replica.isDisputed { integrity.requestScrub(of: replica) }
    }

    /// The mutants of a restart.
    @inline(__always)
    private func applyRestartMutants(_ replica: Replica, _ configuration: Configuration) {
        if has(.forgetPromises) { replica.forgetSuccession() }
        if has(.goOnInTheEpoch), configuration.primary == me {
            replica.mustReopen = false
            epochs.lead(replica, configuration)
        }
    }
}
