import TorcBase
import TorcRDB
import TorcRedis

/// Applies a replication stream to the ring. It replays what it can, and copies a key again whenever a replay may have gone wrong. So
/// no command is ever sent twice, and a failure of a node costs only copies (docs/design/import.md).
final class Follower {
    private struct Replay {
        let request: RedisRequest
        let keys: [KeyName]
        let check: Change.Check
    }

    /// How many commands have changed data, and how many of them may have been the source's own removal of what had expired.
    private(set) var writeCount: Int = 0
    private(set) var removalCount: Int = 0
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

    init(_ source: SourceServer, _ stream: ReplicationStream, _ loader: KeyLoader, after snapshot: FileSnapshot) {
        (self.source, self.stream, self.loader, database) = (source, stream, loader, snapshot.streamDatabase)
    }

    func onReconnected() {
        states.distrustCopies()
        areLibrariesStale = true
    }

    /// Applies one batch of what has arrived.
    /// - Returns: false if there was nothing.
    func step() throws(BackupError) -> Bool {
        if backlog.isEmpty { backlog = try stream.takeCommands(atMost: KeyLoader.batchCountMax)[...] }
        let hasCommands: Bool = !backlog.isEmpty
        while let (words, end) = backlog.first {
            let changes: [Change] = try Change.all(of: words, in: database)
            for change in changes { try take(change, endingAt: end) }
            if changes.contains(where: { if case .select = $0 { false } else { true } }) { writeCount += 1 }
            if words[0][...].means("del") || words[0][...].means("unlink") || words[0][...].means("hdel") { removalCount += 1 }
            backlog.removeFirst()
        }
        try sendReplays()
        try copyStaleKeys()
        if areLibrariesStale { try loader.setLibraries(source.libraries()) }
        areLibrariesStale = false
        states.advance(to: stream.offset)
        if exchange(&stream.acknowledged, with: stream.offset) != stream.offset { stream.acknowledge() }
        return hasCommands
    }

    private func take(_ change: Change, endingAt offset: Int64) throws(BackupError) {
        switch change {
        case .select(let number): database = number
        case .libraries: areLibrariesStale = true
        case .copy(let key): if loader.databases.includes(key.database) { states.miss(key, at: offset) }
        case .replay(let words, let names, let check):
            guard loader.databases.includes(database) else { return }
            let keys: [KeyName] = names.map { KeyName(database, $0) }
            guard states.admits(keys, at: offset) else { return }
            // A replay would create a part of a key that was left out.
            if loader.hasSkipped(anyOf: keys) { return keys.forEach { states.miss($0, at: offset) } }
            replays[database, default: []].append(Replay(request: RedisRequest(words: words), keys: keys, check: check))
        case .unknown(let words):
            guard loader.databases.includes(database) else { return }
            let reply: RedisReply? = try source.exchange(
                [RedisRequest(words: [word("COMMAND"), word("GETKEYS")] + words)], in: 0
            ).first
            let keys: [[UInt8]] = reply?.items.compactMap(\.bytes) ?? []
            if keys.isEmpty { try loader.skip(command: Command.text(words[0])) }
            for key in keys { states.miss(KeyName(database, key), at: offset) }
        case .flush(let number): try flush { $0 == number }
        case .flushAll: try flush { _ in true }
        case .reload:
            stream.forgetHistory()
            throw .unreachable("the source has swapped two databases")
        }
    }

    private func flush(where isFlushed: (Int) -> Bool) throws(BackupError) {
        try sendReplays()
        try loader.flush(where: isFlushed)
        states.distrustCopies()
    }

    private func sendReplays() throws(BackupError) {
        for (database, batch) in exchange(&replays, with: [:]) {
            let replies: [RedisReply] = try loader.replay(batch.map(\.request), of: database)
            for (replay, reply) in zip(batch, replies) {
                states.noteReplay(of: replay.keys, hasSucceeded: replay.check.isMet(by: reply))
            }
        }
    }

    private func copyStaleKeys() throws(BackupError) {
        for (database, keys) in Dictionary(grouping: states.stale, by: \.database) { try copy(keys.map(\.bytes), in: database) }
    }

    private func copy(_ names: [[UInt8]], in database: Int) throws(BackupError) {
        for group in try source.groups(of: names, in: database) {
            let (keys, offset): ([RDBKey?], Int64) = try source.read(group, in: database, withOffset: true)
            for (name, key) in zip(group, keys) {
                try loader.replace(KeyName(database, name), with: key)
                states.noteCopy(of: KeyName(database, name), at: offset)
            }
        }
        try loader.send()
    }
}
