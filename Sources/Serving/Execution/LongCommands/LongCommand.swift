import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// A procedure that needs more than its share of a turn (docs/design/long-commands.md). It holds its slot until it is answered.
final class LongCommand {
    ///     queued ──▶ running ──▶ computed ──▶ (answered: a read, a refusal, or effects that fit one log entry)
    ///                               └──▶ staging ──▶ applying ──▶ (answered)
    ///
    /// Before `applying` nothing has taken effect, so the command can be dropped and its request taken up again.
    enum Phase {
        /// The node runs as many long commands as it may, or eviction or upkeep has to catch up.
        case queued
        case running(SlicedRun<LongResult>, ProcedureView)
        case computed(WriteAnswer)
        case staging(WriteAnswer, SlotLock)
        /// The decision is in the log.
        case applying(WriteAnswer)
    }

    let request: ForwardedRequest
    let origin: Origin
    let procedure: Procedure
    var phase: Phase = .queued
    /// What is not in the log yet, in pieces of one log entry, the next one last.
    var effects: [[LogEntry.KeyedChange]] = []
    /// The keyspace events that no log entry carries yet.
    var events: ArraySlice<NameEvent> = []
    var dueAt: Instant
    /// True if a planned change of the slot's members waits for the end.
    var delaysTransfer: Bool = false
    /// A write that all members must have room for until the decision; nil if the command only removes data.
    var capacityNeeded: Write?
    /// How long it has been queued and running, without pauses of the process.
    private(set) var runTime: Duration = .zero
    private var steppedAt: Instant

    init(_ procedure: Procedure, for request: ForwardedRequest, from origin: Origin, now: Instant) {
        (self.procedure, self.request, self.origin, dueAt, steppedAt) = (procedure, request, origin, now, now)
    }

    var isRunning: Bool { if case .running = phase { true } else { false } }
    var isDecided: Bool { if case .applying = phase { true } else { false } }

    /// True until it has read anything. Watched keys were checked before it was queued.
    var allowsRemovals: Bool { if case .queued = phase { procedure.expectations.isEmpty } else { false } }

    /// True while a script of it may still be running.
    var runsScript: Bool {
        switch phase {
        case .queued, .running: !procedure.scripts.isEmpty
        case .computed, .staging, .applying: false
        }
    }

    func countTime(until now: Instant) {
        runTime += min(now.since(steppedAt), .seconds(1))
        steppedAt = now
    }

    func skipTime(until now: Instant) { steppedAt = now }

    func takeEvents(countMax: Int) -> [NameEvent] {
        defer { events = events.dropFirst(countMax) }
        return Array(events.prefix(countMax))
    }
}
