import Glibc

/// Holds a stream of bytes to a rate, by waiting.
package struct Pace {
    private let bytesPerSecond: Int
    /// When what has passed so far may be done.
    private var due = ContinuousClock.now

    /// - Parameter bytesPerSecond: 0: as fast as it can.
    package init(bytesPerSecond: Int) { self.bytesPerSecond = bytesPerSecond }

    package mutating func pass(_ bytes: Int) {
        let wait: Double = delay(for: bytes) / .milliseconds(1)
        if wait >= 1 { poll(nil, 0, Int32(clamping: Int(wait))) }
    }

    /// As `pass`, but leaves the waiting to the caller.
    package mutating func delay(for bytes: Int) -> Duration {
        guard bytesPerSecond > 0 else { return .zero }
        let now = ContinuousClock.now
        // What was not used is not made up for.
        due = max(due, now) + .microseconds(Int64(Double(bytes) / Double(bytesPerSecond) * 1_000_000))
        return due - now
    }
}
