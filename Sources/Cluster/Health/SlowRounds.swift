/// In which of the latest rounds a peer was clearly slower than the others, and whether that is reason to complain.
///
///     content ── slow in 4 of the last 20 rounds ──▶ complaining, until 24 rounds in a row are good
///             ── slow in 2, and another node complains ──▶ the same
///             ── slow once within 40 after that ───▶ the same
///             ── silent again within 120 ──────────▶ complaining, until 12 rounds in a row are good
///
/// Packet loss delays only some probes, so a short run of good rounds does not show that it is over.
struct SlowRounds {
    private static let window: UInt32 = (1 << 20) - 1
    private static let slowMin: Int = 4
    private static let secondingMin: Int = 2
    private static let recoveryFromSlowness: Int = 24
    private static let recoveryFromSilence: Int = 12
    private static let relapseMemory: Int = 40
    private static let silenceMemory: Int = 120

    /// A bit for each round, the latest lowest.
    private var slow: UInt32 = 0
    private var goodInARow: Int = 0
    /// How many good rounds in a row end the latest complaint; 0 once that is forgotten.
    private var recovery: Int = 0
    private var roundsSinceSilence: Int = silenceMemory

    var isComplaining: Bool { goodInARow < recovery }

    mutating func add(isSlow: Bool) {
        roundsSinceSilence = min(roundsSinceSilence + 1, Self.silenceMemory)
        slow = (slow << 1 | (isSlow ? 1 : 0)) & Self.window
        goodInARow = isSlow ? 0 : goodInARow + 1
        if isSlow, slow.nonzeroBitCount >= Self.slowMin { recovery = Self.recoveryFromSlowness }
        if goodInARow >= recovery + (recovery == Self.recoveryFromSlowness ? Self.relapseMemory : 0) { recovery = 0 }
    }

    /// Another node complains of the peer. Less evidence is then enough, so that a verdict need not wait for the luckiest link.
    mutating func second() {
        guard recovery == 0, goodInARow < Self.recoveryFromSilence, slow.nonzeroBitCount >= Self.secondingMin else { return }
        recovery = Self.recoveryFromSlowness
    }

    /// The peer has been silent for long enough to cause a failover. One such outage is no reason to complain, however long it lasts.
    mutating func addSilence() {
        if (1..<Self.silenceMemory).contains(roundsSinceSilence) { recovery = max(recovery, Self.recoveryFromSilence) }
        (slow, goodInARow, roundsSinceSilence) = (slow | 1, 0, 0)
    }
}
