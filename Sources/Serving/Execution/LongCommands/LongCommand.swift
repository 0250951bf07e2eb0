import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// A procedure that needs more than its share of a turn (docs/design/procedures.md). Until it is answered it holds its databases,
/// or only the keys that it uses there.
final class LongCommand {
    ///     queued ──▶ running ──▶ computed ──▶ (answered: a read, a refusal, or effects that fit one log entry)
    ///                               └──▶ staging ──▶ applying ──▶ (answered)
    ///
    /// Before `applying` nothing has taken effect, so the command can be dropped and its request readmitted.
    enum Phase {
        /// The node is at its limit of long commands, or eviction or upkeep has to catch up.
        case queued
        case running(SlicedRun<LongResult>, ProcedureView)
        /// The pages of new collections are written in this phase.
        case computed(WriteAnswer)
        case staging(WriteAnswer, SlotLock)
        /// The decision is in the log.
        case applying(WriteAnswer)
    }

    let request: ForwardedRequest
    let origin: Origin
    let procedure: Procedure
    /// If this is set, it runs instead of the procedure, and `outcome` is its result.
    var joinedRead: JoinedRead?
    var outcome: Outcome?
    /// Where it has its locks: the home slot of its own database, then those of others that it has entered.
    var homes: [Slot]
    /// Nil if it holds its databases whole.
    var heldKeys: HeldKeys?
    /// What kept it out of another database. It starts again when that is free.
    var awaited: Awaited?
    var phase: Phase = .queued
    /// The effects still to be logged, one piece for each log entry, in reverse order.
    var effects: [[LogEntry.KeyedChange]] = []
    /// The same for its `NewPages`.
    var pages: [[LogEntry.KeyedChange]] = []
    /// The entry with the latest piece of those; nil before the first.
    var pagesWrittenAt: Version?
    /// The keyspace events that no log entry carries yet.
    var events: ArraySlice<NameEvent> = []
    var dueAt: Instant
    /// Those of its write set, once its run has ended.
    var sideEffects: [() -> Void] = []
    /// True if the copy was stopped while this command was under way. Its result may rest on a corrupt record, even after the repair.
    var wasSuspended: Bool = false
    /// True if a planned reconfiguration waits for this command.
    var delaysTransfer: Bool = false
    /// A write that all members must have capacity for until the decision; nil if the command only removes data.
    var capacityNeeded: Write?
    /// How long it has been queued and running, without pauses of the process.
    private(set) var runTime: Duration = .zero
    private var steppedAt: Instant

    init(_ procedure: Procedure, for request: ForwardedRequest, from origin: Origin, at home: Slot, now: Instant) {
        homes = [home]
        (self.procedure, self.request, self.origin, dueAt, steppedAt) = (procedure, request, origin, now, now)
    }

    var isRunning: Bool { if case .running = phase { true } else { false } }
    var isDecided: Bool { if case .applying = phase { true } else { false } }

    /// True until the command reads anything. False if it watches keys, since those were checked before it was queued.
    var allowsRemovals: Bool { if case .queued = phase { procedure.expectations.isEmpty } else { false } }

    var obstacle: Obstacles { heldKeys != nil ? .keyedCommand : allowsRemovals ? .queuedCommand : .runningCommand }

    /// True while one of its scripts may still be running.
    var runsScript: Bool {
        switch phase {
        case .queued, .running: !procedure.scripts.isEmpty
        case .computed, .staging, .applying: false
        }
    }

    /// Drops its result and runs it again, with its databases held whole.
    func restartExclusively() {
        undoSideEffects()
        (heldKeys, phase, effects, pages, pagesWrittenAt, outcome) = (nil, .queued, [], [], nil, nil)
    }

    /// Call this when the result of its run will not count.
    func undoSideEffects() { for undo in exchange(&sideEffects, with: []) { undo() } }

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
