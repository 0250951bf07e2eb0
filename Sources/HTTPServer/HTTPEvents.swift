import TorcBase
import TorcConnections
import TorcProtocol
import TorcUV

/// Streams the ring's status to its watchers every second (`GET /cluster/events`, docs/reference/admin-api.md).
///
/// The status is requested once for all watchers, through one of their connections, and only while there are any.
///
/// Invariant: each event is a full snapshot. So a slow watcher can skip events, and at most the latest ones are buffered for it.
final class HTTPEvents {
    /// The time between status requests.
    var interval = Duration.seconds(1)
    private unowned let http: HTTPNode
    private var clients: Clients { http.clients }
    /// By connection index, each with the number of the last `leaders` event that it was sent.
    private var watchers: [Int: (conversation: HTTPConversation, leaders: Int)] = [:]
    private var timer: Timer?
    /// The connection whose status request is in flight.
    private var asker: Int?
    /// The latest event of each kind; empty until the first watcher's status has arrived.
    private var cluster: [UInt8] = []
    private var leaders: (number: Int, event: [UInt8]) = (0, [])

    init(_ http: HTTPNode) {
        self.http = http
        timer = Timer(clients.loop) { [unowned self] in onTick() }
    }

    /// The first event, which names this node.
    var greeting: [UInt8] {
        var node = JSONObject()
        node.add("id", clients.node.text)
        node.add("version", Product.version)
        return Self.event("node", node.line)
    }

    func add(_ conversation: HTTPConversation) {
        if watchers.isEmpty { timer?.start(after: .zero, every: interval) }
        watchers[conversation.place] = (conversation, 0)
        sendEvents(to: conversation.place)
    }

    func remove(_ place: Int) {
        guard watchers.removeValue(forKey: place) != nil else { return }
        if asker == place { asker = nil }
        guard watchers.isEmpty else { return }
        timer?.stop()
        cluster = []
    }

    func close() {
        timer?.close()
        timer = nil
        watchers = [:]
    }

    private func onTick() {
        endStuck()
        guard asker == nil, let (place, watcher) = watchers.first(where: { isListening($0.key) }) else { return }
        asker = place
        watcher.conversation.askDesk(.last, .events) { $0.requestStatus(token: $1) }
    }

    /// Closes watchers that have stopped reading, since they count against the connection limit.
    private func endStuck() {
        let now = clients.loop.turnTime
        for place in watchers.keys where !isListening(place) {
            guard let connection = clients.connection(at: place) else { continue }
            if now - min(now, connection.lastTaken) >= http.patience.body { connection.close() }
        }
    }

    /// True if the watcher has read everything that it was sent.
    private func isListening(_ place: Int) -> Bool { clients.connection(at: place)?.unreadBytes == 0 }

    // MARK: Sending

    /// The ring has answered.
    /// - Parameter text: the same JSON as for `GET /cluster`.
    func publish(_ text: [UInt8]) {
        asker = nil
        cluster = Self.event("cluster", text)
        if let ring = clients.ring {
            let event = Self.event("leaders", SlotRuns(ring).text)
            if event != leaders.event { leaders = (leaders.number + 1, event) }
        }
        for place in Array(watchers.keys) { sendEvents(to: place) }
    }

    private func sendEvents(to place: Int) {
        guard let watcher = watchers[place], !cluster.isEmpty, isListening(place) else { return }
        watcher.conversation.sayMore(cluster)
        guard watcher.leaders != leaders.number else { return }
        watchers[place]?.leaders = leaders.number
        watcher.conversation.sayMore(leaders.event)
    }

    /// - Parameter text: one line, with or without a newline.
    private static func event(_ name: String, _ text: [UInt8]) -> [UInt8] {
        Array("event: \(name)\ndata: ".utf8) + text + (text.last == UInt8(ascii: "\n") ? "\n" : "\n\n").utf8
    }
}
