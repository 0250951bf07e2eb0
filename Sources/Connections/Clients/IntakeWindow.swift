/// How many bytes of requests a node may have open: as many as it has lately answered in `period`.
///
/// By Little's law, requests then take about that long however many clients send. While the ring keeps up, the window grows each period by
/// the ratio of `period` to the latency.
struct IntakeWindow {
    /// In milliseconds: about a fifth of the request timeout.
    static let period: UInt64 = 400
    static let bytesMin: Int = 4 << 20

    private(set) var openBytes: Int = 0
    private var answered: (current: Int, previous: Int) = (0, 0)
    private var periodStart: UInt64 = 0

    /// - Parameter time: in milliseconds.
    mutating func hasRoom(at time: UInt64) -> Bool {
        advance(to: time)
        return openBytes < max(answered.current, answered.previous, Self.bytesMin)
    }

    mutating func open(_ bytes: Int) { openBytes += bytes }

    mutating func answer(_ bytes: Int, at time: UInt64) {
        advance(to: time)
        (openBytes, answered.current) = (openBytes - bytes, answered.current + bytes)
    }

    /// For requests that say nothing about the ring's rate.
    mutating func forget(_ bytes: Int) { openBytes -= bytes }

    private mutating func advance(to time: UInt64) {
        guard time >= periodStart + Self.period else { return }
        answered = (0, time < periodStart + 2 * Self.period ? answered.current : 0)
        periodStart = time
    }
}
