import Glibc
import Synchronization
import TorcBase
import TorcConsole

enum Background {
    /// Runs `body` on a thread that nobody waits for.
    static func start(_ body: @escaping () -> Void) throws(CLIError) {
        var thread: pthread_t = pthread_t()
        let code: Int32 = SystemThread.start(&thread, body)
        guard code == 0 else { throw .refused("cannot start a thread: \(String(cString: strerror(code)))") }
        pthread_detach(thread)
    }
}

/// Lets a command that runs until Ctrl-C or SIGTERM finish its step. A second signal ends the process.
package enum Interruption {
    private static let flag: Atomic<Bool> = Atomic(false)

    package static var isRequested: Bool { flag.load(ordering: .relaxed) }

    package static func watch<Result>(during body: () throws(CLIError) -> Result) throws(CLIError) -> Result {
        flag.store(false, ordering: .relaxed)
        var action: sigaction = sigaction()
        action.__sigaction_handler.sa_handler = { _ in Interruption.flag.store(true, ordering: .relaxed) }
        action.sa_flags = SA_RESTART | Int32(bitPattern: SA_RESETHAND)
        var (interrupt, terminate): (sigaction, sigaction) = (sigaction(), sigaction())
        sigaction(SIGINT, &action, &interrupt)
        sigaction(SIGTERM, &action, &terminate)
        defer {
            sigaction(SIGINT, &interrupt, nil)
            sigaction(SIGTERM, &terminate, nil)
        }
        return try body()
    }
}
