import TorcBase
import TorcConsole
import TorcProtocol
import TorcRingAccess
import TorcSnapshot
import TorcUV

/// Takes part in Redis's replication as a replica does: a snapshot first, then the commands that came after it.
///
/// Invariants:
/// - Whatever arrives goes to a `Spool` whenever the loop runs, also while the ring is being written. So the source's output buffer
///   does not grow to the limit at which it drops a replica.
/// - It never acknowledges a write, so FAILOVER never chooses it and WAIT never counts it.
/// - A `SourceGuard` watches the source for as long as it is connected.
final class ReplicationStream {
    /// The history that its offsets belong to.
    private(set) var replicationID: String = "?"
    /// The offset behind the last command that was taken.
    private(set) var offset: Int64 = 0
    private(set) var window: FailoverWindow = FailoverWindow()
    /// How many snapshots the source has begun for it.
    private(set) var snapshotCount: Int = 0
    private let source: SourceServer
    private let follows: Bool
    private let warn: (String) -> Void
    private var line: ServerLine?
    private var sourceGuard: SourceGuard?
    private var spool: Spool
    /// The bytes at the start of the spool that are the snapshot.
    private var snapshotBytes: Int = 0
    private var commands: CommandBuffer = CommandBuffer()
    private var heardAt: ContinuousClock.Instant = .now
    /// False once the source has answered a PSYNC with a snapshot that was not wanted, since each further one would fork it again.
    private var mayResume: Bool = true
    /// Set while commands arrive.
    private var heartbeat: Timer?

    /// - Parameter follows: false if only a snapshot is wanted.
    init(from source: SourceServer, follows: Bool, warn: @escaping (String) -> Void) throws(CLIError) {
        (self.source, self.follows, self.warn, spool) = (source, follows, warn, try Spool())
    }

    deinit { heartbeat?.close() }

    /// The offset behind the last byte that has arrived.
    var received: Int64 { offset + Int64(commands.count + spool.count - snapshotBytes) }

    /// Starts over. If that fails, it keeps what had arrived.
    /// - Parameters:
    ///   - expected: the history that the snapshot must belong to, or nil for any.
    ///   - progress: hears how many bytes have arrived.
    func fetchSnapshot(of expected: String?, progress: (Int) -> Void) throws(CLIError) -> FileSnapshot {
        defer { if heartbeat == nil { disconnect() } }
        let (line, answer): (ServerLine, [String]) = try connect(RedisRequest("PSYNC ? -1"))
        guard answer.count == 3, let base = Int64(answer[2]), (0..<1 << 62).contains(base) else {
            throw .refused("\(source.name) sends no snapshot: try -scan")
        }
        guard expected ?? answer[1] == answer[1] else { throw historyChange }
        let snapshot: FileSnapshot = try receiveSnapshot(from: line, progress)
        (replicationID, offset, commands, window) = (answer[1], base, CommandBuffer(), FailoverWindow())
        window.note(received: base, at: .now)
        mayResume = true
        if follows { startHeartbeat() }
        return snapshot
    }

    /// Asks for what follows all that has arrived.
    func resume() throws(CLIError) {
        defer { if heartbeat == nil { disconnect() } }
        let (line, answer): (ServerLine, [String]) = try connect(RedisRequest("PSYNC", word(replicationID), word(received + 1)))
        guard answer.first == "+CONTINUE" else {
            mayResume = false
            throw .unreachable("\(source.name) cannot continue the stream")
        }
        if answer.count > 1 { replicationID = answer[1] }
        listen(to: line, into: spool)
        startHeartbeat()
    }

    func canResume(at status: SourceStatus) -> Bool { mayResume && status.canContinue(replicationID, after: received) }

    /// Goes back behind commands that changed nothing. All whole commands must have been taken.
    func rewind(to earlier: Int64) { (offset, commands) = (min(offset, earlier), CommandBuffer()) }

    /// Throws unless what was read from a server with that status belongs to this stream. A replica may be loading other data.
    func checkHistory(of status: SourceStatus) throws(CLIError) {
        guard !status.hasLostMaster else { throw .unreachable("\(source.name) has lost its master") }
        guard status.replicationID == replicationID else { throw historyChange }
    }

    private var historyChange: CLIError { .unreachable("\(source.name) has a new replication ID") }

    func disconnect(because reason: CLIError? = nil) {
        heartbeat.take()?.close()
        sourceGuard?.stop()
        line?.close(because: reason)
    }

    /// - Returns: the words of an answer that accepts the PSYNC.
    private func connect(_ request: RedisRequest) throws(CLIError) -> (ServerLine, [String]) {
        disconnect()
        sourceGuard = try SourceGuard(source, follows: follows, warn: warn)
        let line: ServerLine = try source.openLine()
        self.line = line
        sourceGuard?.watch(on: source.loop) { [unowned self] reason, last in
            if heartbeat == nil || received >= last { disconnect(because: reason) }
        }
        // An ACL may deny REPLCONF and allow PSYNC, but the heartbeat needs it.
        if let denial = try line.ask(RedisRequest("REPLCONF capa eof capa psync2")).errorText { throw refusal(denial) }
        // Valkey sends hash fields that expire only to a replica of version 9. Redis answers with an error.
        _ = try line.ask(RedisRequest("REPLCONF version 9.0.0"))
        if !follows { _ = try line.ask(RedisRequest("REPLCONF rdb-only 1")) }
        try line.send(request.bytes)
        let answer: String = try Self.nextLine(of: line)
        guard answer.hasPrefix("+") else { throw refusal(String(answer.dropFirst())) }
        if answer.hasPrefix("+FULLRESYNC") { snapshotCount += 1 }
        return (line, answer.split(separator: " ").map(String.init))
    }

    private func refusal(_ text: String) -> CLIError {
        text.hasPrefix("NOMASTERLINK") || RedisReply.error(text).isPassingError
            ? .unreachable("\(source.name) says: \(text)") : .denied("\(source.name) denies replication (\(text))")
    }

    /// The source sends empty lines while it makes the snapshot.
    private static func nextLine(of line: ServerLine) throws(CLIError) -> String {
        while true { if case let text = try line.readLine(), !text.isEmpty { return String(word: text) } }
    }

    /// A snapshot begins with its length, or with a mark that also ends it. In that case nothing follows before the first acknowledgement.
    private func receiveSnapshot(from line: ServerLine, _ progress: (Int) -> Void) throws(CLIError) -> FileSnapshot {
        let header: String = try Self.nextLine(of: line)
        let (length, mark): (Int?, [UInt8]) = (
            Int(header.dropFirst()), header.hasPrefix("$EOF:") ? Array(header.utf8.dropFirst(5)) : []
        )
        guard header.hasPrefix("$"), length ?? mark.count > 0 else {
            throw .unreachable("\(source.name) sends no snapshot: \(header)")
        }
        let fresh: Spool = try Spool()
        listen(to: line, into: fresh)
        func isWhole() throws(CLIError) -> Bool {
            if let length { return fresh.end >= length }
            return try fresh.last(mark.count) == mark
        }
        while try !isWhole() {
            try wait(atMost: .seconds(1))
            progress(fresh.end)
        }
        let count: Int = length ?? fresh.end
        let snapshot: FileSnapshot = try FileSnapshot(
            fresh.file, count: count - mark.count, named: "the snapshot of \(source.name)")
        (spool, snapshotBytes) = (fresh, count)
        return snapshot
    }

    private func listen(to line: ServerLine, into spool: Spool) {
        heardAt = .now
        line.divert { [unowned self] bytes in
            heardAt = .now
            spool.append(bytes)
            if heartbeat != nil { window.note(received: received, at: heardAt) }
            if let failure = spool.failure { disconnect(because: failure) }
        }
    }

    /// The source drops a silent replica. So this acknowledges an offset that the source will never be at: one in the past, or within
    /// the first command.
    private func startHeartbeat() {
        let request: RedisRequest = RedisRequest("REPLCONF ACK", word(received == 0 ? 1 : 0))
        line?.post(request.bytes)
        heartbeat = Timer(source.loop) { [unowned self] in line?.post(request.bytes) }
        heartbeat?.start(after: .milliseconds(100), every: .milliseconds(500))
    }

    /// Returns when more has arrived, or after that time.
    /// - Throws: if the connection has ended or is silent.
    func wait(atMost time: Duration) throws(CLIError) {
        guard let line else { throw .unreachable("the connection to \(source.name) has ended") }
        guard try line.wait(atMost: time) || .now - heardAt < SourceServer.patience else { throw .silence(of: line.address) }
    }

    /// The commands that have arrived, each with the offset behind it. The snapshot must not be read after this.
    func takeCommands(atMost count: Int) throws(CLIError) -> [(words: [[UInt8]], end: Int64)] {
        spool.skip(exchange(&snapshotBytes, with: 0))
        var (taken, bytes): ([(words: [[UInt8]], end: Int64)], Int) = ([], 0)
        while taken.count < count, bytes < KeyLoader.batchBytesMax {
            if let (words, size) = try commands.next() {
                (offset, bytes) = (offset + Int64(size), bytes + size)
                if !words.isEmpty { taken.append((words, offset)) }
            } else {
                // Each round at least doubles the buffer, so a large command is parsed only a few times.
                guard spool.count > 0 else { break }
                commands.append(try spool.take(atMost: max(1 << 20, commands.count)))
            }
        }
        return taken
    }
}
