import TorcConsole

/// Decides from one sample a second whether the ring keeps up with the source.
struct LagReport {
    enum News { case nothing, routine, caughtUp, fellBehind }

    private static let interval: Duration = .seconds(1)
    private static let samplesPerRoutine: Int = 10

    /// True while the ring has all that the source had at the previous sample.
    private(set) var isCaughtUp: Bool = false
    private(set) var bytes: Int64 = 0
    private(set) var writesPerSecond: Int = 0
    private var last: (source: Int64, writes: Int, time: ContinuousClock.Instant)?
    private var sampleCount: Int = 0

    var isDue: Bool { last.map { .now - $0.time >= Self.interval } ?? true }

    var text: String { "\(Amount.bytes(UInt64(bytes))) behind the source, \(Amount.count(writesPerSecond, "write")) a second" }

    /// - Parameters:
    ///   - source: the offset of the source's replication stream.
    ///   - applied: the offset up to which the ring has it.
    ///   - writes: how many have been applied in all.
    ///   - isInDoubt: there may be writes that the stream does not have.
    mutating func note(source: Int64, applied: Int64, writes: Int, isInDoubt: Bool = false, at now: ContinuousClock.Instant)
        -> News
    {
        let wasCaughtUp: Bool = isCaughtUp
        isCaughtUp = !isInDoubt && applied >= last?.source ?? source
        bytes = max(0, source - applied)
        if let last, now > last.time { writesPerSecond = Int(Double(writes - last.writes) / ((now - last.time) / .seconds(1))) }
        (last, sampleCount) = ((source, writes, now), sampleCount + 1)
        if isCaughtUp != wasCaughtUp { return isCaughtUp ? .caughtUp : .fellBehind }
        return sampleCount % Self.samplesPerRoutine == 0 ? .routine : .nothing
    }
}
