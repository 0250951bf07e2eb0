import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Tells all nodes of decided configurations at once. Digests over the epochs of 256 shards each find what a node has missed.
package final class ConfigurationSpreader: ReplicationPart {
    private(set) var spreading: Spreading

    init(now: Instant) { spreading = Spreading(now: now) }

    /// Tells the shard's leader where this member stands, at the end of the turn.
    func declare(_ shard: ShardID) { spreading.declare(shard) }
    /// Tells the shard's members that this node leads it, at the end of the turn.
    func introduce(_ shard: ShardID) { spreading.introduce(shard) }
    func forgetIntroduction(_ shard: ShardID) { spreading.forgetIntroduction(shard) }

    func onTick() {
        guard spreading.mayCompare(now: now, interval: settings.digestInterval), let peer = replicator.randomConnectedPeer()
        else { return }
        sendDigests(to: peer)
    }

    func sendDue() {
        sendNews()
        introduceAsLeader()
        sendDeclarations()
    }

    func sendDigests(to node: NodeID) {
        send(.configurationDigests(replicator.configurations.digests()), to: node)
    }

    func onDigests(_ digests: [UInt64], from node: NodeID) {
        guard let peer = replicator.peers[node] else { return }
        guard !peer.skipsNextDigests else { return peer.skipsNextDigests = false }
        let own = replicator.configurations.digests()
        guard digests.count == own.count else { return }
        spreading.tell(peer, of: own.indices.filter { own[$0] != digests[$0] })
    }

    /// Once a turn: who joins differs in all groups, and to tell it of 16,384 shards at once would hold up the clients.
    func tellOfConfigurations() {
        for _ in 0..<settings.groupsToldPerTurnMax {
            guard let (node, group) = spreading.nextGroup() else { return }
            tell(node, of: group)
        }
    }

    private func tell(_ node: NodeID, of group: Int) {
        let shards = (group * ConfigurationIndex.groupSize)..<((group + 1) * ConfigurationIndex.groupSize)
        let known = shards.compactMap(ShardID.init).filter(replicator.configurations.shards.contains).compactMap { shard in
            replica(shard).configuration.map { ShardConfiguration(shard: shard, configuration: $0) }
        }
        // Where ours are the older ones the answer brings the later; of shards that only the other side
        // knows we hear when it gets our digests.
        if !known.isEmpty { send(.configurations(known), to: node) }
    }

    func onConfigurations(_ list: [ShardConfiguration], from node: NodeID) {
        var later: [ShardConfiguration] = []
        for item in list {
            let known = replica(item.shard)
            if let configuration = known.configuration, configuration.epoch > item.configuration.epoch {
                later.append(ShardConfiguration(shard: item.shard, configuration: configuration))
            } else if known.epoch < item.configuration.epoch {
                epochs.adopt(item.configuration, of: known)
            } else if item.configuration.primary.node == node, known.isComplete {
                replicator.declare(known)
            }
        }
        if !later.isEmpty { send(.configurations(later), to: node) }
    }

    /// The other side named `epoch`, which is not ours: whoever is behind is told.
    func reconcile(_ replica: Replica, epoch: Epoch, with node: NodeID) {
        guard epoch != replica.epoch, let configuration = replica.configuration else { return }
        // Where ours is the older one the answer brings the later one.
        send(
            .configurations([ShardConfiguration(shard: replica.shard, configuration: configuration)]),
            to: node)
    }

    /// Tells everybody, with all else that is decided in this turn.
    func spread(_ configuration: Configuration, of shard: ShardID) {
        spreading.add(ShardConfiguration(shard: shard, configuration: configuration))
    }

    private func sendNews() {
        var rest = spreading.takeNews()[...]
        guard !rest.isEmpty else { return }
        let nodes = replicator.connectedPeers + replicator.peers.gateways
        while !rest.isEmpty {
            let message = PeerMessage.configurations(Array(rest.prefix(Self.newsMax)))
            for node in nodes { send(message, to: node) }
            rest = rest.dropFirst(Self.newsMax)
        }
    }

    private static let newsMax = 4_096

    /// Members that knew of it earlier have declared themselves to a leader that was none yet.
    private func introduceAsLeader() {
        var missing: [NodeID: [ShardConfiguration]] = [:]
        for shard in spreading.takeIntroductions() {
            let replica = replica(shard)
            guard let configuration = replica.configuration, let leadership = replica.leadership else { continue }
            for flow in leadership.flows where !flow.isDeclared && isReachable(flow.member) {
                let news = ShardConfiguration(shard: shard, configuration: configuration)
                missing[flow.member.node, default: []].append(news)
            }
        }
        for node in missing.keys.sorted() { send(.configurations(missing[node] ?? []), to: node) }
    }

    /// Behind the decisions of this turn, so that who leads by one of them knows it.
    private func sendDeclarations() {
        for shard in spreading.takeDeclarations() { replicator.declare(replica(shard)) }
    }
}
