import TorcModel
import TorcReplication

/// Tells FLUSHALL, and FLUSHDB of a sharded database 0, which slots they can skip (`SlotQuery.emptySlots`).
///
/// Invariant: the answer is a linearizable read of each slot that it lists. One round of confirmations serves them all.
extension ReadPath {
    /// How long the answer waits for peers that the slot which was asked does not need.
    private static let confirmationPatience: Duration = .milliseconds(20)

    /// - Parameter read: its own slot is confirmed.
    /// - Returns: nil while more confirmations are worth waiting for.
    func emptySlots(for read: WaitingRead) -> Outcome? {
        let unheard: [PeerConnection] = replicator.peers.all.filter { $0.confirmedRound < read.round && !$0.isReader }
        guard !unheard.contains(where: \.isConnected) || now.since(read.since) >= Self.confirmationPatience else { return nil }
        var empty: SlotSet = SlotSet()
        let changing: SlotSet = slotsWithPendingWrites
        for slot in replicator.ledSlots {
            guard let replica = replicator.replicasBySlot[slot.index], replica.tally(of: slot).keys == 0,
                !changing.contains(slot),
                !admission.mayMeetLock(in: slot, replica),
                holds(read.round, in: replica, unheard: unheard.count)
            else { continue }
            empty.insert(slot)
        }
        return .answer(.slots(empty.words))
    }

    /// Of the shards that this node leads.
    private var slotsWithPendingWrites: SlotSet {
        var slots: SlotSet = SlotSet()
        for replica in replicator.configuredReplicas where replica.leadership != nil {
            for entry in replica.log.entries(after: replica.log.commit) {
                entry.forEachKey(of: replica.shard) { slots.insert($1) }
            }
        }
        return slots
    }

    /// Whether a read of the slot's table holds by the confirmations of that round.
    private func holds(_ round: UInt64, in replica: Replica, unheard: Int) -> Bool {
        if unheard <= (replica.memberCount - 1) / 2, admission.isLedSteadily(replica) { return true }
        guard let leadership = replica.leadership, admission.isClear(replica, .forAnswer + .locks) else {
            return false
        }
        return confirmations.isConfirmed(round, replica, leadership)
    }
}
