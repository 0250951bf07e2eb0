/// What SLOWLOG, LATENCY and MONITOR keep at one node.
final class Diagnosis {
    var slowLog = SlowLog()
    /// In milliseconds; 0 turns the latency monitor off.
    var latencyThreshold: Int64 = 0
    /// By the name of the event.
    var latencies: [String: LatencyHistory] = [:]
    let monitors = Audience()
    /// True while another node has a monitor.
    var hasRemoteMonitors: Bool = false
    /// The conversations whose commands are being timed, each listed once.
    var timed: [RedisConversation] = []

    var isMonitored: Bool { hasRemoteMonitors || !monitors.members.isEmpty }
    var isTiming: Bool { slowLog.threshold >= 0 || latencyThreshold > 0 }

    /// True if an operator has asked for details. Only then do GET and SET leave their fast path, which keeps no arguments and
    /// reads no clock.
    var looksAtAll: Bool {
        isMonitored || latencyThreshold > 0 || (0..<SlowLog.usualThreshold).contains(slowLog.threshold)
    }

    /// - Parameter wallTime: in milliseconds.
    func note(_ event: String, microseconds: Int64, at wallTime: @autoclosure () -> UInt64) {
        guard latencyThreshold > 0, microseconds / 1_000 >= latencyThreshold else { return }
        latencies[event, default: LatencyHistory()].note(microseconds / 1_000, at: Int64(wallTime() / 1_000))
    }
}
