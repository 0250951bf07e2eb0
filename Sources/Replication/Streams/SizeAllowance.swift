import TorcBase

/// The extra time that a node grants while large messages or writes, or work on many slots, pass through it.
///
/// It applies to all requests of the node, not only to the large one: small requests wait behind it on the same links, and a small
/// request may have a large answer. It is proportional to the largest recent transfer, so a lost majority is still reported soon.
package struct SizeAllowance {
    /// Smaller transfers fit into the usual timeouts.
    static let bytesMin: Int = 4 << 20
    /// What a transfer is assumed to achieve at least, over all its hops and disks: 16 MiB a second.
    private static let microsecondsPerKiB: Int = 61
    /// A transaction over fewer slots fits into the usual timeouts.
    private static let slotsMin: Int = 1_024
    /// Each slot of a transaction costs several requests and log entries, however little data it has.
    private static let microsecondsPerSlot: Int = 1_000
    private static let spanMax: Duration = .seconds(60)

    /// Each has a shorter span and a later end than the one before it.
    private var grants: [(span: Duration, end: Instant)] = []

    package var span: Duration { grants.first?.span ?? .zero }

    /// A transfer of `bytes` has begun, or is still going on.
    /// - Parameter timeout: the timeout of a request.
    mutating func note(bytes: Int, now: Instant, timeout: Duration) {
        guard bytes >= Self.bytesMin else { return }
        grant(min(.microseconds(bytes / 1_024 * Self.microsecondsPerKiB), Self.spanMax), now: now, timeout: timeout)
    }

    /// A transaction holds so many slots, and its coordinator is still at work.
    mutating func note(slots: Int, now: Instant, timeout: Duration) {
        if slots >= Self.slotsMin { grant(.microseconds(slots * Self.microsecondsPerSlot), now: now, timeout: timeout) }
    }

    mutating func grant(_ span: Duration, now: Instant, timeout: Duration) {
        let end: Instant = now + span + timeout
        grants.removeAll { $0.span <= span }
        if grants.last.map({ $0.end < end }) ?? true { grants.append((span, end)) }
    }

    mutating func expire(now: Instant) {
        while let first = grants.first, first.end <= now { grants.removeFirst() }
    }
}
