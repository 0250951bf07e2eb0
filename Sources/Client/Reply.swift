import Glibc
import Synchronization

/// One value on its way from the loop's thread to one that waits for it.
final class Reply<Value: Sendable>: Sendable {
    private let value = Mutex<Value?>(nil)
    /// Not Dispatch's, so that `scripts/check-arm` can compile this.
    private nonisolated(unsafe) let arrived = UnsafeMutablePointer<sem_t>.allocate(capacity: 1)

    init() { sem_init(arrived, 0, 0) }

    deinit {
        sem_destroy(arrived)
        arrived.deallocate()
    }

    /// Once.
    func deliver(_ value: Value) {
        self.value.withLock { $0 = value }
        withExtendedLifetime(self) { _ = sem_post(arrived) }
    }

    /// Blocks until it is there. Once.
    func wait() -> Value? {
        while sem_wait(arrived) != 0, errno == EINTR {}
        return value.withLock { $0 }
    }
}
