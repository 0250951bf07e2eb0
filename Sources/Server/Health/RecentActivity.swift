import TorcBase

/// Counters as they were 10 to 20 seconds ago, so that a checkup judges the present and not the time since the start.
struct RecentActivity {
    struct Counters {
        var syncs: UInt64 = 0
        var syncNanoseconds: UInt64 = 0
        var packetsSent: Int = 0
        var packetsReceived: Int = 0
        var requestsShed: UInt64 = 0
        var lockWaits: UInt64 = 0
    }

    private static let interval: Duration = .seconds(10)

    private(set) var earlier: Counters = Counters()
    private var latest: Counters = Counters()
    private var dueAt: Instant = .zero

    mutating func onTick(now: Instant, _ read: () -> Counters) {
        guard now >= dueAt else { return }
        (earlier, latest, dueAt) = (latest, read(), now + Self.interval)
    }
}
