import Glibc
import TorcSimulator

/// Names the seed of a run that stops the whole process, as a broken invariant does.
enum TrapReporter {
    static func install() {
        for number in [SIGILL, SIGTRAP, SIGABRT, SIGSEGV] {
            signal(number) { number in
                if let seed = Sweep.currentSeed {
                    let line: String = "seed \(seed) FAILED with signal \(number)\n"
                    _ = write(STDOUT_FILENO, line, line.utf8.count)
                }
                signal(number, SIG_DFL)
                raise(number)
            }
        }
    }
}
