import TorcModel

/// Tells FLUSHALL, and FLUSHDB of a sharded database 0, which slots they can skip (`SlotQuery.emptySlots`).
///
/// Invariant: the answer is a linearizable read of each slot that it lists. One round of confirmations serves them all.
extension Replicator {
    /// How long the answer waits for peers that the slot which was asked does not need.
    private static let confirmationPatience: Duration = .milliseconds(20)

    /// The slots to ask, so that every leader known here answers once.
    package var slotOfEachLeader: [Slot] {
        configurations.led.primaries.compactMap { configurations.led.slots(of: $0).first { _ in true } }
    }

    /// The other slots of this leader have other members.
    func wantConfirmationsOfAllPeers() {
        for peer in peers.all where peer.isConnected && !peer.isReader { readRounds.want(peer) }
    }

    /// - Parameter read: its own slot is confirmed.
    /// - Returns: nil while more confirmations are worth waiting for.
    func emptySlots(for read: WaitingRead) -> Outcome? {
        let unheard: [PeerConnection] = peers.all.filter { $0.confirmedRound < read.round && !$0.isReader }
        guard !unheard.contains(where: \.isConnected) || now.since(read.since) >= Self.confirmationPatience else { return nil }
        var empty: SlotSet = SlotSet()
        for slot in configurations.led.slots(of: me) {
            guard let replica = replicasBySlot[slot.index], replica.keys == 0,
                replica.log.pendingCount == 0,
                isSole(slot) || holds(read.round, in: replica, unheard: unheard.count)
            else { continue }
            empty.insert(slot)
        }
        return .answer(.slots(empty.words))
    }

    /// Whether a read of the slot's table holds by the confirmations of that round.
    private func holds(_ round: UInt64, in replica: Replica, unheard: Int) -> Bool {
        if unheard <= (replica.memberCount - 1) / 2, isLedSteadily(replica) { return true }
        guard let leadership = replica.leadership, !leadership.isOpening, isShown(replica), !isLocked(replica) else {
            return false
        }
        return isConfirmed(round, replica, leadership)
    }
}
