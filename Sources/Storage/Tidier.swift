import Glibc
import TorcBase

/// The thread that has the database give back what deletes left behind.
///
/// A delete is a record of its own, which takes the deleted one along only when table files are merged; after the
/// last write nothing would have them merged. So once many were deleted and no more are for a while, or at the
/// latest some time after, this calls `tidy` with how many there were. It works beside reads and writes and never on
/// the loop thread. Where `tidy` says that these were too few, they count the next time too. It takes half of the time at
/// the most: on a full disk any delete is reason enough, and what is merged is all that there is.
final class Tidier: Sendable {
    struct Patience: Sendable {
        /// So few deletes may stay.
        var removalsMin = 10_000
        /// Seconds after the last delete.
        var quiet = 5
        /// Seconds after there were `removalsMin` of them.
        var longest = 60
    }

    private struct State {
        var removals = 0
        /// An earlier process may have deleted more, which nobody has tidied, or there was no room for that.
        var mayBeMore = true
        var last = timespec()
        /// When there were enough.
        var since: timespec?
        /// Until then nothing is tidied, after the time that it took last.
        var restsUntil = timespec()
        var isStopping = false
    }

    private enum Task {
        case tidy(Int)
        case stop
    }

    private let patience: Patience
    private let state = Monitor(State())
    private let thread = Thread()
    private let tidy: @Sendable (Int) -> Bool

    init(_ patience: Patience, tidy: @escaping @Sendable (Int) -> Bool) {
        self.patience = patience
        self.tidy = tidy
    }

    /// Where no thread can be had, nothing is tidied: that costs space and nothing else.
    func start() { _ = thread.start(isPatient: true) { self.run() } }

    /// So many records were deleted.
    /// - Parameter isUrgent: what any of them leaves behind is wanted back, those of before too.
    func note(removals: Int, isUrgent: Bool = false) {
        guard removals > 0 || isUrgent else { return }
        let isEnough = state.withLock { state in
            state.removals += removals
            if removals > 0 { state.last = .now }
            let isWanted = isUrgent ? state.removals > 0 || state.mayBeMore : state.removals >= patience.removalsMin
            guard state.since == nil, isWanted else { return false }
            state.since = .now
            return true
        }
        if isEnough { state.signal() }
    }

    /// Ends the thread, after what it is at.
    func stop() {
        state.withLock { $0.isStopping = true }
        state.signal()
        thread.join()
    }

    private func run() {
        while case .tidy(let removals) = state.wait(nextTask) {
            let start = timespec.now
            let wasEnough = tidy(removals)
            let end = timespec.now
            state.withLock { state in
                if !wasEnough {
                    state.removals += removals
                    state.mayBeMore = true
                }
                state.restsUntil = end.adding(.seconds(end.tv_sec - start.tv_sec))
            }
        }
    }

    private func nextTask(_ state: inout State) -> Monitor<State>.Step<Task> {
        if state.isStopping { return .done(.stop) }
        guard let since = state.since else { return .wait(deadline: nil) }
        let quiet = state.last.adding(.seconds(patience.quiet))
        let latest = since.adding(.seconds(patience.longest))
        let wanted = quiet.isBefore(latest) ? quiet : latest
        let due = wanted.isBefore(state.restsUntil) ? state.restsUntil : wanted
        guard !timespec.now.isBefore(due) else { return .wait(deadline: due) }
        defer {
            state.removals = 0
            state.mayBeMore = false
            state.since = nil
        }
        return .done(.tidy(state.removals))
    }
}
