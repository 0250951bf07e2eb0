import Glibc
import TorcBackups
import TorcBase
import TorcConsole
import TorcFeed
import TorcProtocol
import TorcRequests
import TorcRingAccess

/// PROMOTE: lets a standby take writes.
///
///     planned:    freeze the source ──▶ wait for its final point ──▶ copy users and settings ──▶ promote ──▶ reverse the roles
///     otherwise:  finish the stored batch ──▶ promote
package struct PromoteCommand {
    /// A standby whose state is younger has a source that is alive.
    private static let freshMilliseconds: UInt64 = 3_000
    private static let finalPatience: Duration = .seconds(5)

    private let ring: StandbyRing
    private let source: RingPlace?
    private let forces: Bool

    package init(at place: RingPlace, from source: RingPlace?, forces: Bool) throws(CLIError) {
        (ring, self.source, self.forces) = (try StandbyRing(place), source, forces)
    }

    package func run(printsJSON: Bool, _ printer: Printer) throws(CLIError) -> ExitCode {
        guard try ring.mode() != .no else {
            throw .refused("this ring is no standby, and takes writes: name the standby with -server")
        }
        guard let state = ring.state else {
            throw .refused("this ring follows no other: torc RING standby=no lets it take writes")
        }
        var advice: String = "keep clients away from the old ring"
        if let source, state.phase != .promoted {
            try switchOver(from: StandbyRing(source), state, printer)
            advice =
                "nothing is lost, and the old ring is read-only. To let it follow, run: "
                + "torc -server \(source.servers[0]) standby \(ring.place.servers[0])"
        } else {
            try promoteAlone(state)
        }
        let time: String = (ring.state ?? state).time.rfc3339
        var object: JSONObject = JSONObject()
        object.add("source", state.source)
        object.add("time", time)
        printer.line(printsJSON ? object.closed : Array("promoted with the source's state of \(time); \(advice)".utf8))
        return .ok
    }

    private func isFresh(_ state: StandbyState) -> Bool {
        BackupCommand.now.milliseconds.less(state.time.milliseconds) < Self.freshMilliseconds
    }

    private func promoteAlone(_ state: StandbyState) throws(CLIError) {
        guard forces || state.phase != .consistent || !isFresh(state) else {
            throw .refused(
                "the source took writes a moment ago: -from host:port switches without loss, and -force promotes anyway")
        }
        let incomplete: CLIError = .refused(
            "the standby is in the middle of a copy or of a very large change: let torc STANDBY finish it, or accept that with -force"
        )
        guard forces || ![.copying, .partial].contains(state.phase) else { throw incomplete }
        try ring.takeOver()
        guard forces || ![.copying, .partial].contains(ring.state?.phase) else { throw incomplete }
        try promote()
    }

    private func promote() throws(CLIError) {
        try ring.update { ($0.phase, $0.stepCount, $0.stepsDone) = (.promoted, 0, 0) }
        try ring.set(.no)
    }

    private func switchOver(from source: StandbyRing, _ state: StandbyState, _ printer: Printer) throws(CLIError) {
        guard state.source == source.place.id else { throw .refused("the standby follows ring \(state.source), not that one") }
        try source.place.checkCanBeFollowed()
        // An earlier attempt may have been interrupted after its first step.
        let expected: StandbyState.Phase = try source.mode() == .frozen ? .final : .consistent
        guard state.phase == expected, expected == .final || isFresh(state) else {
            throw CLIError(
                message: "the standby is not up to date: run torc STANDBY, and wait until it has caught up", code: .unavailable)
        }
        let feed: FeedClient = FeedClient(ring.place)
        _ = try feed.start()
        let latest: FollowedConfiguration = try FollowedConfiguration(from: source.configuration)
        try source.set(.frozen)
        do throws(CLIError) {
            try awaitFinalState()
            try ring.takeOver()
            guard ring.state?.phase == .final else { throw .refused("the standby's data does not fit its last changes") }
        } catch {
            try source.set(.no)
            throw CLIError(message: "\(error.message); the source takes writes again", code: .unavailable)
        }
        var configuration: StandbyConfiguration = StandbyConfiguration(of: ring, printer: printer)
        configuration.copy(latest)
        let start: FeedProgress? = try feed.start()
        try promote()
        var (reverse, progress): (StandbyState, ByteWriter) = (
            StandbyState(source: ring.place.id, mask: state.mask), ByteWriter()
        )
        if let start {
            progress.write(start)
            (reverse.phase, reverse.time, reverse.progress) = (.consistent, ring.state?.time ?? state.time, progress.bytes)
        }
        try source.store(reverse)
        try source.set(.yes)
    }

    private func awaitFinalState() throws(CLIError) {
        let deadline: ContinuousClock.Instant = .now + Self.finalPatience
        while ring.state?.phase != .final {
            guard .now < deadline else { throw .refused("the source's last writes did not reach the standby in time") }
            usleep(10_000)
            try ring.reload()
        }
    }
}
