/// The share of a turn that one command may use on the node's loop.
///
/// The clock is read after every so many steps of work (`Context.spend`), and the first reading only starts it. So a small command is
/// never interrupted, not even if the system takes the processor away from it.
struct TimeShare {
    static let microsecondsMax: UInt64 = 1_500

    private var startedAt: UInt64?
    private(set) var isUsedUp: Bool = false
    /// True if the command was more than a small one.
    private(set) var wasTested: Bool = false

    mutating func look(at microseconds: UInt64) {
        guard let startedAt else { return startedAt = microseconds }
        wasTested = true
        if microseconds &- startedAt >= Self.microsecondsMax { isUsedUp = true }
    }

    mutating func useUp() { isUsedUp = true }
}
