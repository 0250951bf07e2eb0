import TorcAdmin
import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcStore

/// Draws keys of a database that its policy allows to be evicted.
///
/// A slot that is wholly in memory is sampled at random. If it is partly on disk, or if pages outnumber its keys, it is read in
/// short runs from a few cursors that cycle through it. If few keys have a TTL, the store's expiry index finds them.
///
/// Invariant: a returned key has no pending write, so the table holds its latest value.
package final class VictimSampler: ReplicatorAccess {
    private struct Cursors {
        var names: [[UInt8]?] = []
        var next: Int = 0
        var expiry: Timestamp = Timestamp(milliseconds: 0)
    }

    package static let sampleMin: Int = 32
    private static let runLength: Int = 16
    private static let cursorsMax: Int = 8
    private static let keysPerCursor: UInt64 = 1_024
    /// Random draws that may miss before the slot is read in order.
    private static let drawsMax: Int = 8
    /// A sample ends at this much `diskWork`, once it has `costlySampleMin` keys.
    private static let diskWorkPerSampleMax: Int = 1_024
    private static let costlySampleMin: Int = 5
    private static let bytesPerDiskWork: Int = 4 << 10
    /// How often a sample that was read in order may be extended by its own size.
    private static let extensionsMax: Int = 8

    private var random: Random = Random(seed: 0)
    private var slotSampler: SlotSampler = SlotSampler()
    private var cursors: [Slot: Cursors] = [:]
    private var histories: [Database: RankHistory] = [:]

    /// Since `beginStep`: one for each entry that was read from a slot that is partly on disk, and more for a large one.
    package private(set) var diskWork: Int = 0
    /// Since `beginStep`: whether a sample has met a lock, a flush or cold keys with a ttl, so that a later one may find more.
    package private(set) var wasHindered: Bool = false

    // The sample that is being drawn.
    private var database: Database = .zero
    private var policy: EvictionPolicy = .noEviction
    private var found: [Victim] = []
    private var wasReadInOrder: Bool = false
    /// Keys below this version are flushed. Their `FlushMarker` counts them, so only the flush collector removes them.
    private var flushVersion: Version = .zero

    package let replicator: Replicator
    private let cold: ColdReads
    private let keyspace: Keyspace
    private let keyQueries: KeyQueries
    private let accesses: AccessTracker
    /// False while a lock or a flush keeps eviction out of the slot.
    private let admitsEviction: (Database, Slot) -> Bool

    package init(
        _ replicator: Replicator, _ cold: ColdReads, _ keyspace: Keyspace, _ keyQueries: KeyQueries, _ accesses: AccessTracker,
        admitsEviction: @escaping (Database, Slot) -> Bool
    ) {
        (self.replicator, self.cold, self.keyspace, self.keyQueries) = (replicator, cold, keyspace, keyQueries)
        (self.accesses, self.admitsEviction) = (accesses, admitsEviction)
    }

    package func beginStep() { (diskWork, wasHindered) = (0, false) }

    /// Up to `count` victims, the best first, each the best of about `samples` keys. A sample that was read in order may lie within a group of
    /// hot keys, so it is extended until its victims are among the better half of the database.
    package func victims(_ count: Int, samples: Int, in usage: DatabaseUsage, by policy: EvictionPolicy) -> [Victim] {
        let size: Int = max(count * samples, Self.sampleMin)
        var candidates: [Victim] = sample(size, of: usage.database, by: policy)
        let count: Int = max(min(count, candidates.count / samples), 1)
        guard wasReadInOrder else { return Array(candidates.prefix(count)) }
        var history: RankHistory =
            histories.removeValue(forKey: usage.database).flatMap { $0.policy == policy ? $0 : nil }
            ?? RankHistory(policy: policy)
        defer { histories[usage.database] = history }
        for victim in found { history.add(victim.rank, keys: usage.keys) }
        let diskWorkMax: Int = diskWork + Self.diskWorkPerSampleMax
        for _ in 0..<Self.extensionsMax {
            if let median = history.median, candidates.prefix(count).allSatisfy({ $0.rank >= median }) { break }
            guard diskWork < diskWorkMax, !found.isEmpty, candidates.count < usage.keys else { break }
            candidates = Self.ranked(candidates + sample(size, of: usage.database, by: policy))
            for victim in found { history.add(victim.rank, keys: usage.keys) }
        }
        return Array(candidates.prefix(count))
    }

    /// About `count` distinct keys, the best victim first. Returns fewer or none if they are hard to find.
    package func sample(_ count: Int, of database: Database, by policy: EvictionPolicy) -> [Victim] {
        (self.database, self.policy, found, wasReadInOrder) = (database, policy, [], false)
        if database.slot == nil { weighSlots() }
        let diskWorkMax: Int = diskWork + Self.diskWorkPerSampleMax
        var failuresLeft: Int = database.slot == nil ? count : Self.cursorsMax
        while found.count < count, failuresLeft > 0, let slot = database.slot ?? slotSampler.draw(using: &random) {
            let before: Int = found.count
            flushVersion = keyspace.verifiedFlush(of: database, in: slot)?.version ?? .zero
            if flushVersion != .zero { wasHindered = true }
            if admitsEviction(database, slot) { draw(from: slot) } else { wasHindered = true }
            if found.count == before { failuresLeft -= 1 }
            if diskWork >= diskWorkMax, found.count >= Self.costlySampleMin { break }
        }
        // The slots that had keys when they were weighed may all have been emptied since.
        if found.isEmpty, database.slot == nil, slotSampler.discardCounts(before: now) {
            return sample(count, of: database, by: policy)
        }
        return Self.ranked(found)
    }

    private static func ranked(_ victims: [Victim]) -> [Victim] {
        var names: Set<[UInt8]> = []
        return victims.filter { names.insert($0.name).inserted }.sorted { $0.rank > $1.rank }
    }

    private func weighSlots() {
        slotSampler.update(slotSampler.total, at: now, replicator.ledSlots) { slot in
            policy.isVolatile ? keyQueries.keyCounts(in: slot, at: wallTime).zero.expiring : replicator.tally(of: slot).keysOfZero
        }
    }

    private func draw(from slot: Slot) {
        let before: Int = found.count
        let isInMemory: Bool = isAllInMemory(slot)
        for _ in 0..<Self.drawsMax where isInMemory && found.count == before {
            if let name = randomName(in: slot) { consider(name, in: slot) }
        }
        if found.count == before, !isInMemory || !policy.isVolatile { readRun(of: slot) }
        if found.count == before, policy.isVolatile { readExpiries(of: slot) }
    }

    /// No entry has this name, which the store can tell only if all of the slot is in memory.
    private func isAllInMemory(_ slot: Slot) -> Bool {
        Space.pages.name(of: [], in: slot).withUnsafeBytes { !cold.isCold($0, in: slot) }
    }

    private func randomName(in slot: Slot) -> [UInt8]? {
        let count: Int = Int(clamping: replicator.tally(of: slot).keys) + Int(replicator.tally(of: slot).spaces.pages)
        return readStore { () throws(StoreError) in
            try store.randomKey(in: slot, count: count) { Int.random(in: 0..<$0, using: &random) }
        }
    }

    // MARK: Reading in order

    private func readRun(of slot: Slot) {
        wasReadInOrder = true
        var state: Cursors = cursors.removeValue(forKey: slot) ?? Cursors()
        defer { cursors[slot] = state }
        if state.names.count < min(Self.cursorsMax, 1 + Int(replicator.tally(of: slot).keys / Self.keysPerCursor)) {
            state.names.append(randomName(in: slot))
        }
        state.next = (state.next + 1) % state.names.count
        let start: [UInt8]? = state.names[state.next]
        var next: [UInt8]? = readRun(of: slot, after: start)
        if next == nil, start != nil { next = readRun(of: slot, after: nil) }
        state.names[state.next] = next
        if let next, replicator.tally(of: slot).keys >= Self.keysPerCursor { _ = store.prepareChunk(of: slot, after: next) }
    }

    /// - Returns: the name after which to resume; nil after the database's last key.
    private func readRun(of slot: Slot, after: [UInt8]?) -> [UInt8]? {
        let wanted: Space? = database.slot == nil ? nil : .database
        let readsDisk: Bool = !isAllInMemory(slot)
        var (next, seenSpace): ([UInt8]?, Space?) = (after, wanted)
        if let wanted, after.flatMap({ Space(of: $0, in: slot) }) != wanted { next = wanted.start(in: slot) }
        repeat {
            seenSpace = wanted
            next = keyspace.walkNames(in: slot, after: next, countMax: Self.runLength) { view in
                if readsDisk { diskWork += 1 + (view.key.count + view.value.count) / Self.bytesPerDiskWork }
                seenSpace = Space(of: view.key, in: slot)
                if seenSpace == wanted { consider(view, in: slot) }
                return seenSpace == wanted
            }
            // The keys of a sharded database 0 sort both before and after the namespaces.
            if seenSpace != wanted { next = wanted == nil ? seenSpace?.end(in: slot) : nil }
        } while seenSpace != wanted && next != nil
        return next
    }

    private func readExpiries(of slot: Slot) {
        let start: Timestamp = max(cursors[slot]?.expiry ?? census.expiries.soonest(in: slot), census.expiries.soonest(in: slot))
        do {
            let expiries: [Expiry] = try store.expiries(in: slot, from: start, countMax: 4 * Self.runLength)
            let next: UInt64 = expiries.count < 4 * Self.runLength ? 0 : expiries[expiries.count - 1].at.milliseconds &+ 1
            cursors[slot, default: Cursors()].expiry = Timestamp(milliseconds: next)
            let before: Int = found.count
            for expiry in expiries { consider(expiry.key, in: slot) }
            if found.count - before < Self.runLength { fetchColdExpiries(in: slot) }
        } catch {
            replicator.fail(error)
        }
    }

    /// `Store.expiries` leaves cold keys out. Those that expire soonest are brought into memory for a later sample.
    private func fetchColdExpiries(in slot: Slot) {
        guard let coldStore = replicator.coldStore, coldStore.soonestColdExpiry(in: slot) != nil else { return }
        wasHindered = true
        guard !coldStore.isFetchingExpired(in: slot) else { return }
        coldStore.fetchExpired(in: slot, through: Timestamp(milliseconds: .max), countMax: 4 * Self.runLength)
    }

    // MARK: Candidates

    /// Skips a cold entry.
    private func consider(_ name: [UInt8], in slot: Slot) {
        _ = name.withUnsafeBytes { store.look(in: slot, at: $0) { if let view = $0 { consider(view, in: slot) } } }
    }

    private func consider(_ view: EntryView, in slot: Slot) {
        let owner: Database? = Database(of: view.key, in: slot)
        guard owner == database || owner != nil && has(.evictNeighbors),
            view.expiry != nil || !policy.isVolatile, view.version >= flushVersion || has(.evictFlushedKeys),
            replica(slot).lastPending(of: view.key, in: slot) == nil || has(.evictPastPendingWrites)
        else { return }
        let use: KeyUse = accesses.use(of: view.key, in: slot, writtenAt: view.timestamp)
        found.append(Victim(view, in: slot, use, by: policy, random: random.next()))
    }
}
