import TorcModel

/// It may be busy, or it may have been put out of its office meanwhile, as one that has stopped is after a second. The others
/// know that, so they are asked, and where it is so its requests go on with its successor.
extension Session {
    /// So long a leader may take without a question; milliseconds.
    private static let patience: UInt64 = 250

    func isSilent(_ connection: Connection, _ time: UInt64) -> Bool {
        !connection.sent.isEmpty && connection.heardAt + Session.patience <= time
    }

    func doubt(_ connection: Connection, _ time: UInt64) {
        if let other = talking(instead: connection) {
            for exchange in connection.abandon(where: { $0.slot != nil && !$0.needsLeader }) { other.add(exchange) }
        }
        guard let node = connection.node, connection.isProven else { return }
        guard let exchange = connection.sent.all.first(where: { $0.slot.flatMap(map.leader(of:))?.id == node }),
            let slot = exchange.slot
        else {
            if hasSuccessors(connection, node) { onBroken(connection, "no word, and others have taken its place") }
            return
        }
        let others = connections.filter { $0 !== connection && $0.isProven && !isSilent($0, time) }
        if let other = others.first {
            ask(.leader(of: slot, insteadOf: node), other, about: exchange.key, in: exchange.database)
        } else {
            _ = map.nodes.first { $0.id != node && openRoute(to: $0) }
        }
    }

    /// Whether the map, which may be newer than what was sent, says already that others lead all that this node led, and another node is
    /// there to go on with. A node that leads nothing is slow for the sake of those that it asks.
    private func hasSuccessors(_ connection: Connection, _ node: String) -> Bool {
        let time = now
        return !map.leadsAny(node) && connections.contains { $0 !== connection && $0.isProven && !isSilent($0, time) }
            && connection.sent.all.allSatisfy { $0.mayRepeat }
            && connection.sent.all.contains { $0.needsLeader && $0.slot.flatMap(map.leader(of:)) != nil }
    }

    /// Another connection for what any node with a copy answers, where this one says nothing.
    func talking(instead connection: Connection) -> Connection? {
        let time = now
        guard isSilent(connection, time) else { return nil }
        return connections.first { $0.isProven && !isSilent($0, time) }
    }

    func onLeader(_ answer: Answer, of slot: Slot, insteadOf node: String) {
        guard let leader = answer.response.value.flatMap({ RingMap(json: $0, database: options.database) })?.leader(of: slot),
            leader.id != node
        else { return }
        map.learn(leader.id, leads: slot)
        guard case .open(let connection) = routes[node], isSilent(connection, now) else { return }
        onBroken(connection, "no word, and node \(leader.id) has taken its place")
    }
}
