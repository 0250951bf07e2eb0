import TorcModel
import TorcProtocol

/// What the client asks the ring for itself.
extension Session {
    /// Between two questions for the map while it changes; milliseconds.
    private static let renewalMin: UInt64 = 1_000

    /// Asks for the map where it is outdated, behind what has been sent.
    func renewMap() {
        guard map.isOutdated, let home = homeConnection else { return }
        guard askedAt == 0 || now >= askedAt + Session.renewalMin else { return }
        ask(.slots, home)
    }

    /// Asks which servers there are, when nobody else waits for an answer.
    func learn() {
        guard let home = homeConnection, home.isIdle else { return }
        ask(.slots, home)
    }

    func ask(_ question: Exchange.Question, _ connection: Connection, about key: [UInt8] = [], in database: Database = .zero) {
        let request: JSONRequest = JSONRequest(kind: .slots, key: key, database: database)
        if case .slots = question { askedAt = max(now, 1) }
        var bytes: [UInt8] = []
        guard (try? request.write(to: &bytes)) != nil else { return }
        var exchange = Exchange(request, bytes: bytes, asker: .session(question))
        exchange.deadline = newDeadline
        connection.add(exchange)
        startTicking()
    }

    func onAnswer(_ answer: Answer, to question: Exchange.Question, from connection: Connection) {
        switch question {
        case .slots: onMap(answer, from: connection)
        case .name: onName(answer, from: connection)
        case .leader(let slot, let node): onLeader(answer, of: slot, insteadOf: node)
        }
    }

    /// A server that cannot tell is no reason to leave it.
    private func onMap(_ answer: Answer, from connection: Connection) {
        if connection.node == nil, let node = answer.response.node {
            connection.node = node
            if case .open = routes[node] {} else { routes[node] = .open(connection) }
        }
        guard let news = answer.response.value.flatMap({ RingMap(json: $0, database: options.database) }) else { return }
        map = news
        servers.learn(news.nodes.map(\.address))
    }
}
