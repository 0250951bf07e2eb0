import Glibc
import TorcConsole
import TorcProtocol
import TorcSnapshot
import TorcUV

/// IMPORT -follow: runs the `Follower` until a signal, reports its lag, and reconnects.
///
/// Invariant: it reports success only if the ring has the master's stream up to an offset that was read after the signal, and the
/// `MasterCheck` has no doubt.
final class FollowSession {
    /// How long the source may be away, and how long it may be away or in doubt after the signal.
    private static let absenceMax: Duration = .seconds(300)
    private static let endingMax: Duration = .seconds(30)
    /// How long the source must get no write for the application to count as stopped.
    private static let quietTime: Duration = .seconds(1)

    private let command: ImportCommand
    private let source: SourceServer
    private let stream: ReplicationStream
    private let masterCheck: MasterCheck
    private let recovery: Recovery
    private var follower: Follower
    private var lag: LagReport = LagReport()
    /// The doubt that the user was last told of.
    private var doubt: String?
    private var signals: [Signal] = []
    private var isEnding: Bool = false
    private var deadline: ContinuousClock.Instant?

    init(_ command: ImportCommand, _ source: SourceServer, _ stream: ReplicationStream, _ masterCheck: MasterCheck) {
        (self.command, self.source, self.stream) = (command, source, stream)
        self.masterCheck = masterCheck
        recovery = Recovery(source, stream, masterCheck)
        follower = Follower(source, stream, command.loader, in: 0)
    }

    func run(from snapshot: FileSnapshot) throws(CLIError) -> ExitCode {
        // A replica may have attached during the transfer.
        _ = try? masterCheck.run(isFinal: false)
        try load(snapshot, onLoaded: catchSignals)
        defer { for signal in signals { signal.close() } }
        while true {
            do throws(CLIError) {
                if isEnding, let code = try finish() { return code }
                try advance()
                if !isEnding, lag.isDue { report(try masterCheck.run(isFinal: false)) }
            } catch {
                guard error.isPassing else { throw error }
                if let snapshot = try reconnect(after: error) { try load(snapshot) }
                (lag, doubt, deadline) = (LagReport(), nil, nil)
            }
        }
    }

    /// Closing them restores the default, so a second signal ends the program at once.
    private func catchSignals() {
        signals = [SIGINT, SIGTERM].compactMap { number in
            try? Signal(source.loop, number) { [unowned self] in
                (isEnding, doubt) = (true, nil)
                for signal in signals { signal.close() }
            }
        }
    }

    private func load(_ snapshot: FileSnapshot, onLoaded: () -> Void = {}) throws(CLIError) {
        command.upkeep = recovery.keepReceiving
        snapshot.onWindow = { [recovery] in try? recovery.keepReceiving() }
        defer { command.upkeep = {} }
        try command.load(snapshot, onLoaded: onLoaded)
        follower = Follower(source, stream, command.loader, in: snapshot.streamDatabase)
    }

    private func advance() throws(CLIError) {
        try stream.wait(atMost: follower.step() ? .zero : .milliseconds(50))
    }

    private func report(_ finding: MasterCheck.Finding) {
        let news: LagReport.News = lag.note(
            source: finding.offset, applied: follower.applied, writes: follower.writeCount, isInDoubt: finding.doubt != nil,
            at: .now)
        let fields: (inout JSONObject) -> Void = { [lag] object in
            object.add("lag_bytes", Int(lag.bytes))
            object.add("writes_per_second", lag.writesPerSecond)
            if let doubt = finding.doubt { object.add("reason", doubt) }
        }
        defer { doubt = finding.doubt }
        if let reason = finding.doubt {
            if reason != doubt { command.say("behind", "\(reason); waiting, do not switch now", fields: fields) }
            return
        }
        switch news {
        case .caughtUp:
            let advice: String =
                "To switch: stop the application, end this command with Ctrl-C, then start the application on Torc"
            command.say("caught-up", "caught up; the application can switch. \(advice)", fields: fields)
        case .fellBehind: command.say("behind", "fell behind, do not switch now: \(lag.text)", fields: fields)
        case .routine where !command.progress.isShown:
            command.say(lag.isCaughtUp ? "caught-up" : "behind", lag.text, fields: fields)
        case .routine, .nothing: command.progress.show(lag.text)
        }
    }

    // MARK: Ending

    /// Applies all that the master has now, and then checks that it gets no more writes.
    /// - Returns: nil while there is a doubt.
    private func finish() throws(CLIError) -> ExitCode? {
        var counts: [(writes: Int, removals: Int, ownRemovals: Int64)] = []
        for pause: Duration in [.zero, Self.quietTime] {
            source.loop.run(atMost: pause)
            let finding: MasterCheck.Finding = try masterCheck.run(isFinal: true)
            if let doubt = try finding.doubt == nil ? catchUp(with: finding.offset) : finding.doubt {
                if isPastDeadline() { throw giveUp(.unreachable(doubt)) }
                report(MasterCheck.Finding(offset: finding.offset, doubt: doubt))
                while !lag.isDue { try advance() }
                return nil
            }
            counts.append((follower.writeCount, follower.removalCount, finding.removalCount))
        }
        let hasExpired: Bool = try masterCheck.master(of: source.status()).removalCount != counts[0].ownRemovals
        guard counts[1].writes - counts[0].writes == (hasExpired ? counts[1].removals - counts[0].removals : 0) else {
            command.say(
                "interrupted",
                "the source is still being written to, and the ring lacks its next writes. Stop them, and import again with -flush"
            )
            return .keyNotFound
        }
        try command.applyLatestConfiguration(of: source)
        command.say("done", "the ring has all writes of the source; start the application on Torc")
        return .ok
    }

    /// - Returns: a doubt if the source itself does not reach that offset.
    private func catchUp(with offset: Int64) throws(CLIError) -> String? {
        var checked: ContinuousClock.Instant = .now
        repeat {
            try advance()
            guard .now - checked > .seconds(1) else { continue }
            if try source.status().offset < offset { return "\(source.name) lacks writes of its master" }
            checked = .now
        } while follower.applied < offset
        // An offset means nothing in another history.
        try stream.checkHistory(of: source.status())
        return nil
    }

    /// The time runs from the first call after the signal.
    private func isPastDeadline() -> Bool {
        guard isEnding else { return false }
        let end: ContinuousClock.Instant = deadline ?? .now + Self.endingMax
        deadline = end
        return end < .now
    }

    /// The ring may now hold the only copy, so it gets all that has arrived.
    private func giveUp(_ failure: CLIError) -> CLIError {
        stream.disconnect()
        if (try? follower.drain()) != true { command.printer.error("some writes that had arrived could not be applied") }
        let stale: Set<KeyName> = follower.staleKeys
        for key in stale.prefix(20) { command.printer.error("\(key) may have an outdated value or TTL") }
        if stale.count > 20 { command.printer.error("and so may \(Amount.count(stale.count - 20, "more key"))") }
        command.say("interrupted", "stopped: the ring keeps its keys, but may lack the latest writes") {
            $0.add("reason", failure.message)
        }
        let advice: String = failure.isPassing ? "; when that is resolved, compare with -verify or import again with -flush" : ""
        return CLIError(message: failure.message + advice, code: failure.code)
    }

    // MARK: Reconnecting

    /// - Returns: a snapshot to replace the ring's keys with, or nil if the stream goes on.
    private func reconnect(after failure: CLIError) throws(CLIError) -> FileSnapshot? {
        command.say("reconnecting", "\(failure.message); reconnecting, do not switch now") { $0.add("reason", failure.message) }
        try command.loader.send()
        let since: ContinuousClock.Instant = .now
        var said: String?
        while true {
            do throws(CLIError) {
                guard let reload = try recovery.reconnect(follower) else { return nil }
                if said != reload.reason { command.say("reloading", "\(reload.reason), so everything is imported again") }
                said = reload.reason
                let snapshot: FileSnapshot = try command.fetchSnapshot(from: stream, of: reload.replicationID)
                command.loader.startOver()
                return snapshot
            } catch {
                guard error.isPassing, .now - since < Self.absenceMax, !isPastDeadline() else { throw giveUp(error) }
                // The ring gets what has arrived while the source is away.
                let retry: ContinuousClock.Instant = .now + .milliseconds(250)
                try follower.drain(until: retry)
                source.loop.run(atMost: retry - .now)
            }
        }
    }
}
