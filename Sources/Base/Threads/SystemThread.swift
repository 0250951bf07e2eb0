import Glibc

/// Starts a POSIX thread that runs one closure.
package final class SystemThread {
    private let body: () -> Void

    private init(_ body: @escaping () -> Void) { self.body = body }

    /// The caller must join or detach `thread`.
    /// - Returns: 0, or the system's error number.
    package static func start(_ thread: inout pthread_t, stackBytes: Int? = nil, _ body: @escaping () -> Void) -> Int32 {
        var attributes: pthread_attr_t = pthread_attr_t()
        pthread_attr_init(&attributes)
        defer { pthread_attr_destroy(&attributes) }
        if let stackBytes { pthread_attr_setstacksize(&attributes, stackBytes) }
        let argument: Unmanaged<SystemThread> = Unmanaged.passRetained(SystemThread(body))
        let code: Int32 = pthread_create(
            &thread, &attributes,
            { argument in
                if let argument { Unmanaged<SystemThread>.fromOpaque(argument).takeRetainedValue().body() }
                return nil
            }, argument.toOpaque())
        if code != 0 { argument.release() }
        return code
    }
}
