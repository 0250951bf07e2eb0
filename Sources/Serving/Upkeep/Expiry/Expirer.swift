import TorcKeyspace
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
package final class Expirer: ReplicatorAccess {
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

    package let replicator: Replicator
    private let config: ServingConfiguration
    let runState: RunState
    private let keyspace: Keyspace
    private let keyEvents: KeyEvents
    private let blockedClients: BlockedClients
    let clearance: Clearance
    private let collector: GarbageCollector
    private let flushCollector: FlushCollector
    private let upkeep: UpkeepAgenda
    private let slotLocks: SlotLocks
    let writeSets: WriteSets

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ runState: RunState, _ keyspace: Keyspace,
        _ keyEvents: KeyEvents, _ blockedClients: BlockedClients, _ clearance: Clearance, _ collector: GarbageCollector,
        _ flushCollector: FlushCollector, _ upkeep: UpkeepAgenda, _ slotLocks: SlotLocks, _ writeSets: WriteSets
    ) {
        (self.replicator, self.config, self.runState, self.keyspace) = (replicator, config, runState, keyspace)
        (self.keyEvents, self.blockedClients, self.clearance, self.collector) = (keyEvents, blockedClients, clearance, collector)
        (self.flushCollector, self.upkeep, self.slotLocks, self.writeSets) = (flushCollector, upkeep, slotLocks, writeSets)
    }

    func setNeedsUpkeep(_ isNeeded: Bool, in slot: Slot) {
        if isNeeded { upkeep.needingUpkeep.insert(slot) } else { upkeep.needingUpkeep.remove(slot) }
    }

    /// True if no expired entry waits, and none expires in an urgent slot within `span`.
    func isIdle(for span: Duration) -> Bool {
        let end: Timestamp = Timestamp(milliseconds: wallTime.milliseconds &+ span.wholeMilliseconds)
        return expiring.isEmpty && !urgent.contains { census.expiries.mayHaveExpired($0, at: end) }
    }

    /// The round over the slots also finds the garbage and the locks that an earlier leader has left.
    func onTick(intervals: Int) {
        fieldsLeft = Self.fieldsMax
        var slots: SlotSet = replicator.ledSlots
        slots.formUnion(urgent)
        let time: Timestamp = wallTime
        // Most slots need nothing, which is seen without fetching their replicas from memory.
        for slot in round.next(Self.slotsPerTick * intervals, of: slots)
        where census.expiries.mayHaveExpired(slot, at: time) || upkeep.needingUpkeep.contains(slot) || urgent.contains(slot) {
            noteUrgency(in: slot)
            collector.notice(slot)
            slotLocks.noticeLock(in: slot)
            noticeExpired(in: slot)
        }
        for slot in urgent where census.expiries.mayHaveExpired(slot, at: wallTime) {
            noticeExpired(in: slot)
        }
        if !fetching.isEmpty { removeFetched() }
        guard !queue.isEmpty else { return }
        var served = 0
        var left = Self.entriesMax
        let batch = Array(queue.prefix(Self.slotsMax))
        for slot in batch where left > 0 && fieldsLeft > 0 {
            expiring.remove(slot)
            let share: Int = left / (batch.count - served)
            left -= max(removeExpired(in: slot, share: share), fetchExpired(in: slot, share: share))
            served += 1
        }
        queue.removeFirst(served)
        for slot in batch.prefix(served) { noticeExpired(in: slot) }
    }

    /// - Returns: how many entries were asked for.
    private func fetchExpired(in slot: Slot, share: Int) -> Int {
        guard let coldStore, let soonest = coldStore.soonestColdExpiry(in: slot), soonest <= wallTime,
            admitsExpiry(in: slot), !has(.neverExpireCold)
        else { return 0 }
        let count: Int = min(max(share, 1), Self.fetchedMax - fetching.reduce(0) { $0 + $1.count })
        guard count > 0 else { return 0 }
        coldStore.fetchExpired(in: slot, through: wallTime, countMax: count)
        expiring.insert(slot)
        fetching.append((slot, count))
        return count
    }

    private func removeFetched() {
        for item in exchange(&fetching, with: []) {
            guard coldStore?.isFetchingExpired(in: item.slot) != true else {
                fetching.append(item)
                continue
            }
            let slot: Slot = item.slot
            expiring.remove(slot)
            _ = removeExpired(in: slot, share: item.count)
            noticeExpired(in: slot)
        }
    }

    /// Small slots are not urgent, because finding their expired entries reads the whole slot.
    func noteUrgency(in slot: Slot) {
        if case let replica = replica(slot), replica.leadership != nil, replica.tally(of: slot).expiresUrgently {
            urgent.insert(slot)
        } else {
            urgent.remove(slot)
        }
    }

    /// Whether either of the slot's databases is free. A standby leaves expiry to its source, which may yet extend a TTL.
    private func admitsExpiry(in slot: Slot) -> Bool {
        guard !config.isStandby else { return false }
        return clearance.admitsUpkeep(of: .zero, in: slot)
            || Database(in: slot).map { clearance.admitsUpkeep(of: $0, in: slot) } == true
    }

    private func noticeExpired(in slot: Slot) {
        guard !expiring.contains(slot), census.expiries.soonest(in: slot) <= wallTime, admitsExpiry(in: slot) else {
            return
        }
        expiring.insert(slot)
        queue.append(slot)
    }

    /// - Returns: how many entries were looked at.
    private func removeExpired(in slot: Slot, share: Int) -> Int {
        guard admitsExpiry(in: slot) else { return 0 }
        return readStore { () throws(StoreError) in
            var found = try store.expiries(in: slot, from: census.expiries.soonest(in: slot), countMax: Self.shareMin)
            if share > Self.shareMin, found.count == Self.shareMin, let last = found.last, last.at <= wallTime {
                let count = min(share, store.expiryCount(in: slot, through: wallTime))
                found = try store.expiries(in: slot, from: census.expiries.soonest(in: slot), countMax: max(count, Self.shareMin))
            }
            for expiry in found.prefix(while: { $0.at <= wallTime }) { remove(expiry, in: slot) }
            census.setSoonestExpiry(min(found.first?.at ?? .max, coldStore?.soonestColdExpiry(in: slot) ?? .max), in: slot)
            return found.count
        } ?? 0
    }

    private func remove(_ expiry: Expiry, in slot: Slot) {
        if let database = Database(of: expiry.key, in: slot),
            !clearance.admitsEviction(of: database, in: slot)
        {
            return
        }
        // The pending write may be this same removal, or a newer value.
        let isPending = keyspace.lastPending(of: expiry.key, in: slot) != nil
        guard !isPending || has(.removeNewerValues) else { return }
        guard has(.expireCorruptEntries) || keyspace.isIntact(expiry.key, in: slot) else { return }
        guard let entry = keyspace.tableEntry(expiry.key, in: slot), entry.expiry == expiry.at, failure == nil else { return }
        if Space(of: expiry.key, in: slot) == .timers {
            if fieldsLeft > 0 { fieldsLeft -= expireFields(timer: expiry.key, in: slot, budget: fieldsLeft) }
            return
        }
        if flushCollector.removeIfHidden(expiry.key, entry, in: slot) { return }
        var head: CollectionHead? = entry.content.head
        if has(.expireHeadsAlone) { head?.id = nil }
        // A string needs no list of changes.
        let changes: [LogEntry.KeyedChange] = head == nil ? [] : .removal(of: expiry.key, head, in: slot)
        guard let version = replicator.propose(changes.count > 1 ? .several(changes) : .delete, key: expiry.key, in: slot)
        else { return }
        if keyEvents.notesEvents {
            keyEvents.note([NameEvent(kind: .expired, name: expiry.key, slot: slot)], version, in: replica(slot))
        }
        if entry.isCollection { expiry.key.withUnsafeBytes { blockedClients.noteChange(of: $0, in: slot) } }
        expiredKeys &+= 1
    }
}

extension Timestamp {
    fileprivate static let max = Timestamp(milliseconds: .max)
}
