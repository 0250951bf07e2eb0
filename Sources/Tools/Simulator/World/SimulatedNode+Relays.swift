import TorcBase
import TorcCluster
import TorcModel
import TorcWire

/// What relayed links need of a simulated host.
extension SimulatedNode {
    package func dropLink(to node: NodeID) {
        guard let connection = links.removeValue(forKey: node) else { return }
        world.network.close(connection, by: connection.end(of: number))
    }

    package func silence(of node: NodeID) -> Duration? {
        links[node].map { world.now.since($0.ends[$0.end(of: number)].lastHeard) }
    }

    /// Shows `SealWatch` a message that leaves. A message inside a relayed link counts as sent on that link.
    func checkSeals(_ message: PeerMessage, on connection: Connection) {
        guard case .relay(let relayed) = message else { return checkSeals(message, onLink: connection.number) }
        guard relayed.source == name, case .data(let segment) = relayed.body else { return }
        // The messages that matter here fit into one segment, behind their length.
        var reader: ByteReader = ByteReader(segment.bytes)
        while let length = try? reader.readUInt32(), case let end = reader.remaining - Int(length),
            let inner: PeerMessage = try? reader.read(), reader.remaining == end
        {
            checkSeals(inner, onLink: Int(truncatingIfNeeded: relayed.link))
        }
    }

    private func checkSeals(_ message: PeerMessage, onLink link: Int) {
        let wrong = seals.say(message, on: link) { slot, epoch in
            guard let configuration = process?.replicator.configuration(of: slot), configuration.epoch == epoch,
                configuration.primary != member,
                world.node(named: configuration.primary.node)?.member == configuration.primary,
                // On such a link the primary has no word of this node's that it could count.
                process?.isHeld(configuration.primary.node) != true
            else { return nil }
            let primary = configuration.primary.node
            return process?.relayedLink(to: primary).map { Int(truncatingIfNeeded: $0.id) } ?? links[primary]?.number
        }
        if let wrong { world.fail(.sealed, "\(self) \(wrong)") }
    }
}
