import TorcBase
import TorcConsole
import TorcProtocol
import TorcRDB
import TorcRedis
import TorcRingAccess
import TorcSnapshot

/// Writes the source's keys and libraries to the ring, in batches. Databases are named by their numbers at the source.
///
/// Invariant: nothing is written to a database of the ring before it has been found empty, unless the user has said what to do with
/// its keys. Whatever is left out is reported.
final class KeyLoader {
    static let batchCountMax: Int = 4_000
    static let batchBytesMax: Int = 4 << 20

    private(set) var databases: DatabaseMap
    /// For each database, with `-follow`.
    var volatileKeys: [Int: VolatileKeys] = [:]
    private let ring: RingServer
    private let options: ImportOptions
    private let report: (String) -> Void
    private let commands: KeyCommands = KeyCommands()
    private var pace: Pace
    /// Requests for one database that are safe to repeat, each for another key.
    private var batch: [(key: KeyName, request: RedisRequest)] = []
    private var batchBytes: Int = 0
    private var skippedKeys: Set<KeyName> = []
    private var skippedCommands: Set<String> = []
    private var libraryNames: Set<[UInt8]> = []
    private var isStartingOver: Bool = false
    /// With `-follow -merge`: the fingerprints of the keys that came from the source. The ring's other keys must stay.
    private var importedKeys: Set<SIMD2<Int>>?

    init(_ ring: RingServer, _ databases: DatabaseMap, _ options: ImportOptions, report: @escaping (String) -> Void) {
        (self.ring, self.databases, self.options, self.report) = (ring, databases, options, report)
        pace = Pace(bytesPerSecond: options.bytesPerSecond)
        if options.follows, options.merges { importedKeys = [] }
    }

    /// Throws if `claim` would. It changes nothing.
    func checkTargets(of sources: [Int]) throws(CLIError) {
        var planned: DatabaseMap = databases
        let uses: [(target: Int, isNew: Bool)] = try sources.map { source throws(CLIError) in try planned.use(source) }
        for (target, isNew) in uses where isNew && !options.merges && !options.flushes {
            guard case let count = try ring.keyCount(in: target), count > 0 else { continue }
            throw .refused(
                "database \(target) of the ring is not empty (\(Amount.count(count, "key"))): -flush deletes its keys, -merge keeps them, -map names another"
            )
        }
    }

    /// Prepares the ring's databases for these. It checks all before it flushes any.
    func claim(_ sources: [Int]) throws(CLIError) {
        try checkTargets(of: sources)
        if exchange(&isStartingOver, with: false) { try flush { _ in true } }
        for source in sources {
            let (target, isNew): (Int, Bool) = try databases.use(source)
            if isNew, options.flushes { _ = try ring.ask(RedisRequest("FLUSHDB"), in: target) }
        }
    }

    /// Has the next `claim` remove all that was imported. So the old keys stay until the new snapshot has passed its checks.
    func startOver() { isStartingOver = true }

    private func target(of database: Int) throws(CLIError) -> Int {
        try claim([database])
        return try databases.use(database).target
    }

    func flush(where isFlushed: (Int) -> Bool) throws(CLIError) {
        try send()
        volatileKeys = volatileKeys.filter { !isFlushed($0.key) }
        for (target, source) in databases.used where isFlushed(source) {
            if importedKeys == nil {
                _ = try ring.ask(RedisRequest("FLUSHDB"), in: target)
            } else {
                try removeImported(of: source, from: target)
            }
        }
    }

    private func removeImported(of source: Int, from target: Int) throws(CLIError) {
        try ring.scan(target) { page throws(CLIError) in
            let keys: [[UInt8]] = page.filter { importedKeys?.remove(KeyName(source, $0).fingerprint) != nil }
            for reply in try ring.exchange(keys.map { RedisRequest("UNLINK", $0) }, in: target) { _ = try ring.checked(reply) }
        }
    }

    // MARK: Keys

    /// - Parameter key: nil removes it.
    func replace(_ name: KeyName, with key: RDBKey?) throws(CLIError) {
        if options.follows { volatileKeys[name.database, default: VolatileKeys()].noteCopy(of: name.bytes, key) }
        let isOwn: Bool = importedKeys?.remove(name.fingerprint) != nil || importedKeys == nil
        let wasSkipped: Bool = !skippedKeys.isEmpty && skippedKeys.remove(name) != nil
        if let obstacle = key?.obstacle {
            guard options.skipsUnsupported else {
                throw .refused("\(name) cannot be imported: \(obstacle); -skip-unsupported leaves it out")
            }
            skippedKeys.insert(name)
            if !wasSkipped { report("left out \(name): \(obstacle)") }
        } else if let key, case .value(let value) = key.content {
            importedKeys?.insert(name.fingerprint)
            // To the ring 0 means no expiry.
            let expiry: UInt64? = key.expiry.map { max($0, 1) }
            guard !commands.isInPieces(value) else { return try writeInPieces(name, value, expiry: expiry) }
            return try commands.forEach(name.bytes, value, expiry: expiry) { request throws(CLIError) in
                try add(request, for: name)
            }
        }
        // The ring may have what the key held before.
        if options.follows, isOwn, name.bytes.withUnsafeBytes(RedisFault.init(ofKey:)) == nil {
            try add(RedisRequest("DEL", name.bytes), for: name)
        }
    }

    /// False if a replay would create a part of a key that was left out, or change a key that the ring had before.
    func canReplay(on keys: [KeyName]) -> Bool {
        guard !skippedKeys.isEmpty || importedKeys != nil else { return true }
        return keys.allSatisfy { !skippedKeys.contains($0) && importedKeys?.contains($0.fingerprint) ?? true }
    }

    func skip(command name: String) throws(CLIError) {
        let name: String = VisibleText.line(name)
        guard options.skipsUnsupported else {
            throw .refused("the source ran \(name), which Torc does not have; -skip-unsupported leaves it out")
        }
        if skippedCommands.insert(name).inserted { report("left out the command \(name), which Torc does not have") }
    }

    private func add(_ request: RedisRequest, for key: KeyName) throws(CLIError) {
        if batch.last?.key.database != key.database { try send() }
        batch.append((key, request))
        batchBytes += request.bytes.count
        if batch.count >= Self.batchCountMax || batchBytes >= bytesAtOnce { try send() }
    }

    /// Waits in the loop, which goes on reading the replication stream.
    private func throttle(_ bytes: Int) {
        if case let delay = pace.delay(for: bytes), delay >= .milliseconds(1) { ring.loop.run(atMost: delay) }
    }

    /// With a low rate the batches are small, so the load is even.
    private var bytesAtOnce: Int {
        options.bytesPerSecond > 0 ? min(Self.batchBytesMax, options.bytesPerSecond / 10) : Self.batchBytesMax
    }

    /// Returns when the ring has all that was given to `replace`.
    func send() throws(CLIError) {
        let items: [(key: KeyName, request: RedisRequest)] = exchange(&batch, with: [])
        guard let database = items.first?.key.database else { return }
        throttle(exchange(&batchBytes, with: 0))
        for (item, reply) in zip(items, try ring.exchange(items.map(\.request), in: target(of: database))) {
            try check(reply, for: item.key)
        }
    }

    private func check(_ reply: RedisReply, for key: KeyName) throws(CLIError) {
        if let text = reply.errorText { throw .refused("the ring refuses \(key): \(text)") }
    }

    /// A piece cannot be repeated, so after a failure the key begins again.
    private func writeInPieces(_ name: KeyName, _ value: RDBValue, expiry: UInt64?) throws(CLIError) {
        try send()
        let target: Int = try target(of: name.database)
        var (pieces, bytes, hasFailed): ([RedisRequest], Int, Bool) = ([], 0, false)
        func sendPieces() throws(CLIError) {
            throttle(exchange(&bytes, with: 0))
            let replies: [RedisReply] = try ring.attempt(exchange(&pieces, with: []), in: target)
            hasFailed = hasFailed || replies.contains(where: \.isPassingError)
            for reply in replies where !hasFailed { try check(reply, for: name) }
        }
        repeat {
            hasFailed = false
            try commands.forEach(name.bytes, value, expiry: expiry) { request throws(CLIError) in
                guard !hasFailed else { return }
                pieces.append(request)
                bytes += request.bytes.count
                if pieces.count >= Self.batchCountMax || bytes >= bytesAtOnce { try sendPieces() }
            }
            try sendPieces()
        } while hasFailed
    }

    /// Sends each command of the source at most once.
    func replay(_ requests: [RedisRequest], of database: Int) throws(CLIError) -> [RedisReply] {
        try ring.attempt(requests, in: target(of: database))
    }

    // MARK: Libraries

    /// Loads these in place of those of the previous call.
    func setLibraries(_ texts: [[UInt8]]) throws(CLIError) {
        for name in exchange(&libraryNames, with: []) { _ = try ring.exchange([RedisRequest("FUNCTION DELETE", name)], in: 0) }
        for text in texts { libraryNames.insert(try ring.ask(RedisRequest("FUNCTION LOAD REPLACE", text)).bytes ?? []) }
    }
}
