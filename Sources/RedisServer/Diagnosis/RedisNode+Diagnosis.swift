import TorcProtocol
import TorcRedis
import TorcRequests

/// This node's part of SLOWLOG, LATENCY and MONITOR.
extension RedisNode {
    /// A longer line reaches the monitors of other nodes cut short.
    private static let monitorLineBytesMax: Int = 1 << 20

    /// At the end of a turn.
    /// - Returns: true if some commands are still being timed.
    func settleTimes() -> Bool {
        guard !diagnosis.timed.isEmpty else { return false }
        let now: UInt64 = clients.loop.now
        diagnosis.timed.removeAll { !$0.timer.endTurn(at: now) }
        return !diagnosis.timed.isEmpty
    }

    func showToMonitors(_ command: RESPCommand, of conversation: RedisConversation) {
        guard !CommandTable.pages[conversation.session.lastCommand].flags.contains("admin") else { return }
        let time = clients.loop.walltime
        let fraction = String(1_000 + time % 1_000).dropFirst()
        publish(
            monitorLine:
                "\(time / 1_000).\(fraction)000 [\(conversation.session.database.number) \(conversation.address)]\(command.quoted)"
        )
    }

    /// A second MONITOR has no reply, as in Redis.
    func takeMonitor(of conversation: RedisConversation, _ writer: inout RESPWriter) {
        guard !conversation.session.listening.contains(.monitor), let subscriber = conversation.beginListening() else { return }
        conversation.session.listening.insert(.monitor)
        channels.deliveries.close(diagnosis.monitors)
        diagnosis.monitors.add(subscriber)
        onMonitorsChanged()
        conversation.awaitOtherNodes()
        writer.ok()
    }

    func removeMonitor(_ subscriber: Subscriber) {
        channels.deliveries.close(diagnosis.monitors)
        diagnosis.monitors.remove(subscriber)
        onMonitorsChanged()
    }

    private func onMonitorsChanged() {
        updateTakesPlain()
        channels.router?.onInterest(in: .monitor, subscribers: redirects ? 0 : diagnosis.monitors.members.count)
    }

    /// Sends a line about a command of this node to the monitors of all nodes.
    func publish(monitorLine line: String) {
        deliver(monitorLine: line)
        guard diagnosis.hasRemoteMonitors else { return }
        Array(line.utf8.prefix(Self.monitorLineBytesMax)).withUnsafeBytes { _ = channels.router?.publish($0, on: .monitor) }
    }

    func deliver(monitorLine line: String) {
        guard !diagnosis.monitors.members.isEmpty else { return }
        channels.deliveries.open(diagnosis.monitors)
        diagnosis.monitors.gather(line: line)
    }

    /// The diagnosis, after recording all commands that have been answered.
    var settledDiagnosis: Diagnosis {
        _ = settleTimes()
        return diagnosis
    }

    package func slowCommands(latest count: Int) -> [SlowCommand] { settledDiagnosis.slowLog.commands(latest: count) }

    /// - Returns: a row with the name of each event that had samples.
    func resetLatencies(_ command: RESPCommand, isDryRun: Bool) -> [ReplyRow] {
        let named: Set<String> = Set((2..<command.count).map { command.slice($0).text })
        let events: [String] = diagnosis.latencies.keys.filter { named.isEmpty || named.contains($0) }
        if !isDryRun { for event in events { diagnosis.latencies[event] = nil } }
        return events.map { ReplyRow(bytes: Array($0.utf8)) }
    }
}
