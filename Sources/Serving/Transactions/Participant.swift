import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// One shard's side of a transaction across shards. This file has the steps that write nothing.
///
/// Invariant: a fetch is answered without asking the members. Its result is valid only once a later step under the same ticket
/// has been committed or confirmed.
final class Participant: ReplicatorAccess {
    /// Strings from this size on are sent only on demand.
    private static let elidedBytesMin: Int = 16 << 10

    let replicator: Replicator
    let lockTable: LockTable
    private let responder: Responder
    let cold: ColdReads
    private let keyspace: Keyspace
    private let watchHistory: WatchHistory
    private let heldReads: HeldReads
    private let accesses: AccessTracker
    private let memory: MemoryLimits
    let slotLocks: SlotLocks
    let reservations: Reservations
    private let keyLocks: KeyLocks
    let writeSets: WriteSets
    let backupCuts: BackupCuts
    private let voter: Voter
    private let surveyor: Surveyor

    init(
        _ replicator: Replicator, _ lockTable: LockTable, _ responder: Responder, _ cold: ColdReads, _ keyspace: Keyspace,
        _ watchHistory: WatchHistory, _ heldReads: HeldReads, _ accesses: AccessTracker, _ memory: MemoryLimits,
        _ slotLocks: SlotLocks, _ reservations: Reservations, _ keyLocks: KeyLocks, _ writeSets: WriteSets,
        _ backupCuts: BackupCuts, _ voter: Voter, _ surveyor: Surveyor
    ) {
        (self.replicator, self.lockTable, self.responder, self.cold) = (replicator, lockTable, responder, cold)
        (self.keyspace, self.watchHistory, self.heldReads, self.accesses) = (keyspace, watchHistory, heldReads, accesses)
        (self.memory, self.slotLocks, self.reservations, self.keyLocks) = (memory, slotLocks, reservations, keyLocks)
        (self.writeSets, self.backupCuts, self.voter, self.surveyor) = (writeSets, backupCuts, voter, surveyor)
    }

    func serve(
        _ step: CrossSlotStep, _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, isAttempt: Bool
    ) {
        var outcome: Outcome = .answer(.count(0))
        let slot: Slot = request.slot
        switch step {
        case .fetch(let fetch):
            guard let fetched = self.fetch(fetch, in: slot, from: origin, replica, isAttempt: isAttempt) else { return }
            outcome = fetched
        case .renew(let owner, let isLong): reservations.renew(owner, isLong: isLong)
        case .release(let ticket): reservations.release(ticket, in: slot, replica)
        case .validate(let ticket) where reservations.reservation(ticket, in: slot) != nil:
            reservations.release(ticket, in: slot, replica)
            guard has(.validateUnconfirmed) else {
                return heldReads.awaitConfirmation(of: request, from: origin, replica, outcome: outcome)
            }
        case .validate: if !has(.skipReadValidation) { outcome = .refused(.interrupted) }
        case .bundle(let step): return voter.serve(step, request, from: origin, replica, isAttempt: isAttempt)
        case .stage, .markCut: outcome = .refused(.interrupted)
        }
        responder.respond(.outcome(outcome), to: request.number, at: origin)
    }

    /// - Returns: nil if an entry is cold, and nothing was done.
    private func fetch(_ fetch: SlotFetch, in slot: Slot, from origin: Origin, _ replica: Replica, isAttempt: Bool) -> Outcome? {
        guard Operation.crossSlot(.fetch(fetch)).isOf(slot) else { return .refused(.otherSlot) }
        let known: Reservation? = fetch.ticket.flatMap { reservations.reservation($0, in: slot) }
        guard fetch.ticket == nil || known != nil else { return .refused(.interrupted) }
        // Database 0 is counted by shards, not by slots.
        if fetch.walk == .census(.zero), fetch.span == nil { return .refused(.interrupted) }
        if let span = fetch.span, known == nil, let refusal = refusal(of: fetch, span, in: slot, replica) { return refusal }
        guard var answer = cold.attempt(if: isAttempt, { read(fetch, in: slot, of: replica) }) else { return nil }
        guard failure == nil else { return .unavailable(responder.failureReason) }
        guard !integrity.stopIfCorrupt(replica) else { return .refused(.interrupted) }
        let held: Reservation = known ?? reservations.reserve(slot, of: replica, for: fetch, from: origin)
        held.isBrief = fetch.isBrief
        held.onFetch(runsScript: fetch.runsScript, at: now)
        if fetch.span == nil || fetch.isBrief || !has(.listUnlocked) {
            held.lock(fetch.lockedKeys(in: slot), isShared: fetch.isShared)
        }
        answer.ticket = held.ticket
        return .answer(.fetched(answer))
    }

    /// The gate lets a brief span pass locks that would keep it waiting, since its transaction holds all other shards.
    private func refusal(of fetch: SlotFetch, _ span: SlotFetch.Span, in slot: Slot, _ replica: Replica) -> Outcome? {
        guard span.epoch == replica.epoch, slot == replica.firstSlot else { return .refused(.interrupted) }
        let locked: Slot? =
            lockTable.lockedSlots(of: replica).first {
                span.indices.contains($0.index) && !(fetch.isShared && isOnlyRead($0, replica))
            }
            ?? keyLocks.holders(against: fetch, in: slot, replica).first?.slot
        return locked.map { .busy(slotLocks.lockReason(in: $0, replica) ?? "slot \($0) is locked") }
    }

    private func isOnlyRead(_ slot: Slot, _ replica: Replica) -> Bool {
        lockTable.longCommand(at: slot)?.procedure.isWrite == false && !lockTable.hasStoredLock(at: slot, replica)
    }

    private func read(_ fetch: SlotFetch, in slot: Slot, of replica: Replica) -> FetchAnswer {
        var answer: FetchAnswer = FetchAnswer(position: replica.log.position, time: wallTime)
        if !replicator.acceptsAllData || memory.isAnyDatabaseFull {
            answer.shortage = memory.shortage(in: replica, for: .set(value: [], ttlMilliseconds: nil))
            answer.memoryRefusal = fetch.databases(in: slot).lazy.compactMap(memory.refusal).first
        }
        if !has(.ignoreCuts) { answer.cut = backupCuts.latestCut }
        answer.brokenWatches = fetch.watches.filter { watchHistory.wasThere($0.key, since: $0.position, in: slot) }
        var bytes: Int = 0
        for name in fetch.names {
            guard bytes < Limits.piecePayloadMax else { break }
            let item: FetchAnswer.Item = item(name, in: slot, for: fetch)
            answer.items.append(item)
            bytes += name.count + (item.entry?.value.count ?? 0)
        }
        surveyor.walk(fetch, in: slot, of: replica, to: &answer)
        return answer
    }

    private func item(_ name: [UInt8], in slot: Slot, for fetch: SlotFetch) -> FetchAnswer.Item {
        var entry: Entry? = keyspace.verifiedEntryOrExpired(name, in: slot)
        guard let database = Database(of: name, in: slot) else { return FetchAnswer.Item(name: name, entry: entry) }
        // Send a flushed key as expired, since a write that replaces it must free its pages.
        if let flushed = entry,
            keyspace.verifiedFlush(of: database, in: slot)?.hides(
                name, flushed, in: slot) == true
        {
            let longAgo: Timestamp = Timestamp(milliseconds: 1)
            entry = Entry(flushed.content, version: .zero, timestamp: flushed.timestamp, expiry: longAgo)
        }
        let isLive: Bool = entry?.isExpired(at: wallTime) == false
        var item: FetchAnswer.Item = FetchAnswer.Item(name: name, entry: entry)
        if let entry, !entry.isCollection, entry.value.count >= Self.elidedBytesMin, !fetch.wantsLongValues || !isLive {
            let empty: Entry = Entry(.plain([]), version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry)
            item = FetchAnswer.Item(name: name, entry: empty, isElided: isLive)
        }
        if fetch.wantsUses, isLive, let entry {
            item.use = name.withUnsafeBytes { accesses.use(of: $0, in: slot, writtenAt: entry.timestamp) }
        }
        if !fetch.isInspection { _ = memory.noteRead(name, in: slot, found: isLive ? entry : nil) }
        return item
    }
}
