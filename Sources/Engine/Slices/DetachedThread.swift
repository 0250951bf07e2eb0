import Glibc

/// A thread that nobody joins.
package final class DetachedThread {
    /// Lua's deepest recursion needs 2 MiB.
    private static let stackBytes: Int = 8 << 20

    private let body: () -> Void

    private init(_ body: @escaping () -> Void) { self.body = body }

    static func start(_ body: @escaping () -> Void) -> Bool {
        var (thread, attributes): (pthread_t, pthread_attr_t) = (pthread_t(), pthread_attr_t())
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        pthread_attr_setstacksize(&attributes, stackBytes)
        pthread_attr_setdetachstate(&attributes, Int32(PTHREAD_CREATE_DETACHED))
        let argument: Unmanaged<DetachedThread> = Unmanaged.passRetained(DetachedThread(body))
        let code: Int32 = pthread_create(
            &thread, &attributes,
            { argument in
                if let argument { Unmanaged<DetachedThread>.fromOpaque(argument).takeRetainedValue().body() }
                return nil
            }, argument.toOpaque())
        if code != 0 { argument.release() }
        return code == 0
    }

    /// Drops a reference on a thread of its own, so that freeing a large object does not stall the loop.
    package static func release(_ object: consuming AnyObject) {
        let reference: Unmanaged<AnyObject> = Unmanaged.passRetained(object)
        _ = consume object
        if !start({ reference.release() }) { reference.release() }
    }
}
