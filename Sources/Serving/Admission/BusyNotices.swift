import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Keeps requests alive that wait for a long command or a hot key, and answers `BUSY` once a script has taken too long for that.
///
/// Invariant: a held request counts as new only when its coordinator has been told to wait for it. So, as elsewhere, the leader
/// does not carry out what was given up long ago, unless the notice was lost.
package final class BusyNotices: ReplicatorAccess {
    private var nextNoticeAt: Instant = .zero

    /// After this long without a commit, a shard counts as stuck rather than busy.
    private static let commitPatience: Duration = .seconds(10)
    /// Added for each MiB that is uncommitted. A member whose RocksDB is far behind acknowledges only as fast as that catches up.
    private static let commitPatiencePerMiB: Duration = .milliseconds(250)

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let queue: WaitQueue
    private let runState: RunState
    private let snapshots: Snapshots
    private let responder: Responder
    private let mirrorHold: MirrorHold
    private let clearance: Clearance
    private let waitingRequests: WaitingRequests
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let keyLocks: KeyLocks
    private let longParts: LongParts

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ queue: WaitQueue,
        _ runState: RunState, _ snapshots: Snapshots, _ responder: Responder, _ mirrorHold: MirrorHold, _ clearance: Clearance,
        _ waitingRequests: WaitingRequests, _ slotLocks: SlotLocks, _ reservations: Reservations, _ keyLocks: KeyLocks,
        _ longParts: LongParts
    ) {
        (self.replicator, self.config, self.lockTable, self.queue) = (replicator, config, lockTable, queue)
        (self.runState, self.snapshots, self.responder, self.mirrorHold) = (runState, snapshots, responder, mirrorHold)
        (self.clearance, self.waitingRequests, self.slotLocks) = (clearance, waitingRequests, slotLocks)
        (self.reservations, self.keyLocks, self.longParts) = (reservations, keyLocks, longParts)
    }

    /// Every tick.
    func onTick() {
        runState.clearOverrun()
        for command in lockTable.longCommands where command.runsScript && command.runTime >= config.settings.busyAfter {
            refuseHeld(behind: command)
        }
        guard now >= nextNoticeAt,
            !waitingRequests.blockedShards.isEmpty || !lockTable.longCommands.isEmpty || !longParts.runs.isEmpty
        else { return }
        nextNoticeAt = now + settings.requestTimeout / 8
        var shards: ShardSet = waitingRequests.blockedShards
        for command in lockTable.longCommands { shards.insert(replicator.shard(of: command.request.slot)) }
        for run in longParts.runs { shards.insert(replicator.shard(of: run.request.slot)) }
        for replica in shards.map(replica) {
            guard replica.leadership != nil, isBusy(replica) else { continue }
            refuseHeldByScripts(in: replica)
            for command in lockTable.longCommands(in: replica) { _ = tellToWait(for: command.request, at: command.origin) }
            for run in longParts.runs where replica.holds(run.request.slot) { _ = tellToWait(for: run.request, at: run.origin) }
            var renewed: Set<WaitQueue.Sender> = []
            waitingRequests.renewWaiting(in: replica) { held in
                guard replica.isPartial else { return tellToWait(for: held.request, at: held.origin) }
                // Work in other slots or on other keys must not keep a request alive whose own obstacle is stuck.
                let sender: WaitQueue.Sender = WaitQueue.Sender(of: held.request, from: held.origin, isPartial: true)
                guard held.request.lane != .own && renewed.contains(sender) || waitsForWork(held, replica) else { return false }
                renewed.insert(sender)
                return tellToWait(for: held.request, at: held.origin)
            }
            snapshots.renew(in: replica, now: now)
        }
    }

    /// True if the shard works on a long command or transaction, its own or one that an earlier leader has left, and is getting on with it.
    private func isBusy(_ replica: Replica) -> Bool {
        guard
            !lockTable.longCommands(in: replica).isEmpty || mirrorHold.isAtWork(in: replica)
                || reservations.all(in: replica).contains(where: { isAtWork($0) || isFresh($0) })
                || lockTable.lockedSlots(of: replica).contains(where: resolvesEffects),
            clearance.isClear(replica, .forAnswer), replica.configuration.map(replicator.reachesMajority) == true
        else { return false }
        guard let oldest = replica.log.entries(after: replica.log.commit).first else { return true }
        let bytes: Int = replica.log.entries(after: replica.log.commit).reduce(0) { $0 + $1.size }
        let patience: Duration = Self.commitPatience + Self.commitPatiencePerMiB * (bytes >> 20)
        return oldest.timestamp.milliseconds &+ patience.wholeMilliseconds > wallTime.milliseconds
    }

    private func waitsForWork(_ held: HeldRequest, _ replica: Replica) -> Bool {
        let slot: Slot = held.request.slot
        // A fetch may wait for any slot of its span, or behind one that does.
        if queue.hasSpan(in: replica), held.request.operation.isStep, !reservations.all(in: replica).contains(where: isStuck) {
            return held.request.operation.fetch?.isBrief != true
        }
        if lockTable.longCommand(at: slot) != nil || resolvesEffects(in: slot) || mirrorHold.isAtWork(in: replica) { return true }
        let holders: [Reservation] = holders(against: held, replica)
        // A transaction that is told to wait counts as long, so those behind a stuck lock would keep each other waiting for ever.
        guard !holders.contains(where: isStuck) else { return false }
        // If its keys have changed hands while it waited, it stands in a line that moves.
        return holders.contains(where: isAtWork) || !holders.isEmpty && holders.allSatisfy { $0.since > held.since }
    }

    private func holders(against held: HeldRequest, _ replica: Replica) -> [Reservation] {
        let slot: Slot = held.request.slot
        return lockTable.hasStoredLock(at: slot, replica) || queue.hasClaim(on: slot)
            ? lockTable.reservations(in: slot) : keyLocks.holders(against: held, replica)
    }

    /// The same rule as for a script that runs here, for one that runs at its client's node.
    private func refuseHeldByScripts(in replica: Replica) {
        func isOverdue(_ held: Reservation) -> Bool {
            held.runsScript && !held.isPrepared && now.since(held.since) >= config.settings.busyAfter
        }
        guard reservations.all(in: replica).contains(where: isOverdue) else { return }
        // The queue cannot be asked while it is filtered.
        let refused: Set<RequestID> = Set(
            waitingRequests.waiting(in: replica).filter { held in
                holders(against: held, replica).contains { isOverdue($0) && $0.owner != held.request.operation.fetch?.owner }
            }.map(\.request.request))
        waitingRequests.refuseWaiting(in: replica) { refused.contains($0.request.request) ? .busy(Outcome.busyScript) : nil }
    }

    private func isAtWork(_ held: Reservation) -> Bool { held.isLong && reservations.isActive(held) }

    /// True for a prepared lock whose outcome is overdue, such as a vote beside a shard that has no majority.
    private func isStuck(_ held: Reservation) -> Bool {
        held.isPrepared && !reservations.isActive(held) && !has(.waitBehindStuckLocks)
    }

    private func isFresh(_ held: Reservation) -> Bool { now.since(held.since) < settings.requestTimeout / 2 }

    private func resolvesEffects(in slot: Slot) -> Bool {
        slotLocks.lock(at: slot).map { $0.isOfLongCommand || $0.relocation == nil && $0.state != .open } ?? false
    }

    /// - Returns: whether the coordinator was told.
    private func tellToWait(for request: ForwardedRequest, at origin: Origin) -> Bool {
        guard origin == .coordinator || replicator.peers[origin]?.isConnected == true else { return false }
        responder.respond(.running, to: request.number, at: origin)
        return true
    }

    /// A second sending of the script's own request goes on waiting for its result. So does the rest of its pipeline, as in Redis.
    private func refuseHeld(behind script: LongCommand) {
        let replica: Replica = replica(script.request.slot)
        let sender: WaitQueue.Sender = WaitQueue.Sender(of: script.request, from: script.origin, isPartial: false)
        waitingRequests.refuseWaiting(in: replica) { held in
            if held.request.lane != .own, WaitQueue.Sender(of: held.request, from: held.origin, isPartial: false) == sender {
                return nil
            }
            let homes: [Slot] = clearance.homes(of: held.request, in: replica, awaited: held.awaited)
            let isKeptOut: Bool = homes.contains(where: script.homes.contains)
            return isKeptOut && held.request.request != script.request.request ? .busy(Outcome.busyScript) : nil
        }
    }
}
