import TorcProtocol
import TorcRedis

/// SLOWLOG, LATENCY and MONITOR: all of this node, and of its Redis clients.
extension RedisNode {
    /// At the end of a turn.
    /// - Returns: whether the time of some commands runs on.
    func settleTimes() -> Bool {
        guard !diagnosis.timed.isEmpty, let now = clients?.loop.now else { return false }
        diagnosis.timed.removeAll { conversation in
            conversation.settleTimes(at: now)
            conversation.timed.isListed = !conversation.timed.items.isEmpty
            return !conversation.timed.isListed
        }
        return !diagnosis.timed.isEmpty
    }

    /// A second MONITOR has no reply, as in Redis.
    func takeMonitor(of conversation: RedisConversation, _ writer: inout RESPWriter) {
        guard !conversation.session.listening.contains(.monitor), let subscriber = conversation.beginListening() else { return }
        conversation.session.listening.insert(.monitor)
        channels.deliveries.close(diagnosis.monitors)
        diagnosis.monitors.add(subscriber)
        updateTakesPlain()
        writer.ok()
    }

    func removeMonitor(_ subscriber: Subscriber) {
        channels.deliveries.close(diagnosis.monitors)
        diagnosis.monitors.remove(subscriber)
        updateTakesPlain()
    }

    func takeSlowLog(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        _ = settleTimes()
        switch (command.slice(1).text.lowercased(), command.count) {
        case ("len", 2): writer.integer(diagnosis.slowLog.count)
        case ("reset", 2):
            diagnosis.slowLog.removeAll()
            writer.ok()
        case ("get", ...3):
            guard let count = command.count == 3 ? command.slice(2).integer : 10, count >= -1 else {
                throw RedisFault("ERR count should be greater than or equal to -1")
            }
            diagnosis.slowLog.write(latest: count == -1 ? .max : Int(count), to: &writer)
        default: throw .unknownForm(command.slice(1), of: "SLOWLOG")
        }
    }

    func takeLatency(_ command: RESPCommand, _ writer: inout RESPWriter) throws(RedisFault) {
        let events = diagnosis.latencies.sorted { $0.key < $1.key }
        switch (command.slice(1).text.lowercased(), command.count) {
        case ("latest", 2):
            writer.array(events.count)
            for (name, history) in events {
                writer.array(4)
                writer.bulk(name)
                writer.integer(history.samples.last?.seconds ?? 0)
                writer.integer(history.samples.last?.milliseconds ?? 0)
                writer.integer(history.worst)
            }
        case ("history", 3):
            let samples = diagnosis.latencies[command.slice(2).text]?.samples ?? []
            writer.array(samples.count)
            for sample in samples {
                writer.array(2)
                writer.integer(sample.seconds)
                writer.integer(sample.milliseconds)
            }
        case ("reset", _):
            let names = command.count == 2 ? events.map(\.key) : (2..<command.count).map { command.slice($0).text }
            writer.integer(names.count { diagnosis.latencies.removeValue(forKey: $0) != nil })
        default: throw .unknownForm(command.slice(1), of: "LATENCY")
        }
    }
}
