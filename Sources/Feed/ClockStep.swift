import TorcModel

/// How the ring's time has moved from one point of the feed to the next.
package enum ClockStep: Sendable {
    case small
    /// The clock has been set back.
    case back
    /// The clock has been set ahead, or the ring was silent for long.
    case ahead

    /// The leaders' clocks differ by less.
    static let skewMillisecondsMax: UInt64 = 1_000
    /// A failover or a very large transaction takes less.
    private static let silenceMillisecondsMax: UInt64 = 10_000

    package init(from earlier: Timestamp, to later: Timestamp) {
        let (back, ahead): (UInt64, UInt64) = (
            earlier.milliseconds.less(later.milliseconds), later.milliseconds.less(earlier.milliseconds)
        )
        self = back > Self.skewMillisecondsMax ? .back : ahead > Self.silenceMillisecondsMax ? .ahead : .small
    }
}
