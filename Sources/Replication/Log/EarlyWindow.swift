import TorcBase
import TorcModel

/// The writes that a leader has answered and not yet committed, which a failover can lose.
package struct EarlyWindow: ~Copyable {
    /// One for each request, oldest first.
    private var requests: Deque<(version: Version, at: Instant, writeCount: Int)> = Deque()
    package private(set) var writeCount: Int = 0

    package func age(at now: Instant) -> Duration { requests.first.map { now.since($0.at) } ?? .zero }

    package mutating func add(writeCount count: Int, of version: Version, at now: Instant) {
        requests.append((version, now, count))
        writeCount += count
    }

    package mutating func remove(through commit: Version) {
        while let first = requests.first, first.version <= commit { writeCount -= requests.popFirst()?.writeCount ?? 0 }
    }
}
