import Glibc
import TorcBase

/// Lets the thread of a long command use what belongs to the node's loop, in slices during which the loop waits.
///
/// Invariant: the command's thread is inside `pass` only while the loop is inside `open`. So the two never touch the node's state at
/// the same time, and whatever the command does between two passes, however long that takes, holds nobody up.
package final class Gate: @unchecked Sendable {
    /// How long the gate stays open.
    package enum Slice: Sendable {
        case time(Duration)
        /// Until the command asks for one more pass than this. The outcome does not depend on timing, as the simulator needs it.
        case passes(Int)
    }

    private struct State {
        var passesLeft: Int = 0
        var isWaiting: Bool = false
        var isInside: Bool = false
        var wasUsed: Bool = false
        var isDone: Bool = false
        var isShut: Bool = false

        var isSliceOver: Bool { isDone || passesLeft == 0 && isWaiting }
    }

    /// Only two threads use it, so a signal always wakes the other one.
    private let monitor: Monitor<State> = Monitor(State())

    /// How deeply passes are nested. Only the command's thread uses it.
    private var depth: Int = 0

    package init() {}

    // MARK: The command's thread

    /// Runs `body` in the next slice.
    /// - Returns: nil if the gate is shut for good; `body` was not run.
    @discardableResult
    package func pass<Result>(_ body: () -> Result) -> Result? {
        guard depth > 0 || enter() else { return nil }
        depth += 1
        defer {
            depth -= 1
            if depth == 0 { leave() }
        }
        return body()
    }

    /// Within a pass: makes it the last of its slice, so that the loop goes on as soon as the command asks for another.
    package func endSlice() { monitor.withLock { $0.passesLeft = 0 } }

    /// True once nobody wants the command's result any more.
    package var isAbandoned: Bool { monitor.withLock { $0.isShut } }

    private func enter() -> Bool {
        monitor.wait { state in
            state.isWaiting = state.passesLeft == 0 && !state.isShut
            guard !state.isWaiting else {
                monitor.signal()
                return .wait(deadline: nil)
            }
            guard !state.isShut else { return .done(false) }
            (state.passesLeft, state.isInside, state.wasUsed) = (state.passesLeft - 1, true, true)
            return .done(true)
        }
    }

    private func leave() {
        monitor.withLock { state in
            state.isInside = false
            if state.passesLeft == 0 { monitor.signal() }
        }
    }

    func finish() {
        monitor.withLock { $0.isDone = true }
        monitor.signal()
    }

    // MARK: The loop

    /// Waits for one slice. A slice of time is skipped while the command computes without the node.
    func open(for slice: Slice) -> (wasUsed: Bool, isDone: Bool) {
        switch slice {
        case .time(let duration):
            guard monitor.withLock({ $0.isWaiting || $0.wasUsed }) else { break }
            let end: timespec = timespec.now.adding(duration)
            begin(passes: .max)
            monitor.wait { !$0.isSliceOver && timespec.now.isBefore(end) ? .wait(deadline: end) : .done(()) }
        case .passes(let count):
            begin(passes: count)
            monitor.wait { $0.isSliceOver ? .done(()) : .wait(deadline: nil) }
        }
        return monitor.wait { state in
            state.passesLeft = 0
            return state.isInside ? .wait(deadline: nil) : .done((state.wasUsed || state.isWaiting, state.isDone))
        }
    }

    private func begin(passes: Int) {
        monitor.withLock { ($0.passesLeft, $0.wasUsed) = (passes, false) }
        monitor.signal()
    }

    func shut() {
        monitor.withLock { $0.isShut = true }
        monitor.signal()
    }
}
