import TorcModel
import TorcUV

/// Connections to the nodes that lead slots. Requests take the way over the home server until one stands.
extension Session {
    /// Beyond it, the slots of further nodes are served over the home server.
    private static let connectionsMax = 64
    /// At a time: a look-up of a name that hangs keeps one of libuv's four threads.
    private static let openingMax = 2
    /// After a failure the next try waits so long, then twice as long, up to the longest; milliseconds.
    private static let pauseMin: UInt64 = 500
    private static let pauseMax: UInt64 = 15_000

    /// Nil: there is none, but one may be on its way now.
    func connectionToLeader(of slot: Slot) -> Connection? {
        guard let node = map.leader(of: slot) else { return nil }
        if case .open(let connection) = routes[node.id] { return connection }
        openRoute(to: node)
        return nil
    }

    /// - Returns: whether it is on its way, or there.
    @discardableResult
    func openRoute(to node: RingMap.Node) -> Bool {
        var failures = 0
        switch routes[node.id] {
        case nil: break
        case .opening, .open: return true
        case .closed(let retryAt, let count):
            guard now >= retryAt else { return false }
            failures = count
        }
        let opening = routes.values.count { if case .opening = $0 { true } else { false } }
        guard opening < Session.openingMax, connections.count < Session.connectionsMax else { return false }
        let dial = dial(node.address) { [unowned self] outcome in
            // It may have turned out to be the home.
            guard case .opening = routes[node.id] else { return outcome.dismiss() }
            switch outcome {
            case .connected(let stream): prove(node, stream, failures)
            case .failed: closeRoute(to: node.id, after: failures)
            }
        }
        routes[node.id] = .opening(dial)
        return true
    }

    /// Behind an address that is good within the ring there may be something else for this client.
    private func prove(_ node: RingMap.Node, _ stream: Stream, _ failures: Int) {
        let connection = Connection(self, to: node.address, stream, node: node.id, isProven: false)
        connection.failures = failures
        connections.append(connection)
        routes[node.id] = .opening(nil)
        // Any key will do: its slot makes the answer short.
        ask(.name, connection, about: [UInt8(ascii: "?")])
    }

    func onName(_ answer: Answer, from connection: Connection) {
        guard !connection.isProven else { return }
        let ring = answer.response.value.flatMap({ RingMap(json: $0) })?.ring
        guard let node = answer.response.node, connection.node == nil || connection.node == node,
            ring == nil || map.ring == nil || ring == map.ring
        else {
            return onBroken(connection, "it is another node")
        }
        connection.isProven = true
        connection.node = node
        routes[node] = .open(connection)
        guard homeConnection == nil else { return }
        if case .connecting(let dial) = home { dial.cancel() }
        settle(at: connection)
    }

    /// - Parameter failures: how often in a row it was in vain before.
    func closeRoute(to node: String, after failures: Int) {
        let pause = min(Session.pauseMin << UInt64(min(failures, 10)), Session.pauseMax)
        routes[node] = .closed(retryAt: now + pause, failures: failures + 1)
        // It may have another address by now, or no slots.
        map.expire()
    }
}
