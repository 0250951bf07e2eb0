import Synchronization

/// The latest lines of the log, for `torc support`.
package final class RecentLog: Sendable {
    private static let linesMax: Int = 1_000
    private static let lineLengthMax: Int = 1_000

    private let kept: Mutex<[String]> = Mutex([])

    package var lines: [String] { kept.withLock { $0.suffix(Self.linesMax) } }

    package func append(_ line: String) {
        kept.withLock { lines in
            if lines.count == 2 * Self.linesMax { lines.removeFirst(Self.linesMax) }
            lines.append(String(line.prefix(Self.lineLengthMax)))
        }
    }
}
