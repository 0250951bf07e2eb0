import TorcBase

/// Decides how long a node that was degraded or silent may not lead. The quiet period doubles with each relapse.
package struct Probation {
    private static let first: Duration = .seconds(5)
    /// The ring is not settled while a leadership waits for its node, so this also bounds a rolling restart's wait.
    package static let longest: Duration = .seconds(80)
    /// A node that has been well for this long begins with the first period again.
    private static let memory: Duration = .seconds(900)

    private var period: Duration = .zero
    private var lastUnfitAt: Instant = .zero
    private var wasUnfit: Bool = false

    mutating func note(isUnfit: Bool, now: Instant) {
        defer { wasUnfit = isUnfit }
        guard isUnfit else { return }
        if !wasUnfit {
            let isRelapse: Bool = period > .zero && now.since(lastUnfitAt) < Self.memory
            period = isRelapse ? min(period * 2, Self.longest) : Self.first
        }
        lastUnfitAt = now
    }

    func mayLead(now: Instant) -> Bool { now.since(lastUnfitAt) >= period }
}
