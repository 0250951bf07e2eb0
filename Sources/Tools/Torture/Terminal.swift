import Glibc
import TorcBase

/// Writing at once, past the buffers of the C library.
enum Terminal {
    static func say(_ line: String) { BlockingWrite.text(line + "\n", to: STDOUT_FILENO) }
    static func complain(_ line: String) { BlockingWrite.text("\(TortureCommand.program): \(line)\n", to: STDERR_FILENO) }
}
