import TorcBase
import TorcConsole
import TorcProtocol
import TorcRDB
import TorcRedis
import TorcSnapshot

/// Applies a replication stream to the ring. It replays what it can, and copies a key again whenever a replay may have gone wrong. So
/// no command is ever sent twice, and a failure of a node costs only copies (docs/design/import.md).
final class Follower {
    /// How many commands have changed data, and how many of them may have been the source's own removal of what had expired.
    private(set) var writeCount: Int = 0
    private(set) var removalCount: Int = 0
    /// The offset up to which the ring has the source's writes.
    private(set) var applied: Int64
    /// The offset behind the last command that changed data.
    private(set) var lastWrite: Int64
    /// Set once it has stopped at a SWAPDB.
    private(set) var swapOffset: Int64?
    private let source: SourceServer
    private let stream: ReplicationStream
    private let loader: KeyLoader
    private var states: KeyStates = KeyStates()
    /// The source's database that the stream has selected.
    private var database: Int
    private var replays: [Int: [Replay]] = [:]
    /// What has been taken from the stream and not applied. It stays here while the source is away.
    private var backlog: ArraySlice<(words: [[UInt8]], end: Int64)> = []
    private var areLibrariesStale: Bool = false

    /// - Parameter database: the one that the stream had selected at the snapshot.
    init(_ source: SourceServer, _ stream: ReplicationStream, _ loader: KeyLoader, in database: Int) {
        (self.source, self.stream, self.loader, self.database) = (source, stream, loader, database)
        (applied, lastWrite) = (stream.offset, stream.offset)
    }

    var staleKeys: Set<KeyName> { states.stale }

    func onReconnected() {
        states.distrustCopies()
        areLibrariesStale = true
    }

    /// Applies one batch of what has arrived.
    /// - Returns: false if there was nothing.
    func step() throws(CLIError) -> Bool {
        let hasCommands: Bool = try replayBatch()
        try copyStaleKeys()
        if areLibrariesStale {
            let libraries: [[UInt8]] = try source.libraries()
            try stream.checkHistory(of: source.status())
            try loader.setLibraries(libraries)
            areLibrariesStale = false
        }
        states.advance(to: stream.offset)
        applied = stream.offset
        return hasCommands
    }

    /// Replays what has arrived, and copies nothing from the source.
    /// - Returns: false if some is left.
    @discardableResult
    func drain(until end: ContinuousClock.Instant? = nil) throws(CLIError) -> Bool {
        do throws(CLIError) {
            while try replayBatch() { if let end, end < .now { return false } }
            return true
        } catch {
            guard error.isPassing else { throw error }
            try sendReplays()
            return false
        }
    }

    private func replayBatch() throws(CLIError) -> Bool {
        if backlog.isEmpty { backlog = try stream.takeCommands(atMost: KeyLoader.batchCountMax)[...] }
        let hasCommands: Bool = !backlog.isEmpty
        while let (words, end) = backlog.first {
            let changes: [Change] = try Change.all(of: words, in: database)
            for change in changes { try take(change, endingAt: end) }
            if changes.contains(where: { if case .select = $0 { false } else { true } }) {
                (writeCount, lastWrite) = (writeCount + 1, end)
            }
            if words[0][...].means("del") || words[0][...].means("unlink") || words[0][...].means("hdel") { removalCount += 1 }
            backlog.removeFirst()
        }
        try sendReplays()
        return hasCommands
    }

    private func take(_ change: Change, endingAt offset: Int64) throws(CLIError) {
        switch change {
        case .select(let number): database = number
        case .libraries: areLibrariesStale = true
        case .copy(let key): if loader.databases.includes(key.database) { states.miss(key, at: offset) }
        case .replay(var replay):
            guard loader.databases.includes(database) else { return }
            let keys: [KeyName] = replay.keys.map { KeyName(database, $0) }
            guard states.admits(keys, at: offset) else { return }
            guard loader.canReplay(on: keys) else { return keys.forEach { states.miss($0, at: offset) } }
            // From Redis 7 on, an XCLAIM that claims nothing does the same on both sides.
            if replay.check == .notEmpty, source.hasExpireTime { replay.check = .none }
            replays[database, default: []] += loader.volatileKeys[database, default: VolatileKeys()].guarded(replay)
        case .unknown(let words):
            guard loader.databases.includes(database) else { return }
            let reply: RedisReply? = try source.exchange(
                [RedisRequest(words: [word("COMMAND"), word("GETKEYS")] + words)], in: 0
            ).first
            let keys: [[UInt8]] = reply?.items.compactMap(\.bytes) ?? []
            if keys.isEmpty { try loader.skip(command: String(word: words[0])) }
            for key in keys { states.miss(KeyName(database, key), at: offset) }
        case .flush(let number): try flush { $0 == number }
        case .flushAll: try flush { _ in true }
        case .swap(let numbers):
            guard numbers.contains(where: loader.databases.includes) else { return }
            swapOffset = offset
            throw .unreachable("the source has swapped two databases")
        }
    }

    private func flush(where isFlushed: (Int) -> Bool) throws(CLIError) {
        try sendReplays()
        try loader.flush(where: isFlushed)
        states.distrustCopies()
    }

    private func sendReplays() throws(CLIError) {
        for (database, commands) in exchange(&replays, with: [:]) {
            let batch: [Replay] = commands + (loader.volatileKeys[database]?.takeProbes() ?? [])
            let replies: [RedisReply] = try loader.replay(batch.map { RedisRequest(words: $0.words) }, of: database)
            for (replay, reply) in zip(batch, replies) {
                states.noteReplay(of: replay.keys.map { KeyName(database, $0) }, hasSucceeded: replay.hasSucceeded(reply))
            }
        }
    }

    private func copyStaleKeys() throws(CLIError) {
        for (database, keys) in Dictionary(grouping: states.stale, by: \.database) { try copy(keys.map(\.bytes), in: database) }
    }

    private func copy(_ names: [[UInt8]], in database: Int) throws(CLIError) {
        for group in try source.groups(of: names, in: database) {
            let (keys, before, after): ([RDBKey?], SourceStatus, SourceStatus) = try source.readWithStatus(group, in: database)
            for status in [before, after] { try stream.checkHistory(of: status) }
            for (name, key) in zip(group, keys) {
                try loader.replace(KeyName(database, name), with: key)
                if key == nil, before.master != nil { loader.volatileKeys[database]?.noteHidden(name) }
                states.noteCopy(of: KeyName(database, name), between: before.offset...max(before.offset, after.offset))
            }
        }
        try loader.send()
    }
}
