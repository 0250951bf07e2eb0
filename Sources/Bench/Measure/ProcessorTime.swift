import Glibc
import TorcBase

/// Processor time that processes have used, by the scheduler's own count: nanoseconds, where the times of getrusage are
/// sampled.
package enum ProcessorTime {
    /// Of all threads of the processes together, in nanoseconds. Threads that have ended do not count.
    package static func nanoseconds(of pids: [Int]) throws(BenchError) -> UInt64 {
        var total: UInt64 = 0
        for pid in pids { total += try nanoseconds(of: pid) }
        return total
    }

    /// Of the calling thread.
    package static var ofThisThread: UInt64 {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return UInt64(time.tv_sec) * 1_000_000_000 + UInt64(time.tv_nsec)
    }

    private static func nanoseconds(of pid: Int) throws(BenchError) -> UInt64 {
        let folder = "/proc/\(pid)/task"
        guard let names = BlockingFile.names(in: folder) else {
            throw BenchError("there is no process \(pid) on this machine: -server-pid and -against-pid need its pid")
        }
        var (total, threads): (UInt64, Int) = (0, 0)
        for name in names where Int(name) != nil {
            guard let text = BlockingFile.text(at: "\(folder)/\(name)/schedstat"), let time = UInt64(text.prefix { $0 != " " })
            else { continue }
            total += time
            threads += 1
        }
        guard threads > 0 else { throw BenchError("this system does not count processor time in \(folder)/*/schedstat") }
        return total
    }
}
