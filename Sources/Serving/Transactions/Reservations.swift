import TorcBase
import TorcModel
import TorcReplication

/// Grants and ends the reservations of cross-slot transactions (docs/design/cross-slot.md).
///
/// Conflicts are settled by wound-wait (Rosenkrantz, Stearns, Lewis, 1978): an older transaction takes a younger one's
/// reservation, and a younger one waits. All wait for a prepared slot, whose transaction needs no further slot. So there is no
/// deadlock, and the oldest transaction always makes progress.
package final class Reservations: ServingPart {
    /// Slots that may have a reservation.
    private var shards: ShardSet = ShardSet()
    private(set) var ticketCount: UInt64 = 0
    /// Transactions that have renewed their reservations since the last tick.
    private var renewed: Set<TransactionID> = []
    /// When reservations began to keep expiry or garbage collection out of each slot.
    private var starvedSince: [ShardID: Instant] = [:]
    package private(set) var contention: Contention = Contention()

    /// After this long without expiry and garbage collection, a slot grants no reservation for up to a fifth of it.
    private static let starvationMax: Duration = .seconds(1)

    /// The reservation with that ticket, unless it is lost or prepared.
    func reservation(_ ticket: Version, of replica: Replica) -> Reservation? {
        lockTable.reservation(in: replica).flatMap { $0.ticket == ticket && !$0.isPrepared ? $0 : nil }
    }

    /// Whether reservations have kept upkeep out of the slot for so long that no new one is granted.
    func mustPause(in replica: Replica) -> Bool { starvedSince[replica.shard].map { now.since($0) > Self.starvationMax } == true }

    func renew(_ owner: TransactionID) { renewed.insert(owner) }
    func noteWait(in slot: Slot) { contention.noteWait(in: slot) }
    /// Lets the simulator start where a node would be after months of load.
    package func skipTickets(_ count: UInt64) { ticketCount += count }

    /// A version that no entry and no other ticket of the shard has.
    func issueTicket(in replica: Replica) -> Version {
        ticketCount += 1
        return .ticket(ticketCount, in: replica.epoch)
    }

    func reserve(_ replica: Replica, for owner: TransactionID, from origin: Origin) -> Reservation {
        if let known = lockTable.reservation(in: replica), known.owner == owner { return known }
        replicator.check(
            lockTable.longCommand(at: replica.onlySlot) == nil, "a long command and a reservation exclude each other")
        let new: Reservation = Reservation(
            issueTicket(in: replica), for: owner, at: replicator.peers[origin]?.member?.node ?? me.node, now: now
        )
        lockTable.set(reservation: new, in: replica)
        shards.insert(replica.shard)
        return new
    }

    /// Ends the reservation unless it is prepared.
    func release(_ ticket: Version, of replica: Replica) {
        if reservation(ticket, of: replica) != nil { end(ticket, of: replica) }
    }

    /// Ends the reservation even if it is prepared, for when its lock has ended.
    func end(_ ticket: Version, of replica: Replica) {
        guard lockTable.reservation(in: replica)?.ticket == ticket else { return }
        lockTable.set(reservation: nil, in: replica)
        shards.remove(replica.shard)
        slotLocks.noteUnlocked(replica)
    }

    /// True if the slot is reserved and the coordinator was heard from recently.
    func isReservedActively(_ replica: Replica) -> Bool {
        lockTable.reservation(in: replica).map { now.since($0.heardAt) < timeout } ?? false
    }

    private var timeout: Duration { settings.failoverAfter * 3 / 4 + replicator.sizeAllowance.span }

    /// The link to a coordinator has closed.
    func endAll(of node: NodeID) {
        for replica in shards.map(replica) {
            if let held = lockTable.reservation(in: replica), held.coordinator == node { release(held.ticket, of: replica) }
        }
    }

    /// Expires the reservations of silent coordinators, and tracks starved upkeep.
    func onTick() {
        guard !shards.isEmpty || !starvedSince.isEmpty else { return renewed = [] }
        starvedSince = starvedSince.filter { shard, since in
            now.since(since) < Self.starvationMax * 6 / 5 && longCommands.hasOverdueUpkeep(in: shard.firstSlot)
        }
        for replica in shards.map(replica) {
            guard let held = lockTable.reservation(in: replica) else {
                shards.remove(replica.shard)
                continue
            }
            if renewed.contains(held.owner) { held.renew(at: now) }
            if !held.isPrepared || !lockTable.hasStoredLock(at: replica.onlySlot, replica), !isReservedActively(replica) {
                end(held.ticket, of: replica)
            }
            if starvedSince[replica.shard] == nil, longCommands.hasOverdueUpkeep(in: replica.onlySlot) {
                starvedSince[replica.shard] = now
            }
        }
        renewed = []
    }
}
