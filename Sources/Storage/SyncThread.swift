import Glibc
import TorcBase
import TorcStore

/// The storage thread: one sync for all batches that wait for one (group commit).
///
/// The loop thread closes batches that it has appended; this thread syncs what needs it, publishes `durable`
/// and then calls `wake`. `wake` is called on this thread, without a lock held, and never after `stop`.
///
/// A sync that can be a direct write is left to the loop, which takes it with `claim` and reports on it with `release`.
///
/// Invariant: while a ticket waits for a sync, either this thread or the loop has one to do, or the loop is about to call `claim`.
final class SyncThread: Sendable {
    private struct State {
        var ledger: SyncLedger
        var isStopping = false
        /// When changes that nobody waits for are synced.
        var deadline: timespec?
        var owner: Owner = .nobody
    }

    /// Who does the current or next sync.
    private enum Owner {
        case nobody, thread, loop
    }

    private enum Task {
        case sync(upTo: Ticket)
        case stop
    }

    private static let interval = 1

    private let policy: SyncPolicy
    private let state: Monitor<State>
    private let sync: @Sendable () -> StoreError?
    private let canWriteDirectly: @Sendable () -> Bool
    private let wake: @Sendable () -> Void
    private let thread = Thread()

    /// - Parameters:
    ///   - room: how far batches may reach at first, in bytes.
    ///   - sync: syncs everything appended before the call; returns what went wrong. Not called again after a failure.
    ///   - canWriteDirectly: whether the next sync should be left to the loop.
    init(
        policy: SyncPolicy, room: Int = .max, sync: @escaping @Sendable () -> StoreError?,
        canWriteDirectly: @escaping @Sendable () -> Bool = { false }, wake: @escaping @Sendable () -> Void
    ) {
        self.canWriteDirectly = canWriteDirectly
        self.policy = policy
        self.sync = sync
        self.wake = wake
        state = Monitor(State(ledger: SyncLedger(policy: policy, room: room)))
    }

    var durable: Ticket { state.withLock { $0.ledger.durable } }
    var failure: StoreError? { state.withLock { $0.ledger.failure } }

    /// Starts the thread. Returns what went wrong.
    func start() -> StoreError? {
        thread.start { self.run() }
    }

    /// Hands out the ticket of a batch that is appended.
    /// - Parameter end: where it ends, in bytes.
    func close(hasChanges: Bool, mustSync: Bool, isAwaited: Bool = true, end: Int = 0) -> Ticket {
        let (ticket, isWork) = state.withLock { state in
            let wasDirty = state.ledger.isDirty
            let ticket = state.ledger.close(hasChanges: hasChanges, mustSync: mustSync, isAwaited: isAwaited, end: end)
            let startsInterval = policy == .everysec && !wasDirty && state.ledger.isDirty
            return (ticket, assignThread(&state) || startsInterval)
        }
        if isWork { state.signal() }
        return ticket
    }

    /// Starts the sync that unawaited batches have put off.
    func awaitAll() {
        let isWork: Bool = state.withLock { state in
            state.ledger.awaitAll()
            return assignThread(&state)
        }
        if isWork { state.signal() }
    }

    /// - Returns: whether the thread has got a sync to do.
    private func assignThread(_ state: inout State) -> Bool {
        guard state.owner == .nobody, state.ledger.needsSync, !canWriteDirectly() else { return false }
        state.owner = .thread
        return true
    }

    /// Gives the loop the next sync, if one is needed and none is under way.
    /// - Returns: the last ticket that it has to cover.
    func claim() -> Ticket? {
        state.withLock { state in
            guard state.owner == .nobody, state.ledger.needsSync else { return nil }
            state.owner = .loop
            return state.ledger.last
        }
    }

    /// Ends a claim. If the loop could not sync, this thread does.
    func release(_ ticket: Ticket, isSynced: Bool) {
        let isWork: Bool = state.withLock { state in
            if isSynced { state.ledger.finishSync(upTo: ticket) }
            state.owner = !isSynced && state.ledger.needsSync ? .thread : .nobody
            return state.owner == .thread || assignThread(&state)
        }
        if isWork { state.signal() }
    }

    /// Batches may reach so far now. On any thread.
    func makeRoom(to end: Int) {
        let isNews = state.withLock { state in
            let before = state.ledger.durable
            state.ledger.makeRoom(to: end)
            return !state.isStopping && state.ledger.durable > before
        }
        if isNews { wake() }
    }

    /// Nothing becomes durable any more.
    /// - Returns: whether somebody is to be woken.
    @discardableResult
    func fail(_ error: StoreError) -> Bool {
        state.withLock { state in
            let isNews = state.ledger.failure == nil
            state.ledger.fail(error)
            return isNews && !state.isStopping
        }
    }

    /// Syncs what is not synced yet and ends the thread.
    func stop() {
        state.withLock { $0.isStopping = true }
        state.signal()
        thread.join()
    }

    private func run() {
        while case .sync(let ticket) = state.wait(nextTask) {
            let error = sync()
            let isNews = state.withLock { state in
                let (before, wasSound) = (state.ledger.durable, state.ledger.failure == nil)
                if let error { state.ledger.fail(error) } else { state.ledger.finishSync(upTo: ticket) }
                state.owner = .nobody
                let isLeftToLoop: Bool = !assignThread(&state) && state.ledger.needsSync
                return !state.isStopping && (error != nil && wasSound || state.ledger.durable > before || isLeftToLoop)
            }
            if isNews { wake() }
        }
    }

    private func nextTask(_ state: inout State) -> Monitor<State>.Step<Task> {
        // `makeRoom` may have made the awaited ticket durable meanwhile.
        if state.owner == .thread, !state.ledger.needsSync { state.owner = .nobody }
        if state.owner == .thread || (state.isStopping && state.ledger.isDirty) {
            state.deadline = nil
            return .done(.sync(upTo: state.ledger.last))
        }
        if state.isStopping { return .done(.stop) }
        guard policy == .everysec, state.ledger.isDirty else { return .wait(deadline: nil) }
        let now = timespec.now
        guard let deadline = state.deadline else {
            let deadline = now.adding(.seconds(Self.interval))
            state.deadline = deadline
            return .wait(deadline: deadline)
        }
        if now.isBefore(deadline) { return .wait(deadline: deadline) }
        state.deadline = nil
        return .done(.sync(upTo: state.ledger.last))
    }
}
