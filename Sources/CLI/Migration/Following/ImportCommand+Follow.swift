import Glibc
import TorcProtocol
import TorcUV

/// IMPORT -follow: runs the `Follower` until a signal, reports its lag, and reconnects.
extension ImportCommand {
    /// How long the source may be away.
    private static let absenceMax: Duration = .seconds(300)

    func replicate(_ source: SourceServer) throws(BackupError) -> ExitCode {
        let stream: ReplicationStream = try ReplicationStream(from: source)
        switch try start(stream) {
        case .snapshot(let snapshot):
            if !options.follows { stream.disconnect() }
            var count: Int = 0
            upkeep = { [loop] in
                count += 1
                if count % 1_024 == 0 { loop.run(atMost: .zero) }
            }
            let code: ExitCode = try load(snapshot)
            return options.follows ? try follow(source, stream, after: snapshot) : code
        case .continued: throw .refused("\(source.name) sends no snapshot: try -scan")
        case .denied(let reason):
            guard !options.follows else {
                throw .refused(
                    "\(source.name) denies replication (\(reason)): allow PSYNC and REPLCONF, or stop the writes and import without -follow"
                )
            }
            printer.error("\(source.name) denies replication (\(reason)), so it is scanned. Writes during the scan may be missed")
            return try load(ScannedSnapshot(source: source))
        }
    }

    func start(_ stream: ReplicationStream) throws(BackupError) -> ReplicationStream.Start {
        progress.show("waiting for the source")
        defer { progress.end() }
        return try stream.start { progress.show("receiving the snapshot: \(Amount.bytes(UInt64($0)))") }
    }

    func follow(_ source: SourceServer, _ stream: ReplicationStream, after snapshot: FileSnapshot) throws(BackupError) -> ExitCode
    {
        var (follower, lag): (Follower, LagReport) = (Follower(source, stream, loader, after: snapshot), LagReport())
        var isEnding: Bool = false
        var signals: [Signal] = []
        // Closing them restores the default, so a second signal ends the program at once.
        signals = [SIGINT, SIGTERM].compactMap { number in
            try? Signal(loop, number) {
                isEnding = true
                for signal in signals { signal.close() }
            }
        }
        defer { for signal in signals { signal.close() } }
        while true {
            do throws(BackupError) {
                if isEnding { return try finish(follower, source, stream) }
                try advance(follower, stream)
                if lag.isDue { report(&lag, behind: try source.offset(), of: follower, stream) }
            } catch {
                guard error.isPassing else { throw error }
                lag = LagReport()
                try loader.send()
                if let snapshot = try reconnect(source, stream, after: error) {
                    follower = Follower(source, stream, loader, after: snapshot)
                } else {
                    follower.onReconnected()
                }
            }
        }
    }

    private func advance(_ follower: Follower, _ stream: ReplicationStream) throws(BackupError) {
        if try !follower.step() { try stream.wait(atMost: .milliseconds(50)) } else { loop.run(atMost: .zero) }
    }

    private func report(_ lag: inout LagReport, behind offset: Int64, of follower: Follower, _ stream: ReplicationStream) {
        let news: LagReport.News = lag.note(source: offset, applied: stream.acknowledged, writes: follower.writeCount, at: .now)
        let fields: (inout JSONObject) -> Void = { [lag] object in
            object.add("lag_bytes", Int(lag.bytes))
            object.add("writes_per_second", lag.writesPerSecond)
        }
        switch news {
        case .caughtUp:
            let advice: String =
                "To switch: stop the application, end this command with Ctrl-C, then start the application on Torc"
            say("caught-up", "caught up; the application can switch. \(advice)", fields: fields)
        case .fellBehind: say("behind", "fell behind, do not switch now: \(lag.text)", fields: fields)
        case .routine where !progress.isShown: say(lag.isCaughtUp ? "caught-up" : "behind", lag.text, fields: fields)
        case .routine, .nothing: progress.show(lag.text)
        }
    }

    /// Applies all that the source has now, and then checks that it gets no more writes.
    private func finish(_ follower: Follower, _ source: SourceServer, _ stream: ReplicationStream) throws(BackupError) -> ExitCode
    {
        var writeCounts: [Int] = []
        for pause: Duration in [.zero, .milliseconds(100)] {
            loop.run(atMost: pause)
            let end: Int64 = try source.offset()
            repeat { try advance(follower, stream) } while stream.acknowledged < end
            writeCounts.append(follower.writeCount - follower.removalCount)
        }
        guard writeCounts[0] == writeCounts[1] else {
            say(
                "interrupted",
                "the source is still being written to, and the ring lacks its next writes. Stop them, and import again with -flush"
            )
            return .keyNotFound
        }
        say("done", "the ring has all writes of the source; start the application on Torc")
        return .ok
    }

    /// - Returns: the new snapshot that has been loaded, or nil if the stream goes on where it broke off.
    private func reconnect(_ source: SourceServer, _ stream: ReplicationStream, after failure: BackupError) throws(BackupError)
        -> FileSnapshot?
    {
        say("reconnecting", "\(failure.message); reconnecting, do not switch now")
        let since: ContinuousClock.Instant = .now
        while true {
            do throws(BackupError) {
                try source.reconnect()
                switch try start(stream) {
                case .continued: return nil
                case .denied(let reason): throw .refused("\(source.name) denies replication: \(reason)")
                case .snapshot(let snapshot):
                    say("reloading", "\(source.name) cannot continue the stream, so everything is imported again")
                    try loader.flush { _ in true }
                    try load(snapshot)
                    return snapshot
                }
            } catch {
                guard error.isPassing, .now - since < Self.absenceMax else { throw error }
                loop.run(atMost: .milliseconds(250))
            }
        }
    }
}
