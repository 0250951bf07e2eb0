import TorcAdmin
import TorcBackups
import TorcBase
import TorcConsole
import TorcProtocol
import TorcRequests
import TorcRingAccess
import TorcSnapshot

/// Writes a standby's data and its `StandbyState`.
///
/// Invariants:
/// - A batch is stored before any of it is applied, so whoever takes over can finish it without the source.
/// - After a request with an unknown outcome the serial is raised, which keeps that request from taking effect later.
/// - Only the request that reaches a consistent state releases the standby's readers.
final class StandbyRing {
    private static let storedBytesMax: Int = Limits.valueBytesMax - (1 << 20)
    private static let troubleMax: Duration = .seconds(60)

    let place: RingPlace
    let configuration: ConfigurationClient
    private let line: RingLine
    private let writer: UInt64 = .random(in: 1...UInt64.max)
    /// False if no shard keeps its readers waiting.
    private var mayHoldReaders: Bool = true
    private var storedAt: ContinuousClock.Instant = .now
    /// As last read or written.
    private(set) var state: StandbyState?

    init(_ place: RingPlace) throws(CLIError) {
        (self.place, configuration, line) = (place, ConfigurationClient(place), place.connect())
        try reload()
    }

    func reload() throws(CLIError) { state = StandbyState(try request("GET", HTTPStandbyRequest.statePath)) }

    func mode() throws(CLIError) -> StandbyMode {
        let assignments: [String] = try line.settings().assignments
        return StandbyMode.allCases.first { assignments.contains(Self.setting($0).text) } ?? .no
    }

    func set(_ mode: StandbyMode) throws(CLIError) { try configuration.set([Self.setting(mode)]) }

    private static func setting(_ mode: StandbyMode) -> SavedSetting {
        SavedSetting(name: Parameter.Name.standby.text, value: mode.rawValue)
    }

    /// Fails if somebody else has written the state since this process read it.
    func store(_ new: StandbyState, batch: [UInt8] = []) throws(CLIError) {
        var (new, body): (StandbyState, ByteWriter) = (new, ByteWriter())
        (new.serial, new.writer) = ((state?.serial ?? 0) + 1, writer)
        body.write(new)
        body.writeRaw(batch)
        _ = try request("POST", HTTPStandbyRequest.statePath, body.bytes)
        (state, storedAt) = (new, .now)
    }

    /// Shuts out the process that has written so far, and finishes its batch. If the data does not fit that, the phase becomes `copying`.
    func takeOver() throws(CLIError) {
        mayHoldReaders = true
        while let known = state {
            do throws(CLIError) {
                try store(known)
                break
            } catch {
                try reload()
                guard state?.serial != known.serial else { throw error }
            }
        }
        guard let state, state.hasStepsLeft else { return }
        let batch: [UInt8] = BackupBlock(try request("GET", HTTPStandbyRequest.batchPath))?.plain ?? []
        guard let steps = state.remainingSteps(in: batch) else { return try update { $0.phase = .copying } }
        if try finish(steps, releasing: state.phase != .partial) { try update { ($0.stepCount, $0.stepsDone) = (0, 0) } }
    }

    /// - Parameter next: the state once the steps are taken.
    /// - Returns: false if the standby's data does not fit them. The phase is `copying` then.
    func apply(_ steps: [MirrorWrite], reaching next: StandbyState) throws(CLIError) -> Bool {
        let isConsistent: Bool = next.phase != .partial
        // The release is a stored step too, so that whoever takes over repeats it.
        let steps: [MirrorWrite] = steps.isEmpty && mayHoldReaders ? [MirrorWrite(.changes, mask: next.mask)] : steps
        var (announced, plain): (StandbyState, ByteWriter) = (next, ByteWriter())
        (announced.stepCount, announced.stepsDone) = (UInt32(steps.count), 0)
        plain.write(steps)
        let isStorable: Bool = plain.count <= Self.storedBytesMax
        if !isStorable { announced.phase = .copying }
        try store(
            announced,
            batch: steps.isEmpty || !isStorable ? [] : BackupBlock(kind: .pieces, number: 0, plain: plain.bytes).bytes())
        guard try finish(steps, releasing: isConsistent) else { return false }
        if !isStorable { try update { ($0.phase, $0.stepCount, $0.stepsDone) = (next.phase, 0, 0) } }
        return true
    }

    /// The next state that is stored says that the last step is done.
    /// - Parameter steps: those from `StandbyState.stepsDone` on.
    private func finish(_ steps: [MirrorWrite], releasing releases: Bool) throws(CLIError) -> Bool {
        for index in steps.indices {
            guard try send(steps[index], releasing: releases && index + 1 == steps.count) else {
                try update { $0.phase = .copying }
                return false
            }
            if index + 1 < steps.count { try update { $0.stepsDone += 1 } }
        }
        return true
    }

    func update(_ change: (inout StandbyState) -> Void) throws(CLIError) {
        guard var new = state else { return }
        change(&new)
        try store(new)
    }

    /// Sends it in requests of moderate size.
    /// - Parameter releases: true if readers may see the state after it.
    /// - Returns: false if a patch does not fit.
    func send(_ whole: MirrorWrite, releasing releases: Bool = false) throws(CLIError) -> Bool {
        var rest: ArraySlice<MirrorWrite> = whole.requests()[...]
        while var request = rest.popFirst() {
            // The ring would take a long step for an abandoned one.
            if .now - storedAt > StandbyState.abandonedAfter / 5 { try update { _ in } }
            request.part = !releases || !rest.isEmpty ? .leading : mayHoldReaders ? .last : .whole
            mayHoldReaders = true
            guard try send(&request) else { return false }
            mayHoldReaders = request.part == .leading
        }
        return true
    }

    private func send(_ request: inout MirrorWrite) throws(CLIError) -> Bool {
        let deadline: ContinuousClock.Instant = .now + Self.troubleMax
        while true {
            var body: ByteWriter = ByteWriter()
            request.serial = state?.serial ?? 0
            body.write(request)
            do throws(CLIError) {
                let server: ServerLine = try line.current()
                try server.ask("POST", HTTPStandbyRequest.changesPath, body.bytes)
                return try server.readAnswer() != nil
            } catch {
                guard .now < deadline else { throw error }
                try line.recover(from: error)
            }
            try update { _ in }
            if request.kind == .changes { request.kind = .repeatedChanges }
            // A shard that the failed attempt has held may have split since.
            if request.part == .whole { request.part = .last }
        }
    }

    private func request(_ method: String, _ path: String, _ body: [UInt8]? = nil) throws(CLIError) -> [UInt8] {
        try line.retrying { server throws(CLIError) in
            try server.ask(method, path, body)
            return try server.readAnswer() ?? []
        }
    }
}

extension StandbyState {
    var hasStepsLeft: Bool { stepsDone < stepCount && phase != .copying }
}
