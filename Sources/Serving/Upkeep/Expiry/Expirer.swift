import TorcModel
import TorcReplication
import TorcStore

/// Removes expired entries at the leader, by ordinary deletes in the slot's order.
///
/// Invariant: a removal enters the log only where its entry, with an expiry that has passed by the ring's time
/// (`RingClock`), is what the key holds after all writes before it, pending ones included. So no newer value is ever
/// removed, and no order depends on a clock: members apply the delete, they do not decide it.
///
/// It costs nothing while nothing expires: the store has an index by expiry, and of each slot its soonest is
/// known. Every slot is looked at once in a second (`ExpiryRound`), so an expired entry is gone about a second later; those of
/// databases and large ones in every tick. A flood takes longer: in one tick up to `slotsMax` slots are read, and up to `entriesMax`
/// entries removed, be they of one slot or of many.
///
/// Cold entries take two ticks: the store fetches them in one, and they are removed in the next, before they can leave memory again.
///
/// A `FieldTimer` that expires is not just deleted: the host removes the expired fields of its hash, about `fieldsMax` in one tick.
package final class Expirer: ServingPart {
    private static let tick = Duration.milliseconds(50)
    /// Slots from which something is removed in one tick.
    private static let slotsMax = 512
    private static let entriesMax: Int = 2_048
    /// Entries of one slot that may be removed in one tick, however many slots wait.
    private static let shareMin = 64
    /// Cold entries that are fetched at a time. Every member reads each from its disk, and clients' writes queue behind that.
    private static let fetchedMax: Int = 1_024
    private static let fieldsMax: Int = 1_024

    private var coldStore: (any ColdStore)? { replicator.coldStore }
    private var expiries: ExpiryRound = ExpiryRound()
    /// Slots whose expired cold entries are being fetched, and how many at most. They count as `isExpiring`.
    private var fetching: [(slot: Slot, count: Int)] = []
    /// What is left of `fieldsMax` in this tick.
    private var fieldsLeft: Int = 0

    var removed: UInt64 { expiries.removed }

    /// - Parameters:
    ///   - led: the slots that this node leads.
    ///   - visit: is called about once a second with each of them whose tally `needsUpkeep`.
    func onTick(led: SlotSet, visit: (Replica) -> Void) {
        fieldsLeft = Self.fieldsMax
        var slots: SlotSet = led
        slots.formUnion(expiries.urgent)
        let time: Timestamp = wallTime
        // Most slots need nothing, which is seen without fetching their replicas from memory.
        for slot in expiries.next(tick: Self.tick, of: slots)
        where census.expiries.mayHaveExpired(slot, at: time) || census.housekept.contains(slot) || expiries.urgent.contains(slot)
        {
            let replica: Replica = replica(slot)
            noteUrgency(of: replica)
            visit(replica)
            noticeExpired(in: replica)
        }
        for slot in expiries.urgent where census.expiries.mayHaveExpired(slot, at: wallTime) {
            noticeExpired(in: replica(slot))
        }
        if !fetching.isEmpty { removeFetched() }
        guard !expiries.isEmpty else { return }
        var taken = 0
        var left = Self.entriesMax
        let turn = expiries.first(Self.slotsMax).map(replica)
        for replica in turn where left > 0 && fieldsLeft > 0 {
            replica.isExpiring = false
            let share: Int = left / (turn.count - taken)
            left -= max(removeExpired(of: replica, share: share), fetchExpired(of: replica, share: share))
            taken += 1
        }
        expiries.removeFirst(taken)
        for replica in turn.prefix(taken) { noticeExpired(in: replica) }
    }

    /// - Returns: how many entries were asked for.
    private func fetchExpired(of replica: Replica, share: Int) -> Int {
        guard let coldStore, let soonest = coldStore.soonestColdExpiry(in: replica.slot), soonest <= wallTime,
            admission.admitsUpkeep(in: replica), !has(.neverExpireCold)
        else { return 0 }
        let count: Int = min(max(share, 1), Self.fetchedMax - fetching.reduce(0) { $0 + $1.count })
        guard count > 0 else { return 0 }
        coldStore.fetchExpired(in: replica.slot, through: wallTime, countMax: count)
        replica.isExpiring = true
        fetching.append((replica.slot, count))
        return count
    }

    private func removeFetched() {
        for item in exchange(&fetching, with: []) {
            guard coldStore?.isFetchingExpired(in: item.slot) != true else {
                fetching.append(item)
                continue
            }
            let replica: Replica = replica(item.slot)
            replica.isExpiring = false
            _ = removeExpired(of: replica, share: item.count)
            noticeExpired(in: replica)
        }
    }

    /// Not every slot: a small one is read whole to find what expires.
    func noteUrgency(of replica: Replica) {
        if replica.leadership != nil, replica.tally.expiresUrgently {
            expiries.urgent.insert(replica.slot)
        } else {
            expiries.urgent.remove(replica.slot)
        }
    }

    private func noticeExpired(in replica: Replica) {
        guard !replica.isExpiring, replica.soonestExpiry <= wallTime, admission.admitsUpkeep(in: replica) else { return }
        replica.isExpiring = true
        expiries.append(replica.slot)
    }

    /// - Returns: how many entries were looked at.
    private func removeExpired(of replica: Replica, share: Int) -> Int {
        guard admission.admitsUpkeep(in: replica) else { return 0 }
        do {
            var found = try store.expiries(in: replica.slot, from: replica.soonestExpiry, countMax: Self.shareMin)
            if share > Self.shareMin, found.count == Self.shareMin, let last = found.last, last.at <= wallTime {
                let count = min(share, store.expiryCount(in: replica.slot, through: wallTime))
                found = try store.expiries(in: replica.slot, from: replica.soonestExpiry, countMax: max(count, Self.shareMin))
            }
            for expiry in found.prefix(while: { $0.at <= wallTime }) { remove(expiry, from: replica) }
            replica.soonestExpiry = min(found.first?.at ?? .max, coldStore?.soonestColdExpiry(in: replica.slot) ?? .max)
            return found.count
        } catch {
            replicator.fail(error)
            return 0
        }
    }

    private func remove(_ expiry: Expiry, from replica: Replica) {
        // What is pending may be this very removal, or a newer value.
        let isPending = replica.lastPending(of: expiry.key) != nil
        guard !isPending || has(.removeNewerValues) else { return }
        guard
            !integrity.verifiesData(of: replica) || has(.expireCorruptEntries)
                || integrity.verify(expiry.key, in: replica)
        else { return }
        let present = keyspace.tableEntry(expiry.key, of: replica)
        guard present?.expiry == expiry.at, failure == nil else {
            return
        }
        if Space(of: expiry.key, in: replica.slot) == .timers {
            if fieldsLeft > 0 { fieldsLeft -= expireFields(timer: expiry.key, in: replica, budget: fieldsLeft) }
            return
        }
        if let present, flushCollector.removeIfHidden(expiry.key, present, of: replica) { return }
        var owned: [LogEntry.KeyedChange] = []
        if let id = present?.content.head?.id, !has(.expireHeadsAlone) {
            owned.append(LogEntry.KeyedChange(key: id.name(in: .garbage, of: replica.slot), change: .set(value: [], expiry: nil)))
        }
        if present?.content.head?.hasExpiringFields == true {
            owned.append(FieldTimer.removal(for: expiry.key, in: replica.slot))
        }
        let change: LogEntry.Change =
            owned.isEmpty ? .delete : .several([LogEntry.KeyedChange(key: expiry.key, change: .delete)] + owned)
        guard let version = replicator.propose(change, key: expiry.key, in: replica) else { return }
        announceExpiry(of: expiry.key, isCollection: present?.isCollection == true, version, in: replica)
        expiries.noteRemoval()
    }
}

extension Timestamp {
    fileprivate static let max = Timestamp(milliseconds: .max)
}
