import TorcBase
import TorcConnections
import TorcProtocol
import TorcUV

/// Tells those who watch the ring how it is, each second (`GET /cluster/events`, docs/http-admin.md).
///
/// However many they are, the ring is asked once, in the name of one of them. While there is nobody it is not asked.
///
/// Invariant: an event says all of its kind. So who reads slowly may miss some, and never has more than the last ones waiting.
final class HTTPEvents {
    /// From one question to the next.
    var interval = Duration.seconds(1)
    private unowned let http: HTTPNode
    private var clients: Clients { http.clients }
    /// By connection index, each with the number of the last `leaders` event that it was sent.
    private var watchers: [Int: (conversation: HTTPConversation, leaders: Int)] = [:]
    private var timer: Timer?
    /// In whose name the ring is being asked.
    private var asker: Int?
    /// The latest event of each kind; empty: there was none since somebody watches.
    private var cluster: [UInt8] = []
    private var leaders: (number: Int, event: [UInt8]) = (0, [])

    init(_ http: HTTPNode) {
        self.http = http
        timer = Timer(clients.loop) { [unowned self] in onTick() }
    }

    /// Who speaks.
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

    /// The end.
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

    /// A client that takes nothing keeps a place from others.
    private func endStuck() {
        let now = clients.loop.turnTime
        for place in watchers.keys where !isListening(place) {
            guard let connection = clients.connection(at: place) else { continue }
            if now - min(now, connection.lastTaken) >= http.patience.body { connection.close() }
        }
    }

    /// Whether it has taken all that it was told.
    private func isListening(_ place: Int) -> Bool { clients.connection(at: place)?.unreadBytes == 0 }

    // MARK: Telling

    /// The ring has answered.
    /// - Parameter text: what `GET /cluster` says too.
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

    /// - Parameter text: one line, with or without its end.
    private static func event(_ name: String, _ text: [UInt8]) -> [UInt8] {
        Array("event: \(name)\ndata: ".utf8) + text + (text.last == UInt8(ascii: "\n") ? "\n" : "\n\n").utf8
    }
}
