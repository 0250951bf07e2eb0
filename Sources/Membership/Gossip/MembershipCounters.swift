import TorcBase

/// Totals since the start, for metrics and tests only.
package struct MembershipCounters: Equatable, Sendable {
    package var packetsSent = 0
    package var bytesSent = 0
    package var packetsReceived = 0

    /// Dropped packets, by reason.
    package var oversized = 0
    package var notAPacket = 0
    package var unknownVersion = 0
    package var damaged = 0
    package var foreignRing = 0
    package var malformed = 0
    /// From this node's own id.
    package var fromSelf = 0
    /// The ring has a later record of the sender: it has an old disk or incarnation, was forgotten, or the packet was delayed.
    package var outdatedSender = 0

    package var probes = 0
    package var probesFailed = 0
    /// From the first ping to the answer to it.
    package var probeTimes = DurationHistogram()
    package var suspicions = 0
    package var deaths = 0
    /// How often the process found that it had been paused.
    package var pauses = 0

    package var dropped: Int {
        oversized + notAPacket + unknownVersion + damaged + foreignRing + malformed + fromSelf
            + outdatedSender
    }
}
