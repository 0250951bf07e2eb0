import TorcBase

/// Finds the messages that were under way much longer than is usual on a link: in the network, in a full socket, or while a node stood still.
///
/// Each side stamps what it sends with its monotonic time. The receiver's time less that stamp is the delay plus an unknown offset of the
/// two clocks. Its recent minimum stands for no delay, as in LEDBAT (RFC 6817), so the clocks may differ and drift.
struct LinkDelay {
    /// A stamp also serves for the messages of the next turns, which then seem older by up to this much.
    private static let stampInterval: Duration = .milliseconds(10)
    /// In microseconds. It is below `AbandonedRequests.waitMin`, so a request is late before its client can give up.
    private static let lateAfter: Int64 = 50_000
    /// A delay that lasts for two windows becomes the usual one.
    private static let window: Duration = .seconds(2)

    private var ownStamp: Instant?
    private var peerStamp: Instant?
    private var usualOffset: Int64 = .max
    private var leastOffsetInWindow: Int64 = .max
    private var windowStart: Instant = .zero

    /// Call this before the first message of a turn.
    /// - Returns: the stamp to send, if one is due.
    mutating func stamp(at now: Instant) -> Instant? {
        if let ownStamp, now.since(ownStamp) < Self.stampInterval { return nil }
        ownStamp = now
        return now
    }

    mutating func onStamp(_ stamp: Instant, arrivedAt now: Instant) {
        let offset: Int64 = Self.offset(of: now, from: stamp)
        peerStamp = stamp
        (usualOffset, leastOffsetInWindow) = (min(usualOffset, offset), min(leastOffsetInWindow, offset))
        guard now.since(windowStart) >= Self.window else { return }
        (usualOffset, leastOffsetInWindow, windowStart) = (leastOffsetInWindow, offset, now)
    }

    /// Whether a message that arrives now has been delayed.
    func isLate(at now: Instant) -> Bool {
        peerStamp.map { Self.offset(of: now, from: $0) &- usualOffset >= Self.lateAfter } ?? false
    }

    private static func offset(of now: Instant, from stamp: Instant) -> Int64 {
        Int64(bitPattern: now.microseconds &- stamp.microseconds)
    }
}
