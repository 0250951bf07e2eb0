import TorcBase
import TorcEngine
import TorcKeyspace
import TorcReplication
import TorcRequests
import TorcWire

/// Begins a new `Cut` at regular times, and marks the shards that this node leads with it. The marks are the points at which a
/// follower has every transaction whole or not at all.
///
/// Invariant: it never marks a shard that has applied only a part of some change. A standby may have at any time.
final class FeedClock: ReplicatorAccess {
    private static let holdSpan: Duration = .seconds(1)

    private var period: UInt64 = 0
    private var heldUntil: Instant = .zero
    private var nextHoldAt: Instant = .zero

    let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let clearance: Clearance
    private let reservations: Reservations
    private let writeSets: WriteSets
    private let lineages: Lineages
    private let backupCuts: BackupCuts

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ keyspace: Keyspace,
        _ clearance: Clearance, _ reservations: Reservations, _ writeSets: WriteSets, _ lineages: Lineages,
        _ backupCuts: BackupCuts
    ) {
        (self.replicator, self.config, self.lockTable, self.keyspace) = (replicator, config, lockTable, keyspace)
        (self.clearance, self.reservations, self.writeSets, self.lineages) = (clearance, reservations, writeSets, lineages)
        self.backupCuts = backupCuts
    }

    /// In several shards, each cut makes some transactions wait or start again.
    private var periodMilliseconds: UInt64 { config.isOneShard ? 250 : 500 }

    func onTick() {
        let led: [Replica] = replicator.configuredReplicas.filter { $0.leadership != nil }
        if now >= nextHoldAt, led.contains(where: { reservations.all(in: $0).contains { $0.isLong && $0.isPrepared } }) {
            nextHoldAt = now + Self.holdSpan / 4
            hold()
            for node in replicator.connectedPeers { send(.feed(.holdCuts), to: node) }
        }
        beginCutIfDue()
        led.forEach(mark)
    }

    /// A transaction starts again if a cut overtakes its prepares. One whose prepares outlast a period would never commit.
    func hold() { heldUntil = now + Self.holdSpan }

    private func beginCutIfDue() {
        let due: UInt64 = wallTime.milliseconds / periodMilliseconds * periodMilliseconds
        guard now >= heldUntil, exchange(&period, with: due) != due else { return }
        // After a clock has gone back, the numbers are ahead of the time.
        let latest: UInt64 = backupCuts.latestCut
        backupCuts.raiseLatestCut(to: latest >= due + 2 * periodMilliseconds ? latest &+ 1 : due)
    }

    /// A shard with prepared transactions is marked by the next one, or at a later tick. One that a backup has locked is marked by
    /// that backup.
    func mark(_ replica: Replica) {
        guard config.parameters.standby != .yes, failure == nil, clearance.isClear(replica, .forUnlocking),
            replicator.hasRoom(replica)
        else { return }
        // A restart forgets the latest cut, and a clock that was ahead has left marks above the time.
        let marked: UInt64 = backupCuts.latestMark(of: replica)
        if !has(.awaitFutureMarks) { backupCuts.raiseLatestCut(to: marked) }
        guard case let number = backupCuts.latestCut, marked < number, !clearance.isStuck(replica),
            !backupCuts.hasUnresolvedLocks(replica) || has(.markFeedAmidLocks),
            !reservations.all(in: replica).contains(where: \.isBrief), let version = replica.nextVersion,
            // A follower cannot tell which slots such a marker covers, so it waits for the deletions.
            replica.spansRing || keyspace.latestFlush(of: .zero, in: replica.firstSlot) == nil
        else { return }
        let draft: Draft = writeSets.begin(version, in: replica.firstSlot, of: replica).draft
        let isFinal: Bool =
            config.parameters.standby == .frozen && lockTable.longCommands(in: replica).allSatisfy { !$0.procedure.isWrite }
        lineages.put(CutMark(number: number, isFinal: isFinal), in: draft, replica)
        writeSets.propose(draft, in: replica)
    }
}
