import TorcProtocol
import TorcUV

/// The home server.
extension Session {
    /// Begins to connect when requests wait for it; ends them when no server is left to try.
    func connectIfNeeded() {
        guard case .none = home, hasWaiting else { return }
        guard let server = servers.next else { return giveUpWaiting(servers.complaint) }
        let dial = Dial(loop, to: server, timeout: options.connectTimeout) { [unowned self] outcome in
            switch outcome {
            case .connected(let stream):
                // Behind an address that the ring has told there may be another ring for this client.
                let isProven = servers.isGiven(server) || map.ring == nil
                let connection = Connection(self, to: server, stream, isProven: isProven)
                connections.append(connection)
                if isProven { settle(at: connection) } else { ask(.name, connection, about: [UInt8(ascii: "?")]) }
            case .failed(let reason):
                home = .none
                servers.fail(server, reason)
                connectIfNeeded()
            }
        }
        home = .connecting(dial)
    }

    /// Makes it the home.
    func settle(at connection: Connection) {
        home = .connected(connection)
        learner?.start(after: options.learnDelay, every: options.learnInterval)
        dispatchWaiting()
        renewMap()
    }

    /// The connection is gone, or this side gives it up. What has no answer goes on elsewhere, before all that came later.
    /// - Parameter mayTryAgain: whether the same server may take the next one.
    func onBroken(_ connection: Connection, _ reason: String, mayTryAgain: Bool = false, cause: (any Error)? = nil) {
        guard let place = connections.firstIndex(where: { $0 === connection }) else { return }
        connections.remove(at: place)
        let unanswered = connection.close()
        if let node = connection.node { leave(node, connection) }
        let wasToBeHome = !connection.isProven && connection.node == nil
        if connection.isProven && !mayTryAgain || wasToBeHome { servers.fail(connection.server, reason) }
        if homeConnection === connection || wasToBeHome && homeConnection == nil { leaveHome() }
        let held = release(unanswered)
        for exchange in unanswered where exchange.isFromCaller {
            if exchange.mayRepeat || !exchange.wasSent {
                dispatch(exchange)
            } else {
                exchange.giveUp(.unavailable, "\(connection.server) did not answer (\(reason))", cause: cause)
            }
        }
        for exchange in held { dispatch(exchange) }
        sideLines.onBroken(connection, reason)
        connectIfNeeded()
    }

    private func leave(_ node: String, _ connection: Connection) {
        if case .open(let other) = routes[node], other !== connection { return }
        closeRoute(to: node, after: connection.failures)
    }

    /// Another connection takes its place at once, where there is one.
    private func leaveHome() {
        home = .none
        learner?.stop()
        if let other = connections.first(where: \.isProven) { settle(at: other) }
    }
}
