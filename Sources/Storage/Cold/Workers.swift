import TorcBase

/// Threads that wait for the disk in the loop's place. They start with the first job: a node whose entries fit into memory has none.
/// They are not patient: clients wait for them, and on busy processors patient ones fall behind the writes.
///
/// Invariants: jobs begin in their order; none runs after `stop`. Only the loop thread calls.
final class Workers {
    typealias Job = @Sendable () -> Void

    private struct State {
        var jobs: ArraySlice<Job> = []
        var isStopping = false
    }

    private let count: Int
    private let state = Monitor(State())
    private var threads: [Thread] = []

    init(count: Int) { self.count = count }

    /// - Returns: false: the system gives no thread, and none of them will run.
    func run(_ jobs: [Job]) -> Bool {
        if threads.isEmpty { start() }
        guard !threads.isEmpty else { return false }
        state.withLock { $0.jobs += jobs }
        state.signal()
        return true
    }

    /// Waits for the jobs that have begun, and drops the others.
    func stop() {
        state.withLock { $0 = State(isStopping: true) }
        state.signal()
        threads.forEach { $0.join() }
    }

    private func start() {
        threads = (0..<count).map { _ in Thread() }.filter { [state] thread in
            thread.start { while let job = Self.next(state) { job() } } == nil
        }
    }

    /// Each wakes the next one where there is more to do: quick jobs are over before many have woken.
    private static func next(_ state: Monitor<State>) -> Job? {
        let (job, isMore): (Job?, Bool) = state.wait { state in
            if state.isStopping { return .done((nil, true)) }
            guard let job = state.jobs.popFirst() else { return .wait(deadline: nil) }
            // A slice holds on to what was taken from it.
            if state.jobs.isEmpty { state.jobs = [] }
            return .done((job, !state.jobs.isEmpty))
        }
        if isMore { state.signal() }
        return job
    }
}
