import Glibc
import TorcBase
import TorcModel
import TorcProtocol

/// Writes what happens to stderr, one line each: `2026-11-21T09:00:00.123Z INFO message`, or one JSON object.
package struct Logger: Sendable {
    package enum Level: String, Comparable, CaseIterable, Sendable {
        case debug, info, warning, error

        private var rank: Int {
            switch self {
            case .debug: 0
            case .info: 1
            case .warning: 2
            case .error: 3
            }
        }

        package static func < (left: Level, right: Level) -> Bool { left.rank < right.rank }
    }

    package enum Format: String, CaseIterable, Sendable {
        case text, json
    }

    private let level: Level
    private let format: Format
    package private(set) var recent: RecentLog? = RecentLog()

    package init(level: Level, format: Format) {
        self.level = level
        self.format = format
    }

    /// For text that a client has supplied. It may hold values, so it must stay out of support files.
    package var unrecorded: Logger {
        var logger: Logger = self
        logger.recent = nil
        return logger
    }

    package func debug(_ message: @autoclosure () -> String) { write(.debug, message()) }
    package func info(_ message: @autoclosure () -> String) { write(.info, message()) }
    package func warning(_ message: @autoclosure () -> String) { write(.warning, message()) }
    package func error(_ message: @autoclosure () -> String) { write(.error, message()) }

    private func write(_ level: Level, _ message: @autoclosure () -> String) {
        guard level >= self.level else { return }
        let line: String = line(level, message(), at: Logger.now())
        recent?.append(line)
        Logger.emit(line, to: STDERR_FILENO)
    }

    /// The line, without its newline.
    package func line(_ level: Level, _ message: String, at time: Timestamp) -> String {
        let time = time.rfc3339
        switch format {
        case .text:
            return "\(time) \(level.rawValue.uppercased()) \(VisibleText.line(message))"
        case .json:
            var object: JSONObject = JSONObject()
            object.add("time", time)
            object.add("level", level.rawValue)
            object.add("message", message)
            return String(decoding: object.closed, as: UTF8.self)
        }
    }

    /// One write for the line, so that lines of several processes do not mix.
    package static func emit(_ line: String, to descriptor: Int32) { BlockingWrite.text(line + "\n", to: descriptor) }

    private static func now() -> Timestamp {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Timestamp(milliseconds: UInt64(max(0, time.tv_sec)) * 1_000 + UInt64(time.tv_nsec) / 1_000_000)
    }
}
