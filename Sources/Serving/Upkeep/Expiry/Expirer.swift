import TorcModel
import TorcReplication
import TorcStore

/// Removes expired entries at the leader, by ordinary deletes in the slot's order.
///
/// Invariant: a key is deleted only if its latest entry, pending writes included, has expired by the ring's time (`RingClock`).
/// So a newer value is never removed. No order depends on a clock, since members only apply the delete.
///
/// The expirer is idle while nothing expires: the store has an expiry index, and each slot's soonest expiry is cached. Every slot
/// is visited once a second, so an entry is removed about a second after it expires. Large slots and those of databases are
/// visited in every tick. A mass expiry takes longer: a tick reads at most `slotsMax` slots and removes at most `entriesMax`
/// entries in all.
///
/// Cold entries take two ticks: the store fetches them in one, and they are removed in the next, before they can leave memory again.
///
/// When a `FieldTimer` expires, the expired fields of its hash are removed, about `fieldsMax` in one tick.
package final class Expirer: ServingPart {
    /// At 20 ticks a second, this visits every slot once a second.
    private static let slotsPerTick: Int = Slot.count / 20 + 1
    /// The limits of one tick.
    private static let slotsMax = 512
    private static let entriesMax: Int = 2_048
    /// A slot may remove this many entries in a tick, however many slots wait.
    private static let shareMin = 64
    /// The most cold entries to fetch at a time. Every member reads each from its disk, and clients' writes queue behind that.
    private static let fetchedMax: Int = 1_024
    private static let fieldsMax: Int = 1_024

    private var coldStore: (any ColdStore)? { replicator.coldStore }
    private var round: ShardCursor = ShardCursor()
    /// Slots that are visited in every tick.
    private var urgent: SlotSet = SlotSet()
    /// Slots with expired entries, in the order in which they are served.
    private var queue: [Slot] = []
    /// Slots whose expired cold entries are being fetched, and how many at most.
    private var fetching: [(slot: Slot, count: Int)] = []
    /// The slots that are in `queue` or `fetching`.
    private var expiring: SlotSet = SlotSet()
    /// What is left of `fieldsMax` in this tick.
    private var fieldsLeft: Int = 0
    /// The entries that this node has removed since it started.
    package private(set) var expiredKeys: UInt64 = 0
    /// The slots whose tally `needsUpkeep`.
    private(set) var needingUpkeep: SlotSet = SlotSet()

    func setNeedsUpkeep(_ isNeeded: Bool, in slot: Slot) {
        if isNeeded { needingUpkeep.insert(slot) } else { needingUpkeep.remove(slot) }
    }

    /// The round over the slots also finds the garbage and the locks that an earlier leader has left.
    func onTick() {
        fieldsLeft = Self.fieldsMax
        var slots: SlotSet = replicator.ledSlots
        slots.formUnion(urgent)
        let time: Timestamp = wallTime
        // Most slots need nothing, which is seen without fetching their replicas from memory.
        for slot in round.next(Self.slotsPerTick, of: slots)
        where census.expiries.mayHaveExpired(slot, at: time) || needingUpkeep.contains(slot) || urgent.contains(slot) {
            let replica: Replica = replica(slot)
            noteUrgency(of: replica)
            collector.notice(replica)
            slotLocks.noticeLock(in: replica)
            noticeExpired(in: replica)
        }
        for slot in urgent where census.expiries.mayHaveExpired(slot, at: wallTime) {
            noticeExpired(in: replica(slot))
        }
        if !fetching.isEmpty { removeFetched() }
        guard !queue.isEmpty else { return }
        var served = 0
        var left = Self.entriesMax
        let batch = queue.prefix(Self.slotsMax).map(replica)
        for replica in batch where left > 0 && fieldsLeft > 0 {
            expiring.remove(replica.slot)
            let share: Int = left / (batch.count - served)
            left -= max(removeExpired(of: replica, share: share), fetchExpired(of: replica, share: share))
            served += 1
        }
        queue.removeFirst(served)
        for replica in batch.prefix(served) { noticeExpired(in: replica) }
    }

    /// - Returns: how many entries were asked for.
    private func fetchExpired(of replica: Replica, share: Int) -> Int {
        guard let coldStore, let soonest = coldStore.soonestColdExpiry(in: replica.slot), soonest <= wallTime,
            admission.admitsUpkeep(in: replica), !has(.neverExpireCold)
        else { return 0 }
        let count: Int = min(max(share, 1), Self.fetchedMax - fetching.reduce(0) { $0 + $1.count })
        guard count > 0 else { return 0 }
        coldStore.fetchExpired(in: replica.slot, through: wallTime, countMax: count)
        expiring.insert(replica.slot)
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
            expiring.remove(replica.slot)
            _ = removeExpired(of: replica, share: item.count)
            noticeExpired(in: replica)
        }
    }

    /// Small slots are not urgent, because finding their expired entries reads the whole slot.
    func noteUrgency(of replica: Replica) {
        if replica.leadership != nil, replica.tally.expiresUrgently {
            urgent.insert(replica.slot)
        } else {
            urgent.remove(replica.slot)
        }
    }

    private func noticeExpired(in replica: Replica) {
        guard !expiring.contains(replica.slot), replica.soonestExpiry <= wallTime, admission.admitsUpkeep(in: replica) else {
            return
        }
        expiring.insert(replica.slot)
        queue.append(replica.slot)
    }

    /// - Returns: how many entries were looked at.
    private func removeExpired(of replica: Replica, share: Int) -> Int {
        guard admission.admitsUpkeep(in: replica) else { return 0 }
        return readStore { () throws(StoreError) in
            var found = try store.expiries(in: replica.slot, from: replica.soonestExpiry, countMax: Self.shareMin)
            if share > Self.shareMin, found.count == Self.shareMin, let last = found.last, last.at <= wallTime {
                let count = min(share, store.expiryCount(in: replica.slot, through: wallTime))
                found = try store.expiries(in: replica.slot, from: replica.soonestExpiry, countMax: max(count, Self.shareMin))
            }
            for expiry in found.prefix(while: { $0.at <= wallTime }) { remove(expiry, from: replica) }
            replica.soonestExpiry = min(found.first?.at ?? .max, coldStore?.soonestColdExpiry(in: replica.slot) ?? .max)
            return found.count
        } ?? 0
    }

    private func remove(_ expiry: Expiry, from replica: Replica) {
        // The pending write may be this same removal, or a newer value.
        let isPending = replica.lastPending(of: expiry.key) != nil
        guard !isPending || has(.removeNewerValues) else { return }
        guard has(.expireCorruptEntries) || keyspace.isIntact(expiry.key, in: replica) else { return }
        guard let entry = keyspace.tableEntry(expiry.key, of: replica), entry.expiry == expiry.at, failure == nil else { return }
        if Space(of: expiry.key, in: replica.slot) == .timers {
            if fieldsLeft > 0 { fieldsLeft -= expireFields(timer: expiry.key, in: replica, budget: fieldsLeft) }
            return
        }
        if flushCollector.removeIfHidden(expiry.key, entry, of: replica) { return }
        var head: CollectionHead? = entry.content.head
        if has(.expireHeadsAlone) { head?.id = nil }
        // A string needs no list of changes.
        let changes: [LogEntry.KeyedChange] = head == nil ? [] : .removal(of: expiry.key, head, in: replica.slot)
        guard let version = replicator.propose(changes.count > 1 ? .several(changes) : .delete, key: expiry.key, in: replica)
        else { return }
        if keyEvents.notesEvents { keyEvents.note([NameEvent(kind: .expired, name: expiry.key)], version, in: replica) }
        if entry.isCollection { expiry.key.withUnsafeBytes { blockedClients.noteChange(of: $0, in: replica.slot) } }
        expiredKeys &+= 1
    }
}

extension Timestamp {
    fileprivate static let max = Timestamp(milliseconds: .max)
}
