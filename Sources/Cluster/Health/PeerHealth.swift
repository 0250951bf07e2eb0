import TorcBase
import TorcModel
import TorcWire

/// What the probes show of one process of another node. A restart gets a new one.
struct PeerHealth {
    /// What a peer has said counts for this long.
    private static let probeLifetime: Duration = .seconds(5)
    /// The shortest of so many first round trips is taken for the peer's distance,
    private static let distanceSamples: Int = 8
    /// up to that of the other side of the earth.
    private static let distanceMax: Duration = .milliseconds(350)
    /// The number of probes that `smoothedRoundTrip` mostly reflects.
    private static let smoothing: Int = 16

    let life: UInt64
    var rounds: SlowRounds = SlowRounds()
    var probation: Probation = Probation()
    /// The longest round trip of the latest round that had any, without the time that distance, work and traffic explain.
    private(set) var lag: Duration = .zero
    /// A moving average over a few seconds, for the dashboard. It includes the time that probes wait for a busy loop.
    private(set) var smoothedRoundTrip: Duration?
    private var distance: Duration = distanceMax
    private var echoCount: Int = 0
    private var newLag: Duration?
    private var latest: (probe: HealthProbe, at: Instant)?
    private var unanswered: (probe: HealthProbe, at: Instant)?

    init(life: UInt64) { self.life = life }

    mutating func onProbe(_ probe: HealthProbe, now: Instant) {
        if let echo = probe.echo {
            let roundTrip: Duration = now.since(echo.sentAt) - echo.excused
            echoCount += 1
            let sample: Duration = max(.zero, roundTrip)
            smoothedRoundTrip = smoothedRoundTrip.map { $0 + (sample - $0) / min(echoCount, Self.smoothing) } ?? sample
            if echoCount <= Self.distanceSamples { distance = max(.zero, min(distance, roundTrip)) }
            // A busy loop reads a probe late, and may send its next probe just before. So the work of two probes counts.
            newLag = max(newLag ?? .zero, roundTrip - distance - probe.work - (latest?.probe.work ?? .zero))
        }
        latest = (probe, now)
        unanswered = unanswered ?? latest
    }

    /// - Parameter queued: of the probe that will carry it.
    mutating func takeEcho(queued: Duration, now: Instant) -> HealthProbe.Echo? {
        unanswered.take().map { HealthProbe.Echo(sentAt: $0.probe.sentAt, excused: now.since($0.at) + $0.probe.queued + queued) }
    }

    /// - Returns: false if no echo has come in this round.
    mutating func endRound() -> Bool {
        guard let new = newLag.take() else { return false }
        lag = new
        return true
    }

    func currentProbe(now: Instant) -> HealthProbe? { latest.flatMap { now.since($0.at) < Self.probeLifetime ? $0.probe : nil } }
}
