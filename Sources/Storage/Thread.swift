import Glibc
import TorcBase
import TorcStore

/// A thread of the store, from its start to its end.
final class Thread: Sendable {
    private let id: Monitor<pthread_t?> = Monitor(nil)

    /// How much less of a processor a thread gets that nobody waits for, where they are few: a tenth of another's.
    private static let patientNice: Int32 = 10

    /// Runs `body` on a thread of its own. Returns what went wrong.
    /// - Parameter isPatient: whether others come first when processors are few.
    func start(isPatient: Bool = false, _ body: @escaping @Sendable () -> Void) -> StoreError? {
        var new = pthread_t()
        let code: Int32 = SystemThread.start(&new) {
            // On Linux a thread has a priority of its own. Where that is refused it goes on as it is.
            if isPatient { _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, Thread.patientNice) }
            body()
        }
        guard code == 0 else {
            return StoreError("cannot start a storage thread: \(String(cString: strerror(code)))")
        }
        id.withLock { $0 = new }
        return nil
    }

    /// Waits for its end, where it was started.
    func join() { if let id = id.withLock({ $0.take() }) { pthread_join(id, nil) } }
}
