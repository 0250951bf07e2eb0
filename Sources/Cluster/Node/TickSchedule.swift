import TorcBase
import TorcModel

/// Decides when a node ticks. Waking up is most of what an idle node costs, so it ticks less often.
///
///     busy, every 50 ms ── a second without work ──▶ idle, every 250 ms
///            ▲────────── work, or a silent peer ───────────┘
///
/// Idle ticks fall on multiples of the ring's time. The peers' keep-alives then arrive while the node is awake anyway.
///
/// Invariant: a node is busy again in the turn that brings work, and before a peer's silence reaches any timeout. So being idle
/// delays neither a request nor a failover.
package struct TickSchedule {
    package static let interval: Duration = .milliseconds(50)
    /// Also the interval of keep-alives.
    package static let idleInterval: Duration = .milliseconds(250)
    /// A peer that is silent for this long has missed a keep-alive.
    static let silenceMax: Duration = .milliseconds(350)
    private static let idleAfter: Duration = .seconds(1)

    package private(set) var isIdle: Bool = false
    package private(set) var dueAt: Instant
    /// How many intervals the latest tick stands for. Work that is spread over ticks does that many shares.
    package private(set) var intervals: Int = 1
    private var lastAt: Instant
    private var busyAt: Instant
    private var nextIdleAt: Instant = .zero
    private var wasIdleAtLastTick: Bool = false
    private var hasActivity: Bool = false

    package init(now: Instant) { (dueAt, lastAt, busyAt) = (now, now, now) }

    /// Something has happened that may need timers.
    mutating func noteActivity() { hasActivity = true }

    /// Whether the current tick must send a keep-alive on a link that has sent nothing for `gap`.
    package func isKeepAliveDue(after gap: Duration) -> Bool { isIdle || gap + Self.interval >= Self.idleInterval }

    /// - Parameter mayIdle: true if no work waits for a tick, and no peer is silent.
    mutating func onTick(now: Instant, ringTime: Timestamp, mayIdle: Bool) {
        let span: Duration = wasIdleAtLastTick ? min(now.since(lastAt), Self.idleInterval) : Self.interval
        intervals = max(1, Int((span / Self.interval).rounded()))
        if hasActivity || !mayIdle { (busyAt, hasActivity) = (now, false) }
        isIdle = now.since(busyAt) >= Self.idleAfter
        let rest: Duration = Self.idleInterval - .milliseconds(ringTime.milliseconds % Self.idleInterval.wholeMilliseconds)
        // A timer may fire a little early.
        nextIdleAt = now + (rest < Self.interval ? rest + Self.idleInterval : rest)
        (lastAt, dueAt, wasIdleAtLastTick) = (now, isIdle ? nextIdleAt : now + Self.interval, isIdle)
    }

    /// Ends a turn of an idle node.
    /// - Parameter silence: the longest time for which any peer has been silent.
    mutating func endIdleTurn(now: Instant, mayIdle: Bool, silence: Duration) {
        isIdle = mayIdle && !hasActivity
        guard isIdle else { return (busyAt, dueAt) = (now, min(dueAt, max(now, lastAt + Self.interval))) }
        dueAt = min(nextIdleAt, now + (Self.silenceMax - silence))
    }
}
