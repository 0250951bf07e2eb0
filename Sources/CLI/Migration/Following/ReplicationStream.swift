import TorcBase
import TorcUV

/// Takes part in Redis's replication as a replica does: a snapshot first, then the commands that came after it.
///
/// Invariant: whatever arrives goes to a `Spool` whenever the loop runs, also while the ring is being written. So the source's output
/// buffer never grows to the limit at which it drops a replica.
final class ReplicationStream {
    enum Start {
        case snapshot(FileSnapshot)
        /// The stream goes on where it broke off.
        case continued
        /// With the source's error.
        case denied(String)
    }

    /// The offset up to which the ring has the source's writes. The source is told, so WAIT there counts the ring only when it has a write.
    var acknowledged: Int64 = 0
    /// The offset behind the last command that was taken.
    private(set) var offset: Int64 = 0
    private let source: SourceServer
    private var line: ServerLine?
    private var historyID: String = "?"
    private var spool: Spool
    /// The bytes at the start of the spool that are the snapshot.
    private var snapshotBytes: Int = 0
    private var commands: CommandBuffer = CommandBuffer()
    private var heardAt: ContinuousClock.Instant = .now
    private var timer: Timer?

    init(from source: SourceServer) throws(BackupError) { (self.source, spool) = (source, try Spool()) }

    deinit { timer?.close() }

    /// Asks for what follows all that has arrived, or at first for everything.
    /// - Parameter progress: hears how many bytes of a snapshot have arrived.
    func start(progress: (Int) -> Void) throws(BackupError) -> Start {
        disconnect()
        let line: ServerLine = try source.openLine()
        // An ACL may deny REPLCONF and allow PSYNC, but acknowledgements are needed too.
        if let denial = try line.ask(RedisRequest("REPLCONF capa eof capa psync2")).errorText { return .denied(denial) }
        // Valkey sends hash fields that expire only to a replica of version 9. Redis answers with an error.
        _ = try line.ask(RedisRequest("REPLCONF version 9.0.0"))
        let next: Int64 = historyID == "?" ? -1 : offset + Int64(commands.count + spool.count - snapshotBytes) + 1
        try line.send(RedisRequest("PSYNC", word(historyID), word(next)).bytes)
        let answer: String = try Self.nextLine(of: line)
        let words: [Substring] = answer.split(separator: " ")
        if answer.hasPrefix("-NOMASTERLINK") || answer.hasPrefix("-LOADING") {
            throw .unreachable("\(source.name) says: \(answer.dropFirst())")
        }
        if words.first == "+CONTINUE" {
            if words.count > 1 { historyID = String(words[1]) }
            listen(to: line)
            startAcknowledging()
            return .continued
        }
        guard words.count == 3, words[0] == "+FULLRESYNC", let base = Int64(words[2]) else {
            return .denied(String(answer.dropFirst()))
        }
        (historyID, spool, commands, acknowledged) = ("?", try Spool(), CommandBuffer(), 0)
        let snapshot: FileSnapshot = try receiveSnapshot(from: line, progress)
        (historyID, offset) = (String(words[1]), base)
        startAcknowledging()
        return .snapshot(snapshot)
    }

    /// Has the next `start` ask for a snapshot.
    func forgetHistory() { historyID = "?" }

    func disconnect() {
        timer.take()?.close()
        line = nil
    }

    /// The source sends empty lines while it makes the snapshot.
    private static func nextLine(of line: ServerLine) throws(BackupError) -> String {
        while true { if case let text = try line.readLine(), !text.isEmpty { return Command.text(text) } }
    }

    /// A snapshot begins with its length, or with a mark that also ends it. In that case nothing follows before the first acknowledgement.
    private func receiveSnapshot(from line: ServerLine, _ progress: (Int) -> Void) throws(BackupError) -> FileSnapshot {
        let header: String = try Self.nextLine(of: line)
        let (length, mark): (Int?, [UInt8]) = (
            Int(header.dropFirst()), header.hasPrefix("$EOF:") ? Array(header.utf8.dropFirst(5)) : []
        )
        guard header.hasPrefix("$"), length ?? mark.count > 0 else {
            throw .unreachable("\(source.name) sends no snapshot: \(header)")
        }
        listen(to: line)
        func isWhole() throws(BackupError) -> Bool {
            if let length { return spool.end >= length }
            return try spool.last(mark.count) == mark
        }
        while try !isWhole() {
            try wait(atMost: .seconds(1))
            progress(spool.end)
        }
        snapshotBytes = length ?? spool.end
        return try FileSnapshot(spool.file, count: snapshotBytes - mark.count, named: "the snapshot of \(source.name)")
    }

    private func listen(to line: ServerLine) {
        (self.line, heardAt) = (line, .now)
        line.divert { [unowned self] bytes in
            heardAt = .now
            spool.append(bytes)
        }
    }

    private func startAcknowledging() {
        timer = Timer(source.loop) { [unowned self] in acknowledge() }
        timer?.start(after: .zero, every: .seconds(1))
    }

    func acknowledge() { line?.post(RedisRequest("REPLCONF ACK", word(acknowledged)).bytes) }

    /// Returns when more has arrived, or after that time.
    /// - Throws: if the connection has ended or is silent.
    func wait(atMost time: Duration) throws(BackupError) {
        try spool.check()
        guard let line else { throw .unreachable("the connection to \(source.name) has ended") }
        guard try line.wait(atMost: time) || .now - heardAt < SourceServer.patience else { throw .silence(of: line.address) }
    }

    /// The commands that have arrived, each with the offset behind it. The snapshot must not be read after this.
    func takeCommands(atMost count: Int) throws(BackupError) -> [(words: [[UInt8]], end: Int64)] {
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
