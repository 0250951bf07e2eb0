import TorcBase
import TorcMembership
import TorcModel
import TorcStore
import TorcWire

/// Broadcasts decided configurations at the end of the turn, before any message that depends on them.
///
/// A digest over all epochs reveals that a node has missed something. It then gets all configurations.
package final class ConfigurationSpreader: OwnedByReplicator {
    private var news: [ShardConfiguration] = []
    /// The shards that this node began to lead in this turn, by another node's decision.
    private var newlyLed: ShardSet = ShardSet()
    private var undeclared: ShardSet = ShardSet()
    private var nextDigestAt: Instant
    private var isTableDue: Bool = false

    package let link: ReplicatorLink

    init(_ link: ReplicatorLink, now: Instant) {
        self.link = link
        nextDigestAt = now
    }

    var isDue: Bool { isTableDue || !news.isEmpty || !newlyLed.isEmpty || !undeclared.isEmpty }

    /// Reports this member's state to the shard's leader, at the end of the turn.
    func declare(_ shard: ShardID) { undeclared.insert(shard) }
    /// Tells the shard's members that this node leads it, at the end of the turn.
    func introduce(_ shard: ShardID) { newlyLed.insert(shard) }
    func forgetIntroduction(_ shard: ShardID) { newlyLed.remove(shard) }

    func onTick() {
        guard now >= nextDigestAt else { return }
        nextDigestAt = now + settings.digestInterval
        if let peer = replicator.randomConnectedPeer() { sendDigest(to: peer) }
    }

    func sendDue() {
        sendTableIfDue()
        sendNews()
        introduceAsLeader()
        // After the decisions, so that a new leader already knows that it leads.
        for shard in undeclared.take() { replicator.declare(replica(shard)) }
    }

    func sendDigest(to node: NodeID) { send(.configurationDigest(replicator.configurationDigest()), to: node) }

    func onDigest(_ digest: UInt64, from node: NodeID) {
        guard let peer = replicator.peers[node], !exchange(&peer.skipsNextDigest, with: false) else { return }
        if digest != replicator.configurationDigest(), !replicator.configurations.shards.isEmpty { send(table, to: node) }
    }

    /// All configurations. A node follows splits and merges only by such a message (`Reshaper`).
    private var table: PeerMessage { .configurations(replicator.configuredReplicas.compactMap(\.shardConfiguration)) }

    /// Tells all nodes of a split or merge. One table serves all that are decided in a turn, which can be hundreds.
    func spreadTable() { isTableDue = true }

    /// Call it before the new shards send their first messages.
    func sendTableIfDue() {
        guard isTableDue else { return }
        isTableDue = false
        let message: PeerMessage = table
        for node in replicator.connectedPeers + replicator.peers.gateways { send(message, to: node) }
    }

    /// The peer has named `epoch`. If that differs from ours, brings the side that is behind up to date.
    func reconcile(_ replica: Replica, epoch: Epoch, with node: NodeID) {
        guard epoch != replica.epoch, let configuration = replica.shardConfiguration else { return }
        // If ours is older, the reply brings the newer one.
        send(.configurations([configuration]), to: node)
    }

    /// Broadcasts the configuration, together with the other decisions of this turn.
    func spread(_ configuration: Configuration, of shard: ShardID) {
        news.append(ShardConfiguration(shard: shard, configuration: configuration))
    }

    private func sendNews() {
        if !news.isEmpty { send(exchange(&news, with: []), to: replicator.connectedPeers + replicator.peers.gateways) }
    }

    private func send(_ list: [ShardConfiguration], to nodes: [NodeID]) {
        var rest: ArraySlice<ShardConfiguration> = list[...]
        while !rest.isEmpty {
            let message = PeerMessage.configurations(Array(rest.prefix(Self.newsMax)))
            for node in nodes { send(message, to: node) }
            rest = rest.dropFirst(Self.newsMax)
        }
    }

    static let newsMax = 4_096

    /// Makes members declare themselves again. They may have done so before this node knew that it leads.
    private func introduceAsLeader() {
        var missing: [NodeID: [ShardConfiguration]] = [:]
        for shard in newlyLed.take() {
            let replica = replica(shard)
            guard let configuration = replica.shardConfiguration, let leadership = replica.leadership else { continue }
            for flow in leadership.flows where !flow.isDeclared && isReachable(flow.member) {
                missing[flow.member.node, default: []].append(configuration)
            }
        }
        for node in missing.keys.sorted() { send(missing[node] ?? [], to: [node]) }
    }

}
