import Glibc
import Synchronization
import TorcBase

/// Where answers go: results on stdout, what went wrong on stderr.
package struct Printer {
    /// Names itself in front of errors; not in the REPL, where it is clear who speaks.
    package let names: Bool
    /// Which line of the input is carried out; 0: there is no input of several.
    package var inputLine = 0
    /// A terminal could take control characters in a value as commands: there they are shown, not sent.
    private let isTerminal = isatty(STDOUT_FILENO) == 1

    private static let hasTimestamps: Atomic<Bool> = Atomic(false)

    /// From now on, every line of this process begins with the time in UTC. That is for a command whose output is a log.
    package static func beginTimestamps() { hasTimestamps.store(true, ordering: .relaxed) }

    package init(names: Bool) { self.names = names }

    package func line(_ text: String) { line(Array(text.utf8)) }

    package func line(_ bytes: [UInt8]) {
        write(isTerminal ? VisibleText.lines(bytes) : bytes, to: STDOUT_FILENO)
    }

    package func error(_ text: String) {
        let place = inputLine > 0 ? "line \(inputLine): " : ""
        write(VisibleText.lines(Array(((names ? "torc: " : "") + place + text).utf8)), to: STDERR_FILENO)
    }

    private func write(_ line: [UInt8], to descriptor: Int32) {
        let start: [UInt8] = Self.hasTimestamps.load(ordering: .relaxed) ? Array(UTCTime.text("%Y-%m-%dT%H:%M:%SZ ").utf8) : []
        BlockingWrite.all(start + line + [0x0A], to: descriptor)
    }
}
