import TorcBase
import TorcCoordination
import TorcModel

/// When each peer was last heard, and for how long this node has been without a majority.
final class ReachWatch {
    /// Every link carries a keep-alive four or five times a second.
    static let quietMax: Duration = .milliseconds(500)
    /// A longer gap between two ticks is a pause of this node, which says nothing about its peers.
    private static let tickMax: Duration = .milliseconds(200)
    /// Walking all slots is expensive, so its result is reused for this long while the same members are unheard.
    private static let verdictLifetime: Duration = .seconds(1)

    private var heardAt: NodeTable<Instant> = NodeTable()
    private var lastTick: Instant = .zero
    private var nextTickAt: Instant = .zero
    private var resumedAt: Instant = .zero
    private var timeWithoutMajority: Duration = .zero
    private var verdict: (isolation: Isolation, isCutOff: Bool, at: Instant)?

    /// - Parameter linkSilence: of the open link to `node`; nil: there is none.
    /// - Returns: for how long `node` has not been heard on any link. For a new node, the time since it became known.
    func silence(of node: NodeID, linkSilence: Duration?, now: Instant) -> Duration {
        if let linkSilence {
            heardAt[node] = Instant(microseconds: now.microseconds - min(linkSilence.wholeMicroseconds, now.microseconds))
        } else if heardAt[node] == nil {
            heardAt[node] = now
        }
        return silence(of: node, now: now)
    }

    /// As of the last tick.
    func silence(of node: NodeID, now: Instant) -> Duration { now.since(heardAt[node] ?? now) }

    /// Calls `decide` unless it has answered for the same unheard members a moment ago.
    func isCutOff(_ isolation: Isolation, now: Instant, decide: () -> Bool) -> Bool {
        if let verdict, verdict.isolation == isolation, now.since(verdict.at) < Self.verdictLifetime { return verdict.isCutOff }
        let isCutOff = decide()
        verdict = (isolation, isCutOff, now)
        return isCutOff
    }

    /// True during the first moments after a pause of this node, while it reads what waited for it.
    func hasJustResumed(now: Instant) -> Bool { isTickLate(now: now) || now.since(resumedAt) < Self.tickMax }

    /// Keeps the longer gap between an idle node's ticks from being mistaken for a pause.
    func expectTick(at time: Instant) { nextTickAt = time }

    private func isTickLate(now: Instant) -> Bool { now.since(nextTickAt) > Self.tickMax - TickSchedule.interval }

    /// - Returns: for how long this node has been running without a majority.
    func onTick(hasMajority: Bool, now: Instant) -> Duration {
        timeWithoutMajority = hasMajority ? .zero : timeWithoutMajority + min(now.since(lastTick), Self.tickMax)
        if isTickLate(now: now) { resumedAt = now }
        (lastTick, nextTickAt) = (now, now + TickSchedule.interval)
        return timeWithoutMajority
    }
}
