/// Which counters of one sender have been seen. Those more than 63 behind the highest count as seen.
struct ReplayWindow {
    private var highest: UInt64 = 0
    /// Bit n stands for `highest - n`.
    private var seen: UInt64 = 0

    /// - Returns: true at most once for each counter.
    mutating func admit(_ counter: UInt64) -> Bool {
        if counter > highest {
            seen <<= counter - highest
            highest = counter
        }
        let bit: UInt64 = 1 << (highest - counter)
        defer { seen |= bit }
        return bit & ~seen != 0
    }
}
