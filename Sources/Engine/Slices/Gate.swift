import Glibc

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

    private let mutex: UnsafeMutablePointer<pthread_mutex_t> = .allocate(capacity: 1)
    private let changed: UnsafeMutablePointer<pthread_cond_t> = .allocate(capacity: 1)

    // Guarded by the mutex.
    private var passesLeft: Int = 0
    private var isWaiting: Bool = false
    private var isInside: Bool = false
    private var wasUsed: Bool = false
    private var isDone: Bool = false
    private var isShut: Bool = false

    /// How deeply passes are nested. Only the command's thread uses it.
    private var depth: Int = 0

    package init() {
        var attributes: pthread_condattr_t = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(changed, &attributes)
        pthread_condattr_destroy(&attributes)
        pthread_mutex_init(mutex, nil)
    }

    deinit {
        pthread_cond_destroy(changed)
        pthread_mutex_destroy(mutex)
        changed.deallocate()
        mutex.deallocate()
    }

    private func locked<Result>(_ body: () -> Result) -> Result {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        return body()
    }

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

    /// True once nobody wants the command's result any more.
    package var isAbandoned: Bool { locked { isShut } }

    private func enter() -> Bool {
        locked {
            while passesLeft == 0, !isShut {
                isWaiting = true
                pthread_cond_broadcast(changed)
                pthread_cond_wait(changed, mutex)
            }
            isWaiting = false
            guard !isShut else { return false }
            (passesLeft, isInside, wasUsed) = (passesLeft - 1, true, true)
            return true
        }
    }

    private func leave() {
        locked {
            isInside = false
            if passesLeft == 0 { pthread_cond_broadcast(changed) }
        }
    }

    func finish() {
        locked {
            isDone = true
            pthread_cond_broadcast(changed)
        }
    }

    // MARK: The loop

    /// Waits for one slice. A slice of time is skipped while the command computes without the node.
    func open(for slice: Slice) -> (wasUsed: Bool, isDone: Bool) {
        locked {
            switch slice {
            case .time(let duration): if isWaiting || wasUsed { open(until: Self.time(after: duration)) }
            case .passes(let count):
                begin(passes: count)
                while !isDone, passesLeft > 0 || !isWaiting { pthread_cond_wait(changed, mutex) }
            }
            passesLeft = 0
            while isInside { pthread_cond_wait(changed, mutex) }
            return (wasUsed || isWaiting, isDone)
        }
    }

    private func open(until end: timespec) {
        var end: timespec = end
        begin(passes: .max)
        while !isDone, pthread_cond_timedwait(changed, mutex, &end) == 0 {}
    }

    private func begin(passes: Int) {
        (passesLeft, wasUsed) = (passes, false)
        pthread_cond_broadcast(changed)
    }

    func shut() {
        locked {
            isShut = true
            pthread_cond_broadcast(changed)
        }
    }

    private static func time(after duration: Duration) -> timespec {
        var now: timespec = timespec()
        clock_gettime(CLOCK_MONOTONIC, &now)
        let nanoseconds: Int = now.tv_nsec + Int(duration / .nanoseconds(1))
        return timespec(tv_sec: now.tv_sec + nanoseconds / 1_000_000_000, tv_nsec: nanoseconds % 1_000_000_000)
    }
}
