import TorcBase
import TorcModel
import TorcStore
import TorcWire

/// Creates the shards of a new ring, or restores them from the store at a start.
package final class Bootstrap: ReplicationPart {
    /// Makes this the first node of a new ring: it leads every shard, at epoch 1.
    /// - Parameter slots: tests pass a subset to get a small ring.
    package func found(_ slots: some Sequence<Slot> = Slot.all, asOneShard: Bool = false) {
        for (replica, several) in shards(of: slots, asOne: asOneShard) {
            let configuration = Configuration(epoch: settings.firstEpoch, members: [me], base: .zero, slots: several)
            replicator.setConfiguration(configuration, of: replica)
            replica.bases.add(.zero, of: configuration.epoch, after: 0)
            replica.holding = .whole
            replica.heldEpoch = configuration.epoch
            replica.leadership = Leadership(of: replica, flows: [], ticketCount: delegate?.ticketCount ?? 0)
            replicator.noteReconfigured(replica)
            replicator.saveRecord(of: replica)
            replicator.deferHeld(replica)
        }
    }

    /// Gives each shard the first configuration of a ring that several nodes found together.
    package func found(_ slots: some Sequence<Slot>, asOneShard: Bool = false, members: (Slot) -> [Member]) {
        // The others are only now joining: the time that they spent waiting is no reason for a failover.
        replicator.resetStartTime()
        for (replica, several) in shards(of: slots, asOne: asOneShard) {
            epochs.adopt(Configuration(epoch: 1, members: members(replica.firstSlot), base: .zero, slots: several), of: replica)
        }
    }

    private func shards(of slots: some Sequence<Slot>, asOne: Bool) -> [(replica: Replica, slots: SlotSet?)] {
        let all: SlotSet = SlotSet(slots)
        guard asOne, let first = all.first(from: 0) else { return all.map { (replicator.replica($0), nil) } }
        return [(replicator.replica(first), all)]
    }

    /// A member of epoch 1 needs no copy: nothing precedes that epoch, and a disk that knows no configuration of the shard has
    /// never acknowledged or promised anything in it. It is as complete as a member that missed all writes.
    func startEmptyIfFirst(_ configuration: Configuration, of replica: Replica) {
        guard configuration.epoch == 1, replica.epoch == 0, configuration.members.contains(me),
            replica.log.position == .zero, replica.bytes == 0
        else { return }
        replica.holding = .whole
        replica.heldEpoch = configuration.epoch
    }

    /// Loads the shards from the store.
    package func restore() throws(StoreError) { try restore(asLeftovers: false) }

    /// Loads the data of another disk, or of an old copy of this one, only as a starting point for comparisons. Its promises,
    /// acceptances and decisions are dropped: they are not this member's, and may not be this ring's if their node ran on alone.
    package func restoreLeftovers() throws(StoreError) { try restore(asLeftovers: true) }

    private func restore(asLeftovers areLeftovers: Bool) throws(StoreError) {
        var requests: [[RememberedRequest]] = Array(repeating: [], count: ShardID.count)
        var tallies: [Slot: Tally] = [:]
        try store.loadMeta { (key, value) throws(StoreError) in
            try self.restoreMeta(key, value, requests: &requests, tallies: &tallies)
        }
        replicator.loading.begin()
        if areLeftovers {
            for replica in replicator.replicas {
                replica.disown()
                replicator.saveRecord(of: replica)
            }
        }
        for replica in replicator.replicas.filter({ $0.isWide && $0.configuration == nil }) {
            replicator.claimSlots(for: replica)
        }
        var logs: [[LogEntry]] = Array(repeating: [], count: ShardID.count)
        try store.loadLogs { (shard, entry) throws(StoreError) in logs[shard.index].append(entry) }
        for slot in Slot.all where replicator.replicasBySlot[slot.index]?.firstSlot == slot || !logs[slot.index].isEmpty {
            restoreTail(of: replicator.replica(slot), log: logs[slot.index], requests: requests[slot.index], tallies: tallies)
        }
        replicator.census.tallies.compare(with: tallies)
        // A merge deletes the request ids of its parts gradually, and a crash may have cut that short.
        for slot in Slot.all where replicator.replicasBySlot[slot.index]?.firstSlot != slot {
            for request in requests[slot.index] { store.setMeta(.request(ShardID(startingAt: slot), request.version), to: nil) }
        }
        replicator.boundBacklog()
    }

    private func restoreMeta(
        _ key: MetaKey, _ value: [UInt8], requests: inout [[RememberedRequest]], tallies: inout [Slot: Tally]
    ) throws(StoreError) {
        do throws(DecodeError) {
            switch key {
            case .shard(let shard): try replica(shard).restoreRecord(value, ifFollowed: replicator.feedTail.restore)
            case .progress(let shard): try replica(shard).restoreProgress(value)
            case .request(let shard, _):
                var reader = ByteReader(value)
                requests[shard.index].append(try reader.read())
            case .tally(let slot): tallies[slot] = TallyRun.tally(of: slot, from: value)
            case .ring: break
            }
        } catch {
            throw StoreError("the data folder is damaged at \(key): \(error); restore it from another member")
        }
    }

    private func restoreTail(of replica: Replica, log: [LogEntry], requests: [RememberedRequest], tallies: [Slot: Tally]) {
        replicator.recount(replica)
        replica.restoreLog(log)
        for request in requests.sorted(by: { $0.version < $1.version }) {
            replicator.remember(request, in: replica)
        }
        for entry in replica.log.entries(after: replica.log.commit) where replica.mustRemember(entry) {
            replicator.remember(entry.remembered, in: replica)
        }
        guard let configuration = replica.configuration else { return }
        replicator.setConfiguration(configuration, of: replica)
        replica.previousMembers = replicator.interned(replica.previousMembers)
        replica.mustReopen = configuration.primary == me
        if let accepted = replica.acceptor.accepted, accepted.value.primary == me { replica.ledBefore = accepted.value.epoch }
        applyRestartMutants(replica, configuration)
        if replica.isWide, replica.holding == .whole { integrity.countSlots(of: replica, saved: tallies) }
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
        if replica.isDisputed { scrubber.prioritize(replica) }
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
