import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Broadcasts decided configurations at the end of the turn, before any message that depends on them.
///
/// Digests over the epochs of 256 shards each reveal what a node has missed. It then gets a few such groups in each turn.
package final class ConfigurationSpreader: ReplicationPart {
    private var news: [ShardConfiguration] = []
    /// The shards that this node began to lead in this turn, by another node's decision.
    private var newlyLed: ShardSet = ShardSet()
    private var undeclared: ShardSet = ShardSet()
    /// The peers that lack configurations (`PeerConnection.unlikeGroups`).
    private var lagging: [PeerConnection] = []
    private var nextDigestAt: Instant

    init(now: Instant) { nextDigestAt = now }

    var isDue: Bool { !news.isEmpty || !newlyLed.isEmpty || !undeclared.isEmpty }
    var isAnyLagging: Bool { !lagging.isEmpty }

    /// Tells the shard's leader where this member stands, at the end of the turn.
    func declare(_ shard: ShardID) { undeclared.insert(shard) }
    /// Tells the shard's members that this node leads it, at the end of the turn.
    func introduce(_ shard: ShardID) { newlyLed.insert(shard) }
    func forgetIntroduction(_ shard: ShardID) { newlyLed.remove(shard) }

    func onTick() {
        guard now >= nextDigestAt else { return }
        nextDigestAt = now + settings.digestInterval
        if let peer = replicator.randomConnectedPeer() { sendDigests(to: peer) }
    }

    func sendDue() {
        sendNews()
        introduceAsLeader()
        // After the decisions, so that a new leader already knows that it leads.
        for shard in undeclared.take() { replicator.declare(replica(shard)) }
    }

    func sendDigests(to node: NodeID) {
        send(.configurationDigests(replicator.configurationDigests()), to: node)
    }

    func onDigests(_ digests: [UInt64], from node: NodeID) {
        guard let peer = replicator.peers[node] else { return }
        guard !peer.skipsNextDigests else { return peer.skipsNextDigests = false }
        let own = replicator.configurationDigests()
        guard digests.count == own.count else { return }
        let isListed: Bool = !peer.unlikeGroups.isEmpty
        peer.unlikeGroups = own.indices.filter { own[$0] != digests[$0] }
        if !isListed, !peer.unlikeGroups.isEmpty { lagging.append(peer) }
    }

    /// Once a turn: who joins differs in all groups, and to tell it of 16,384 shards at once would hold up the clients.
    func tellOfConfigurations() {
        var sent: Int = 0
        while let peer = lagging.first, sent < settings.groupsToldPerTurnMax {
            let group: Int? = peer.unlikeGroups.popLast()
            if peer.unlikeGroups.isEmpty { lagging.removeFirst() }
            guard let group, let node = peer.member?.node else { continue }
            sendGroup(group, to: node)
            sent += 1
        }
    }

    private func sendGroup(_ group: Int, to node: NodeID) {
        let shards = (group * ConfigurationIndex.groupSize)..<((group + 1) * ConfigurationIndex.groupSize)
        let known: [ShardConfiguration] =
            shards.compactMap(ShardID.init).filter(replicator.isConfigured).compactMap { replica($0).shardConfiguration }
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
        guard epoch != replica.epoch, let configuration = replica.shardConfiguration else { return }
        // Where ours is the older one the answer brings the later one.
        send(.configurations([configuration]), to: node)
    }

    /// Tells everybody, with all else that is decided in this turn.
    func spread(_ configuration: Configuration, of shard: ShardID) {
        news.append(ShardConfiguration(shard: shard, configuration: configuration))
    }

    private func sendNews() {
        var rest: ArraySlice<ShardConfiguration> = exchange(&news, with: [])[...]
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
        for shard in newlyLed.take() {
            let replica = replica(shard)
            guard let configuration = replica.shardConfiguration, let leadership = replica.leadership else { continue }
            for flow in leadership.flows where !flow.isDeclared && isReachable(flow.member) {
                missing[flow.member.node, default: []].append(configuration)
            }
        }
        for node in missing.keys.sorted() { send(.configurations(missing[node] ?? []), to: node) }
    }

}
