import TorcBase

/// Nodes whose network loses some packets, and what that does to a TCP stream.
struct PacketDamage {
    private static let lossPermille: Int = 200
    private static let bytesMax: Int = 1_400
    /// Linux's shortest retransmission timeout. It doubles with each further loss.
    private static let retransmission: Duration = .milliseconds(200)

    private var lossyUntil: [Int: Instant] = [:]
    private var narrowUntil: [Int: Instant] = [:]

    mutating func losePackets(of node: Int, until: Instant) { lossyUntil[node] = max(until, lossyUntil[node] ?? until) }
    mutating func loseLargePackets(of node: Int, until: Instant) { narrowUntil[node] = max(until, narrowUntil[node] ?? until) }

    /// When the latest damage ends.
    var end: Instant { (Array(lossyUntil.values) + narrowUntil.values).max() ?? .zero }

    func affects(_ node: Int, now: Instant) -> Bool { now < max(lossyUntil[node] ?? .zero, narrowUntil[node] ?? .zero) }

    /// When a packet that is first sent `now` gets through. A datagram is lost if that is later.
    func passage(bytes: Int, from: Int, to: Int, now: Instant, _ random: inout Random) -> Instant {
        var time: Instant = bytes > Self.bytesMax ? max(now, narrowUntil[from] ?? now, narrowUntil[to] ?? now) : now
        var timeout: Duration = Self.retransmission
        while let end = lossyUntil[from], time < end, random.chance(permille: Self.lossPermille) {
            (time, timeout) = (min(time + timeout, end), timeout * 2)
        }
        return time
    }
}
