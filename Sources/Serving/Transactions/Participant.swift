import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// One shard's side of a transaction across shards. This file has the steps that write nothing.
///
/// Invariant: a fetch is answered without asking the members. Its result is valid only once a later step under the same ticket
/// has been committed or confirmed.
final class Participant: ServingPart {
    /// Strings from this size on are sent only on demand.
    private static let elidedBytesMin: Int = 16 << 10
    private static let namesPerWalkMax: Int = 512

    func serve(
        _ step: CrossSlotStep, _ request: ForwardedRequest, from origin: Origin, _ replica: Replica, isAttempt: Bool
    ) {
        var outcome: Outcome = .answer(.count(0))
        let slot: Slot = request.slot
        switch step {
        case .fetch(let fetch):
            guard let fetched = self.fetch(fetch, in: slot, from: origin, replica, isAttempt: isAttempt) else { return }
            outcome = fetched
        case .renew(let owner): reservations.renew(owner)
        case .release(let ticket): reservations.release(ticket, in: slot, replica)
        case .validate(let ticket) where reservations.reservation(ticket, in: slot) != nil:
            reservations.release(ticket, in: slot, replica)
            guard has(.validateUnconfirmed) else {
                return readPath.awaitConfirmation(of: request, from: origin, replica, outcome: outcome)
            }
        case .validate: if !has(.skipReadValidation) { outcome = .refused(.interrupted) }
        case .bundle(let step): return service.voter.serve(step, request, from: origin, replica, isAttempt: isAttempt)
        case .prepare, .decide: outcome = .refused(.interrupted)
        }
        responder.respond(.outcome(outcome), to: request.number, at: origin)
    }

    /// - Returns: nil if an entry is cold, and nothing was done.
    private func fetch(_ fetch: SlotFetch, in slot: Slot, from origin: Origin, _ replica: Replica, isAttempt: Bool) -> Outcome? {
        guard Operation.crossSlot(.fetch(fetch)).isOf(slot) else { return .refused(.otherSlot) }
        let known: Reservation? = fetch.ticket.flatMap { reservations.reservation($0, in: slot) }
        guard fetch.ticket == nil || known != nil else { return .refused(.interrupted) }
        guard var answer = cold.attempt(if: isAttempt, { read(fetch, in: slot, of: replica) }) else { return nil }
        guard failure == nil else { return .unavailable(responder.failureReason) }
        guard !integrity.stopIfCorrupt(replica) else { return .refused(.interrupted) }
        let held: Reservation = known ?? reservations.reserve(slot, of: replica, for: fetch.owner, from: origin)
        held.onFetch(isBrief: fetch.isBrief, at: now)
        if replica.isWide { held.lock(fetch.lockedKeys(in: slot), isShared: fetch.isShared) }
        answer.ticket = held.ticket
        return .answer(.fetched(answer))
    }

    private func read(_ fetch: SlotFetch, in slot: Slot, of replica: Replica) -> FetchAnswer {
        var answer: FetchAnswer = FetchAnswer(position: replica.log.position, time: wallTime)
        if !replicator.acceptsAllData || memory.isAnyDatabaseFull {
            answer.shortage = memory.shortage(in: replica, for: .set(value: [], ttlMilliseconds: nil))
            answer.memoryRefusal = memory.refusal(in: .zero)
        }
        if !has(.ignoreCuts) { answer.cut = backupCuts.latestCut }
        answer.isWatchBroken = fetch.watches.contains { watchHistory.wasThere($0.key, since: $0.position, in: slot) }
        var bytes: Int = 0
        for name in fetch.names {
            guard bytes < Limits.piecePayloadMax else { break }
            let item: FetchAnswer.Item = item(name, in: slot, isWhole: fetch.wantsLongValues)
            answer.items.append(item)
            bytes += name.count + (item.entry?.value.count ?? 0)
        }
        switch fetch.walk {
        case nil: break
        case .pages(let id): addPages(of: id, after: fetch.after, in: slot, to: &answer)
        case .keys(let prefix): addKeys(withPrefix: prefix, after: fetch.after, in: slot, to: &answer)
        }
        return answer
    }

    private func item(_ name: [UInt8], in slot: Slot, isWhole: Bool) -> FetchAnswer.Item {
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
        _ = memory.noteRead(name, in: slot, found: isLive ? entry : nil)
        guard let entry, !entry.isCollection, entry.value.count >= Self.elidedBytesMin, !isWhole || !isLive else {
            return FetchAnswer.Item(name: name, entry: entry)
        }
        let empty: Entry = Entry(.plain([]), version: entry.version, timestamp: entry.timestamp, expiry: entry.expiry)
        return FetchAnswer.Item(name: name, entry: empty, isElided: isLive)
    }

    private func addPages(of id: CollectionID, after: [UInt8]?, in slot: Slot, to answer: inout FetchAnswer) {
        let list: NamePage = names(withPrefix: id.name(in: .pages, of: slot), after: after, in: slot)
        var bytes: Int = 0
        for name in list.names {
            guard bytes < Limits.piecePayloadMax else { return answer.after = answer.walked.last?.name }
            let page: Entry? = keyspace.verifiedEntryOrExpired(name, in: slot)
            answer.walked.append(FetchAnswer.Item(name: name, entry: page))
            bytes += page?.value.count ?? 0
        }
        answer.after = list.next
    }

    private func addKeys(withPrefix prefix: [UInt8], after: [UInt8]?, in slot: Slot, to answer: inout FetchAnswer) {
        let list: NamePage = names(withPrefix: prefix, after: after, in: slot)
        answer.walked = list.names.filter { Database(of: $0, in: slot) == .zero }.map { FetchAnswer.Item(name: $0, entry: nil) }
        answer.after = list.next
    }

    private func names(withPrefix prefix: [UInt8], after: [UInt8]?, in slot: Slot) -> NamePage {
        let replica: Replica = replica(slot)
        let view: ProcedureView = writeSets.begin(replica.log.position, in: slot, of: replica)
        defer { view.draft.end() }
        return view.names(withPrefix: prefix, in: slot, after: after, countMax: Self.namesPerWalkMax)
    }
}
