/// In which of the latest rounds a peer was clearly slower than the others, and whether that is reason to complain.
///
///     content ── slow in 4 of the last 20 rounds, or silent again within 120 ──▶ complaining
///        ▲─────────────────────── 12 good rounds in a row ─────────────────────────┘
struct SlowRounds {
    private static let window: UInt32 = (1 << 20) - 1
    private static let slowMin: Int = 4
    private static let recovery: UInt32 = (1 << 12) - 1
    private static let silenceMemory: Int = 120

    /// A bit for each round, the latest lowest.
    private var slow: UInt32 = 0
    private var roundsSinceSilence: Int = silenceMemory
    private(set) var isComplaining: Bool = false

    mutating func add(isSlow: Bool) {
        roundsSinceSilence = min(roundsSinceSilence + 1, Self.silenceMemory)
        slow = (slow << 1 | (isSlow ? 1 : 0)) & Self.window
        if slow & Self.recovery == 0, isComplaining { (slow, isComplaining) = (0, false) }
        if slow.nonzeroBitCount >= Self.slowMin { isComplaining = true }
    }

    /// The peer has been silent for long enough to cause a failover. One such outage is no reason to complain, however long it lasts.
    mutating func addSilence() {
        if (1..<Self.silenceMemory).contains(roundsSinceSilence) { isComplaining = true }
        (slow, roundsSinceSilence) = (slow | 1, 0)
    }
}
