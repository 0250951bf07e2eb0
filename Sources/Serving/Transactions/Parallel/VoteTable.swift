import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// The parts of parallel commits in the shards that this node leads, and the locks that they hold.
///
/// Invariant: every stored vote of a serving shard has a row here, and a prepared one has its keys locked. A row ends with the leadership,
/// and the next leader rebuilds it from the vote.
package final class VoteTable: ReplicatorAccess {
    /// A transaction whose coordinator has left its votes behind.
    package struct Abandoned {
        package let attempt: RequestID
        package let participants: [Slot]
        /// The slots of its votes at this node.
        package var prepared: [Slot] = []
        package var committed: [Slot] = []
    }

    private enum State {
        /// The commands have run, and nothing is stored.
        case reserved(Reservation, Vote.Intent)
        case prepared(Reservation)
        /// With the version of the entry that applies the effects.
        case committed(Version)
    }

    private struct Row {
        var state: State
        var participants: [Slot] = []
        /// From then on, a client may have heard that the transaction is committed.
        var preparedAt: Instant = .zero
        var abandonedAt: Instant = .zero

        var reservation: Reservation? {
            switch state {
            case .reserved(let held, _), .prepared(let held): held
            case .committed: nil
            }
        }

        var isPrepared: Bool { if case .prepared = state { true } else { false } }
    }

    /// A coordinator deletes committed votes well within this time.
    private static let committedLifetime: Duration = .seconds(1)

    private var rows: [Vote.ID: Row] = [:]

    package let replicator: Replicator
    private let config: ServingConfiguration
    private let lockTable: LockTable
    private let keyspace: Keyspace
    private let reservations: Reservations

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ lockTable: LockTable, _ keyspace: Keyspace,
        _ reservations: Reservations
    ) {
        (self.replicator, self.config, self.lockTable, self.keyspace) = (replicator, config, lockTable, keyspace)
        self.reservations = reservations
    }

    package var isEmpty: Bool { rows.isEmpty }

    // MARK: Changing

    @discardableResult
    func reserve(_ result: PartRunner.Result, for owner: TransactionID, as id: Vote.ID, isShared: Bool, from origin: Origin)
        -> Reservation
    {
        remove(id)
        let held: Reservation = reservations.reserve(result.intent, in: id.slot, for: owner, from: origin, isShared: isShared)
        held.add(result.events, at: now)
        rows[id] = Row(state: .reserved(held, result.intent))
        return held
    }

    /// What the part has computed, if it still holds its keys and is not prepared.
    func reserved(_ id: Vote.ID) -> (intent: Vote.Intent, events: [NameEvent])? {
        guard case .reserved(let held, let intent) = rows[id]?.state, isHeld(held) else { return nil }
        return (intent, held.events)
    }

    private func isHeld(_ held: Reservation) -> Bool { lockTable.reservations(in: held.slot).contains { $0 === held } }

    func events(of id: Vote.ID) -> [NameEvent] { rows[id]?.reservation?.events ?? [] }

    func notePrepared(_ id: Vote.ID, among participants: [Slot]) {
        guard let held = rows[id]?.reservation else { return }
        held.onPrepared()
        // An inquiry revokes the parts that are still on their way, so a slow transaction gets as long as a reservation does.
        let patience: Duration = settings.failoverAfter * 3 / 4 + replicator.sizeAllowance.span
        rows[id] = Row(state: .prepared(held), participants: participants, preparedAt: now, abandonedAt: now + patience)
    }

    func noteCommitted(_ id: Vote.ID, at version: Version) {
        guard var row = rows[id] else { return }
        reservations.end(row.reservation, replica(id.slot))
        (row.state, row.abandonedAt) = (.committed(version), now + Self.committedLifetime)
        rows[id] = row
    }

    func remove(_ id: Vote.ID) { reservations.end(rows.removeValue(forKey: id)?.reservation, replica(id.slot)) }

    /// Does nothing if the part is prepared.
    func release(_ id: Vote.ID) { if case .reserved = rows[id]?.state { remove(id) } }

    // MARK: Stored votes

    /// The vote after all writes in the log. Also nil if it is corrupt, which stops the shard.
    func vote(_ id: Vote.ID) -> Vote? {
        guard let entry = keyspace.verifiedEntry(id.name, in: id.slot), case var reader = ByteReader(entry.value) else {
            return nil
        }
        guard let vote: Vote = try? reader.read() else {
            integrity.noteCorruptEntry(in: replica(id.slot))
            return nil
        }
        return vote
    }

    /// Adds the rows of the slot's stored votes. Call this before the shard serves or resumes.
    func restore(in slot: Slot, of replica: Replica) {
        var (ids, after): ([Vote.ID], [UInt8]?) = ([], nil)
        repeat {
            var budget: WalkBudget = WalkBudget(entries: config.settings.walkEntriesMax)
            after = keyspace.walk(.space(.votes), after: after, in: slot, &budget) {
                if let id = Vote.ID(name: $0.key, in: slot) { ids.append(id) }
            }
        } while after != nil
        for id in ids where rows[id] == nil {
            guard let vote = vote(id) else { continue }
            let state: State = vote.intent.map { .prepared(lock($0, of: id)) } ?? .committed(replica.log.position)
            let patience: Duration = vote.intent == nil ? Self.committedLifetime : settings.failoverAfter / 8
            rows[id] = Row(state: state, participants: vote.participants, abandonedAt: now + patience)
        }
    }

    private func lock(_ intent: Vote.Intent, of id: Vote.ID) -> Reservation {
        var intent: Vote.Intent = intent
        if has(.forgetVotedLocks) { intent.keys = [] }
        if has(.discardVotedPieces) { intent.stagedUnder = nil }
        let owner: TransactionID = TransactionID(startedAt: wallTime, request: id.attempt)
        let held: Reservation = reservations.reserve(intent, in: id.slot, for: owner, from: .coordinator, isShared: false)
        held.onPrepared()
        return held
    }

    // MARK: Questions

    func hasPrepared(_ attempt: RequestID, in replica: Replica) -> Bool {
        rows.contains { $0.key.attempt == attempt && $0.value.isPrepared && replica.holds($0.key.slot) }
    }

    func hasPrepared(in replica: Replica) -> Bool { rows.contains { $0.value.isPrepared && replica.holds($0.key.slot) } }

    /// Whether the tables have every transaction that a client could have heard of at `time`.
    /// - Parameter replica: nil for all shards.
    func areApplied(asOf time: Instant, in replica: Replica?) -> Bool {
        rows.allSatisfy { id, row in
            guard row.preparedAt <= time, replica?.holds(id.slot) != false else { return true }
            return switch row.state {
            case .reserved: true
            case .prepared: false
            case .committed(let version): version <= self.replica(id.slot).log.commit
            }
        }
    }

    /// The votes of a long transaction are sent a few at a time, and its coordinator renews the earlier ones meanwhile.
    private func isAbandoned(_ row: Row) -> Bool {
        row.abandonedAt <= now && !row.participants.isEmpty
            && row.reservation.map { $0.isLong && reservations.isActive($0) } != true
    }

    package func abandoned() -> [Abandoned] {
        var found: [Abandoned] = []
        for (id, row) in rows.filter({ isAbandoned($1) }).sorted(by: { $0.key < $1.key }) {
            if found.last?.attempt != id.attempt { found.append(Abandoned(attempt: id.attempt, participants: row.participants)) }
            if row.isPrepared {
                found[found.count - 1].prepared.append(id.slot)
            } else {
                found[found.count - 1].committed.append(id.slot)
            }
        }
        return found
    }

    // MARK: Inputs

    func onSessionClosed(with node: NodeID) {
        for (id, row) in rows where row.reservation?.coordinator == node {
            rows[id]?.abandonedAt = now
            row.reservation?.renew(isLong: false, at: now)
        }
    }

    func onStepDown(from replica: Replica) { if !rows.isEmpty { rows = rows.filter { !replica.holds($0.key.slot) } } }

    /// Drops the runs that have lost their keys.
    func onTick() {
        for (id, row) in rows {
            if case .reserved(let held, _) = row.state, !isHeld(held) { rows[id] = nil }
        }
    }
}
