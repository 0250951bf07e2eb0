import TorcAdmin
import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore
import TorcWire

/// What is true of one slot, as nobody in the ring can know it: every configuration that was decided, every
/// write that was ever given a version, every write that was committed, in their one order.
struct SlotModel {
    struct Committed {
        let entry: LogEntry
        /// The place in the order of the writes of its key, from 1 on.
        let keyIndex: Int
        /// Of the table after this write.
        let summary: Summary
    }

    /// What a table adds up to, and how many entries of all kinds it has.
    struct Summary {
        var tally: Tally
        var count = 0
        /// The last write that changed the table; nil if unknown.
        var changedAt: Version?

        mutating func replace(_ old: Entry?, by new: Entry?, key: [UInt8]) {
            if let old { tally.remove(old, key: key) }
            if let new { tally.add(new, key: key) }
            count += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
        }
    }

    let slot: Slot
    private(set) var configurations: [Epoch: Configuration] = [:]
    private(set) var latest: Configuration?
    /// Of each version the write that a primary gave it to.
    private(set) var issued: [Version: LogEntry] = [:]
    private var issuedOrder: [Version] = []
    private(set) var committed: [Version: Committed] = [:]
    /// The position of a copy that has all committed writes. A merge may move it beyond `lastWrite`.
    private(set) var committedEnd = Version.zero
    private var summariesAtMerges: [Version: Summary] = [:]
    private var expectedStart: Version = .zero
    private(set) var lastWrite = Version.zero
    /// What each key held after each committed write of it; nil: nothing.
    private(set) var states: [[UInt8]: [(version: Version, entry: Entry?)]] = [:]
    /// The stored locks of all the shard's slots, by which a long command may hold this one.
    private var locks: [Slot: Entry] = [:]
    private var owners = PageOwners()
    private var flushed: FlushedKeys = FlushedKeys()
    private var requests: [RequestID: Version] = [:]
    /// The latest epoch of which a majority was seen to hold everything.
    var wholeEpoch: Epoch = 0
    /// Whether a majority of the latest members is lost for ever: what only they had will be gone.
    var isMaimed = false
    /// Whether committed writes went with them: what clients saw has no one order any more.
    private(set) var hasLost = false
    /// The committed writes that REPAIR has cut off.
    private(set) var givenUp: Set<Version> = []
    /// The epochs in which a copy that was not complete was taken for all.
    private var begunAnew: Set<Epoch> = []

    private let cachePolicy: EvictionPolicy?

    init(slot: Slot, cachePolicy: EvictionPolicy? = nil) {
        self.slot = slot
        self.cachePolicy = cachePolicy
    }

    /// The first write of the slot follows `position`.
    mutating func start(at position: Version) { (committedEnd, lastWrite) = (max(committedEnd, position), position) }

    /// The nodes have leapt to `position`. A merge may rest on that before `start` is called.
    mutating func expectStart(at position: Version) { expectedStart = position }

    func shard(in epoch: Epoch) -> ShardID? { configurations[epoch]?.shard }

    /// The epoch that this slot was in before `configuration`.
    func predecessor(of configuration: Configuration) -> Epoch {
        configuration.parts.first { shard(in: $0.epoch) == $0.shard }?.epoch ?? configuration.predecessor
    }

    /// False for an entry that another shard of that name has written.
    func wasIn(_ shard: ShardID, at version: Version) -> Bool {
        guard let latest, version.epoch < latest.epoch else { return true }
        return self.shard(in: version.epoch) == shard
    }

    /// A decided configuration was seen.
    /// - Returns: what is wrong with it.
    mutating func decide(_ configuration: Configuration) -> (Failure.Law, String)? {
        if let known = configurations[configuration.epoch] {
            guard known != configuration else { return nil }
            let both = "\(known.words) and \(configuration.words)"
            return (.chain, "slot \(slot) has two configurations of epoch \(configuration.epoch): \(both)")
        }
        configurations[configuration.epoch] = configuration
        if configuration.epoch > latest?.epoch ?? 0 { latest = configuration }
        if let repair = configuration.repair { forget(beyond: configuration.base, by: repair) }
        for (epoch, other) in configurations.sorted(by: { $0.key < $1.key }) {
            let isWrong =
                epoch < configuration.epoch
                ? other.base > configuration.base : other.base < configuration.base
            guard isWrong else { continue }
            return (.base, "bases of slot \(slot) go back: \(other.words), \(configuration.words)")
        }
        let earlier = committed.keys.filter { $0.epoch < configuration.epoch }.max() ?? .zero
        if earlier > configuration.base {
            return (.base, "slot \(slot) had \(earlier) committed when \(configuration.words) was decided")
        }
        guard !configuration.parts.isEmpty, configuration == latest else { return nil }
        guard
            configuration.parts.contains(where: { $0.end == max(committedEnd, expectedStart) && shard(in: $0.epoch) == $0.shard })
        else {
            return (.base, "slot \(slot) was at \(committedEnd) when \(configuration.words) united it with others")
        }
        summariesAtMerges[configuration.base] = summary(at: committedEnd)
        committedEnd = configuration.base
        return nil
    }

    /// An operator has accepted what is lost.
    private mutating func forget(beyond base: Version, by repair: Repair) {
        isMaimed = false
        for (version, item) in committed where version > base {
            hasLost = true
            givenUp.insert(version)
            committed[version] = nil
            item.entry.remembered.forEachID { requests[$0] = nil }
        }
        for key in states.keys { states[key]?.removeAll { $0.version > base } }
        (committedEnd, lastWrite) = (min(committedEnd, base), min(lastWrite, base))
    }

    /// An operator has a copy that is not complete count for all up to `position`.
    mutating func beginAnew(with table: [[UInt8]: Entry], at position: Version, in epoch: Epoch) {
        guard begunAnew.insert(epoch).inserted else { return }
        hasLost = true
        committed = committed.filter { $0.key <= position }
        // What was remembered of them went with the copies that are lost.
        requests.removeAll()
        for key in Set(states.keys).union(table.keys) {
            states[key]?.removeAll { $0.version >= position }
            states[key, default: []].append((position, table[key]))
        }
        (committedEnd, lastWrite) = (position, position)
    }

    /// Some node has `entry` in its log.
    /// - Parameter member: whose log it is.
    mutating func see(_ entry: LogEntry, at member: Member) -> (Failure.Law, String)? {
        if let known = issued[entry.version] {
            guard known != entry else { return nil }
            let both = "\(known.words), \(entry.words)"
            return (.version, "\(entry.version) of slot \(slot) was given to two writes: \(both)")
        }
        guard let primary = configurations[entry.version.epoch]?.primary else {
            return (.order, "\(member) has \(entry.version) of slot \(slot), of an epoch that nobody decided")
        }
        guard primary == member else {
            return (
                .order, "\(member) has \(entry.version) of slot \(slot), which its primary \(primary) never gave"
            )
        }
        guard !entry.version.isTicket else { return (.version, "\(entry.version) of slot \(slot) is also a ticket") }
        issued[entry.version] = entry
        let place = issuedOrder.lastIndex { $0 < entry.version }.map { $0 + 1 } ?? 0
        issuedOrder.insert(entry.version, at: place)
        return nil
    }

    /// The writes in (`after`, `through`] that no base has cut off.
    func lasting(after: Version, through: Version) -> [LogEntry] {
        let later = issuedOrder.reversed().prefix { $0 > after }.reversed()
        return later.filter { $0 <= through && !isCutOff($0) }.compactMap { issued[$0] }
    }

    /// The committed writes after `version`, the latest first.
    func committedEntries(after version: Version) -> [LogEntry] {
        committed.keys.filter { $0 > version }.sorted(by: >).compactMap { committed[$0]?.entry }
    }

    private func isCutOff(_ version: Version) -> Bool {
        let next = configurations.keys.filter { $0 > version.epoch }.min()
        return next.flatMap { configurations[$0] }.map { $0.base < version } ?? false
    }

    /// Some node holds `entry` to be committed.
    mutating func commit(_ entry: LogEntry, at member: Member) -> (Failure.Law, String)? {
        if let known = committed[entry.version] {
            guard known.entry != entry else { return nil }
            return (.order, "\(member) committed \(entry.words) of slot \(slot) where \(known.entry.words) was")
        }
        let (entry, version): (LogEntry, Version) = (withWholeValues(entry), entry.version)
        guard version > committedEnd, version == committedEnd.next(in: version.epoch) else {
            return (.order, "\(member) committed \(version) of slot \(slot) after \(committedEnd)")
        }
        if version.epoch > committedEnd.epoch, let base = configurations[version.epoch]?.base,
            base != committedEnd
        {
            let what = "\(version) of slot \(slot) after \(committedEnd)"
            return (.base, "\(member) committed \(what), the base is \(base)")
        }
        if let next = configurations[version.epoch + 1], version > next.base {
            return (.base, "\(member) committed \(version) of slot \(slot), beyond the base of \(next.words)")
        }
        var repeated: (id: RequestID, first: Version)?
        entry.remembered.forEachID { id in
            if let first = requests.updateValue(version, forKey: id) { repeated = (id, first) }
        }
        if let (id, first) = repeated {
            return (.once, "request \(id.words) took effect at \(first) and at \(version) of slot \(slot)")
        }
        if let problem = removalProblem(entry) { return problem }
        entry.forEachChange(of: ShardID(startingAt: slot)) { if Space(of: $0, in: $1) == .lock { locks[$1] = $2 } }
        var summary = summary(at: committedEnd)
        (committedEnd, lastWrite) = (version, version)
        // The entry of a command names no key. It is about the first one that it changes.
        var (subject, changesSubject): ([UInt8], Bool) = (entry.key, false)
        entry.forEachChange(in: slot) { key, new in
            owners.change(key, in: slot, from: states[key]?.last?.entry, to: new)
            summary.replace(states[key]?.last?.entry, by: new, key: key)
            summary.changedAt = version
            states[key, default: []].append((version, new))
            if subject.isEmpty, Database(of: key, in: slot) != nil { subject = key }
            if key == subject { changesSubject = true }
        }
        if !changesSubject { states[subject, default: []].append((version, states[subject]?.last?.entry)) }
        committed[version] = Committed(entry: entry, keyIndex: states[subject]?.count ?? 0, summary: summary)
        if let problem = flushed.follow(entry, in: slot), !hasLost {
            return (.flush, "after \(entry.words) slot \(slot) \(problem)")
        }
        guard !hasStagedEffects, let problem = owners.takeProblem(), !hasLost else { return nil }
        return (.pages, "after \(entry.words) slot \(slot) has \(problem)")
    }

    /// The place of a committed write in the order of `key`. A shared entry is about several keys.
    func index(of write: Committed, for key: [UInt8]) -> Int {
        write.entry.answer.shared == nil ? write.keyIndex : states[key]?.count { $0.version <= write.entry.version } ?? 0
    }

    /// The next committed entry as its leader made it. If the leader ended before that was seen, its patches are applied here.
    private func withWholeValues(_ entry: LogEntry) -> LogEntry {
        guard entry.hasPatches, case .several(var changes) = entry.change else { return entry }
        if let known = issued[entry.version], !known.hasPatches { return known }
        entry.forEachPatch { patch in
            let key: [UInt8] = Array(patch.key)
            guard patch.slot ?? slot == slot, let new = patch.patched(states[key]?.last?.entry, by: entry),
                let index = changes.firstIndex(where: { $0.key == key && $0.slot == patch.slot })
            else { return }
            changes[index] = LogEntry.KeyedChange(key: key, change: .set(new.content, expiry: new.expiry), slot: patch.slot)
        }
        let whole: LogEntry = LogEntry(
            version: entry.version, request: entry.request, timestamp: entry.timestamp, key: entry.key, change: .several(changes),
            brief: entry.answer)
        whole.log(as: entry)
        return whole
    }

    /// Whether every change of the key after `base`, up to `version`, was a patch.
    func isOnlyPatched(_ key: [UInt8], from base: Entry, at version: Version) -> Bool {
        let changes: [(version: Version, entry: Entry?)] = (states[key] ?? []).filter {
            $0.version > base.version && $0.version <= version && $0.entry?.version ?? $0.version == $0.version
        }
        return changes.allSatisfy { change in
            var isPatch: Bool = false
            committed[change.version]?.entry.logged.forEachPatch { isPatch = isPatch || Array($0.key) == key }
            return isPatch
        }
    }

    /// The pages of a long command have their heads once all its effects are applied.
    private var hasStagedEffects: Bool { !shardLocks.isEmpty }

    /// This slot's own lock may come from a copy with which it began anew.
    private var shardLocks: [Entry] {
        locks.filter { $0.key != slot }.map(\.value) + [states[SlotLock.name(in: slot)]?.last?.entry].compactMap(\.self)
    }

    /// What a primary removes by itself has expired, was flushed, or is garbage (`PageOwners`).
    private func removalProblem(_ entry: LogEntry) -> (Failure.Law, String)? {
        // Or it takes a lock, or works one off (`RelocationWorkload`, `LongWorkload`).
        guard entry.request.isOwn, shardLocks.isEmpty, !entry.changesLock(of: ShardID(startingAt: slot)) else { return nil }
        var problem: (Failure.Law, String)?
        entry.forEachChange(in: slot) { key, new in
            let (space, present) = (Space(of: key, in: slot), states[key]?.last?.entry)
            if space == .flush || space == .cutMark || space == .hold
                || new == nil && (flushed.contains(key) || hasLost && states[FlushMarker.name(in: slot)] != nil)
            {
                return
            }
            guard space != .pages, space != .garbage, new != nil || present?.isExpired(at: entry.timestamp) != true else {
                return
            }
            guard new != nil || !mayBeEvicted(key, present) else { return }
            problem = (.expiry, "\(entry.words) of slot \(slot) removes \(present?.version.description ?? "nothing")")
        }
        return problem
    }

    private func mayBeEvicted(_ name: [UInt8], _ present: Entry?) -> Bool {
        guard let cachePolicy, let present, Database(of: name, in: slot) == CacheWorkload.database else { return false }
        return !cachePolicy.isVolatile || present.expiry != nil
    }

    /// What the table adds up to once everything up to `version` is applied.
    func tally(at version: Version) -> Tally { summary(at: version).tally }

    func summary(at version: Version) -> Summary {
        // Beginning anew rewrites the states at a version that was committed before.
        if begunAnew.isEmpty, let known = committed[version] { return known.summary }
        if !hasLost, let known = summariesAtMerges[version] { return known }
        var summary = Summary(tally: Tally(of: slot))
        // The sum does not depend on the order.
        for key in states.keys { summary.replace(nil, by: entry(of: key, at: version), key: key) }
        return summary
    }

    enum Miss {
        /// At this place in the order of the key there was nothing.
        case at(Int)
        /// What was there may have expired.
        case expired
        case never
    }

    /// The first state of the key, from a place of its order on, that a reader may find nothing in.
    func miss(of key: [UInt8], from first: Int) -> Miss {
        let states = states[key] ?? []
        for place in first..<max(first, states.count + 1) {
            guard let entry = states[place - 1].entry else { return .at(place) }
            if entry.expiry != nil { return .expired }
        }
        return .never
    }

    /// What `key` holds once everything up to `version` is applied.
    func entry(of key: [UInt8], at version: Version) -> Entry? {
        let states = states[key] ?? []
        var low = 0
        var high = states.count
        while low < high {
            let middle = (low + high) / 2
            if states[middle].version <= version { low = middle + 1 } else { high = middle }
        }
        return low == 0 ? nil : states[low - 1].entry
    }
}

extension Configuration {
    var words: String {
        "epoch \(epoch) (\(members.map(\.words).joined(separator: ", ")); base \(base); slots \(Array(slots))\(receiver.map { "; retired into \($0.slot) at \($0.epoch)" } ?? "")\(parts.map { "; with \($0.shard) at \($0.epoch) up to \($0.end)" }.joined())\(repair.map { "; after \($0.after) without \($0.lost.map(\.words))" } ?? ""))"
    }
}

extension RequestID {
    var words: String { "\(String(origin, radix: 36))/\(number)" }
}

extension LogEntry {
    var words: String { "\(version) (request \(request.words))" }
}

extension Member {
    /// With the number of its disk.
    var words: String { "\(node)/\(disk.rawValue % 1_000)" }
}

extension LogEntry {
    func changesLock(of shard: ShardID) -> Bool {
        var isFound: Bool = false
        forEachKey(of: shard) { if Space(of: $0, in: $1) == .lock { isFound = true } }
        return isFound
    }
}
