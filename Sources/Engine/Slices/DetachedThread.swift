import Glibc
import TorcBase

/// A thread that nobody joins.
package enum DetachedThread {
    /// Lua's deepest recursion needs 2 MiB.
    private static let stackBytes: Int = 8 << 20

    static func start(_ body: @escaping () -> Void) -> Bool {
        var thread: pthread_t = pthread_t()
        let code: Int32 = SystemThread.start(&thread, stackBytes: stackBytes) {
            pthread_detach(pthread_self())
            body()
        }
        return code == 0
    }

    /// Drops a reference on a thread of its own, so that freeing a large object does not stall the loop.
    package static func release(_ object: consuming AnyObject) {
        let reference: Unmanaged<AnyObject> = Unmanaged.passRetained(object)
        _ = consume object
        if !start({ reference.release() }) { reference.release() }
    }
}
