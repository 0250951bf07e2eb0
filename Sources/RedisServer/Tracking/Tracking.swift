import TorcBase
import TorcConnections
import TorcCoordination
import TorcModel
import TorcRedis
import TorcRequests

/// Finds the clients of this node that an invalidation of the `ChangeFeed` is for (docs/design/channels.md#tracking).
///
/// Invariant: a key is tracked from before its read is sent, and leaves the table only with an invalidation that each of its readers hears.
final class Tracking {
    private static let bytesMax: Int = 256 << 20
    /// The most keys that are evicted, or taken from a retired table, in one turn.
    private static let rowsPerTurnMax: Int = 2_048

    /// The setting `tracking-table-max-keys`; 0 leaves only the bound in bytes.
    var keysMax: Int = 1_000_000 { didSet { clients?.hasRedisWork = true } }
    unowned var clients: Clients?
    /// Nil before the node has started and after it has stopped.
    var feed: ChangeFeed? {
        didSet {
            oldValue?.onInvalidation = { _ in }
            feed?.onInvalidation = { [unowned self] in take($0) }
        }
    }
    private(set) var keys: TrackedKeys = TrackedKeys()
    private(set) var trackers: [TrackedKeys.Reader: Tracker] = [:]
    /// The trackers in BCAST mode under each of their prefixes.
    private(set) var broadcasts: [[UInt8]: Set<TrackedKeys.Reader>] = [:]
    /// Tables whose readers were told to drop everything. After a gap they hear each key's name too, since some libraries ignore that.
    private var retired: [(keys: TrackedKeys, namesKeys: Bool)] = []
    private(set) var recentChanges: RecentChanges = RecentChanges()
    private var due: [Tracker] = []
    private var lastNumber: TrackedKeys.Reader = 0
    private var random: Random = Random(seed: .random(in: 0 ... .max))

    // MARK: Trackers

    func addTracker(for conversation: RedisConversation) -> Tracker {
        clients = conversation.clients
        lastNumber += 1
        let tracker: Tracker = Tracker(number: lastNumber, conversation)
        trackers[tracker.number] = tracker
        clients?.willHandOver()
        feed?.setTracking(true)
        return tracker
    }

    func remove(_ tracker: Tracker) {
        setPrefixes([], of: tracker)
        trackers[tracker.number] = nil
        guard trackers.isEmpty else { return }
        feed?.setTracking(false)
        retireTable(namingKeys: false)
    }

    func setPrefixes(_ prefixes: [[UInt8]], of tracker: Tracker) {
        for prefix in tracker.prefixes {
            broadcasts[prefix]?.remove(tracker.number)
            if broadcasts[prefix]?.isEmpty == true { broadcasts[prefix] = nil }
        }
        tracker.prefixes = prefixes
        for prefix in prefixes { broadcasts[prefix, default: []].insert(tracker.number) }
    }

    /// Call this before any commands of the tracker's connection are sent.
    func willSend(reading newKeys: [[UInt8]], for tracker: Tracker) {
        // Room is made first, since an invalidation from here leaves before the replies to these commands.
        makeRoom(for: newKeys.count)
        tracker.placeInvalidations()
        if tracker.conversation.answers.isEmpty { tracker.changesSeen = recentChanges.count }
        for key in newKeys { track(key, for: tracker) }
        if isOverLimit { clients?.hasRedisWork = true }
    }

    private func track(_ key: [UInt8], for tracker: Tracker) {
        // A longer key cannot be written.
        guard key.count <= Limits.keyBytesMax else { return }
        tracker.mayHaveKeys = true
        keys.add(tracker.number, of: key)
    }

    /// Tracks the undeclared keys that a script has read. One that may have changed since the script was sent is invalidated instead.
    func track(readsOf outcome: Outcome, for tracker: Tracker) {
        guard let reads = outcome.procedureReply?.readKeys, !reads.isEmpty else { return }
        makeRoom(for: reads.count)
        for key in reads.lazy.map({ Array($0) }) {
            if recentChanges.mayHaveChanged(key, since: tracker.changesSeen) {
                post(.keys([KeyChange(unchanged: key)]), to: tracker)
            } else {
                track(key, for: tracker)
            }
        }
    }

    // MARK: Invalidations

    private func take(_ invalidation: Invalidation) {
        recentChanges.note(invalidation)
        guard case .keys(let changes) = invalidation else { return dropEverything(invalidation) }
        for change in changes where keys.count > 0 {
            let readers: [TrackedKeys.Reader] = keys.remove(change.key)
            post([change], to: readers)
            // A reader that will not hear of the change may have read the key again behind it.
            for reader in readers where trackers[reader]?.mayIgnore(change.write) == true { keys.add(reader, of: change.key) }
        }
        for (prefix, readers) in broadcasts {
            post(prefix.isEmpty ? changes : changes.filter { $0.key.starts(with: prefix) }, to: readers)
        }
    }

    private func dropEverything(_ invalidation: Invalidation) {
        retireTable(namingKeys: invalidation == .gap)
        for tracker in trackers.values where tracker.isConfirmed && (tracker.mayHaveKeys || !tracker.prefixes.isEmpty) {
            tracker.mayHaveKeys = false
            post(invalidation, to: tracker)
        }
    }

    private func retireTable(namingKeys: Bool) {
        guard keys.count > 0 else { return }
        retired.append((exchange(&keys, with: TrackedKeys()), namingKeys))
        clients?.hasRedisWork = true
    }

    private func post(_ changes: [KeyChange], to readers: some Collection<TrackedKeys.Reader>) {
        guard !changes.isEmpty else { return }
        for reader in readers { if let tracker = trackers[reader] { post(.keys(changes), to: tracker) } }
    }

    private func post(_ invalidation: Invalidation, to tracker: Tracker) {
        tracker.add(invalidation)
        clients?.hasRedisWork = true
        guard !tracker.isDue else { return }
        tracker.isDue = true
        due.append(tracker)
    }

    // MARK: The end of a turn

    var isOverLimit: Bool { keysMax > 0 && keys.count > keysMax || keys.bytes > Self.bytesMax }
    var hasWork: Bool { !due.isEmpty || !retired.isEmpty || isOverLimit }

    /// Evicts keys as Redis does, by invalidating them though they have not changed.
    /// - Parameter count: how many keys are about to be added.
    private func makeRoom(for count: Int) {
        drainRetiredTables(rows: count)
        for _ in 0..<count {
            guard isOverLimit, let row = keys.removeRandomRow(using: &random) else { return }
            post([KeyChange(unchanged: row.key)], to: row.readers)
        }
    }

    private func drainRetiredTables(rows: Int) {
        guard !retired.isEmpty else { return }
        var names: [TrackedKeys.Reader: [KeyChange]] = [:]
        for _ in 0..<rows {
            guard let row = retired[0].keys.removeRandomRow(using: &random) else { break }
            guard retired[0].namesKeys else { continue }
            for reader in row.readers { names[reader, default: []].append(KeyChange(unchanged: row.key)) }
        }
        if retired[0].keys.count == 0 { retired.removeFirst() }
        for (reader, changes) in names { post(changes, to: CollectionOfOne(reader)) }
    }

    /// Called before the turn's replies are written, so that a write's reply and its invalidation leave together.
    func endTurn() {
        guard hasWork else { return }
        makeRoom(for: Self.rowsPerTurnMax)
        for tracker in exchange(&due, with: []) where trackers[tracker.number] != nil {
            tracker.deliver()
            tracker.isDue = tracker.hasWaiting
            if tracker.isDue { due.append(tracker) }
        }
    }
}

extension KeyChange {
    /// No client's write has this version, so NOLOOP does not hide it.
    fileprivate init(unchanged key: [UInt8]) {
        self.init(key: key, by: Write(slot: Space.scriptSlot, version: Version(rawValue: .max)))
    }
}
