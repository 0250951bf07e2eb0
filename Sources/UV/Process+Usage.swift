import CTorcUV
import Glibc

/// What the process has used of its machine, and what that is.
extension Process {
    /// Linux's numbers.
    package enum Whose: Int32, Sendable { case process = 0, children = -1, thread = 1 }

    package struct Usage: Sendable {
        /// In microseconds.
        package var userTime: Int64 = 0
        package var systemTime: Int64 = 0
        /// The most memory that it has had at a time; of the process alone.
        package var residentBytesMax = 0
        /// Those that needed no read from a disk.
        package var pageFaults: Int = 0
    }

    package static func usage(of whose: Whose) -> Usage {
        var usage = rusage()
        guard getrusage(whose.rawValue, &usage) == 0 else { return Usage() }
        return Usage(
            userTime: usage.ru_utime.microseconds, systemTime: usage.ru_stime.microseconds,
            residentBytesMax: Int(usage.ru_maxrss) << 10, pageFaults: Int(usage.ru_minflt))
    }

    /// Of the machine.
    package static var machineBytes: UInt64 { uv_get_total_memory() }

    /// Such as `Linux 6.1.0 x86_64`.
    package static var system: String {
        var name = uv_utsname_t()
        guard uv_os_uname(&name) == 0 else { return "" }
        return [text(of: &name.sysname), text(of: &name.release), text(of: &name.machine)].joined(separator: " ")
    }

    /// Where its program lies.
    package static var path: String {
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: 4_096) { buffer in
            var count = buffer.count
            guard let start = buffer.baseAddress, uv_exepath(start, &count) == 0 else { return "" }
            return String(decoding: UnsafeRawBufferPointer(start: start, count: count), as: UTF8.self)
        }
    }

    private static func text<T>(of field: inout T) -> String {
        withUnsafeBytes(of: &field) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
    }
}

extension timeval {
    fileprivate var microseconds: Int64 { Int64(tv_sec) * 1_000_000 + Int64(tv_usec) }
}
