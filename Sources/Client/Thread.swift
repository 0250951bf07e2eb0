import Glibc
import TorcBase

/// A thread of the system that runs one closure and ends.
///
/// The signals of the process are the application's: this thread takes none, and changes nothing about how the others take
/// them. A write to a connection that the server has closed raises SIGPIPE in the thread that writes; blocked there, it
/// ends nobody, and the write fails with an error.
enum Thread {
    /// - Returns: 0, or the system's error number.
    static func start(_ run: @escaping @Sendable () -> Void) -> Int32 {
        var thread: pthread_t = pthread_t()
        return SystemThread.start(&thread) {
            blockSignals()
            pthread_detach(pthread_self())
            run()
        }
    }
}

/// All but those that say that this thread itself went wrong: blocked, they would end the process without a word.
private func blockSignals() {
    var signals = sigset_t()
    sigfillset(&signals)
    for fault in [SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT, SIGSYS] { sigdelset(&signals, fault) }
    pthread_sigmask(SIG_BLOCK, &signals, nil)
}
