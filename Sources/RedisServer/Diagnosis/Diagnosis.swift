/// What SLOWLOG, LATENCY and MONITOR keep at one node.
final class Diagnosis {
    var slowLog = SlowLog()
    /// In milliseconds; 0: nothing is kept.
    var latencyThreshold: Int64 = 0
    /// By the name of the event.
    var latencies: [String: LatencyHistory] = [:]
    let monitors = Audience()
    /// True while another node has a monitor.
    var hasRemoteMonitors: Bool = false
    /// Conversations with commands whose time runs, each once.
    var timed: [RedisConversation] = []

    var isMonitored: Bool { hasRemoteMonitors || !monitors.members.isEmpty }
    var isTiming: Bool { slowLog.threshold >= 0 || latencyThreshold > 0 }

    /// Whether somebody has asked for a closer look. Only then plain commands leave their short way, on which nobody keeps their
    /// words or reads a clock.
    var looksAtAll: Bool {
        isMonitored || latencyThreshold > 0 || (0..<SlowLog.usualThreshold).contains(slowLog.threshold)
    }

    /// - Parameter wallTime: in milliseconds.
    func note(_ event: String, microseconds: Int64, at wallTime: @autoclosure () -> UInt64) {
        guard latencyThreshold > 0, microseconds / 1_000 >= latencyThreshold else { return }
        latencies[event, default: LatencyHistory()].note(microseconds / 1_000, at: Int64(wallTime() / 1_000))
    }
}
