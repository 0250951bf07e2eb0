import TorcBase
import TorcModel
import TorcWire

/// Takes up the decided configurations that this node hears of. `Epochs` enters one that keeps its shard's slots, and `Reshaper` those
/// of a split or merge.
package final class ConfigurationAdopter: OwnedByReplicator {
    /// The nodes that were asked for their tables since the last tick.
    private var asked: Set<NodeID> = []
    /// The latest invitation to each shard that this node does not know yet. They are taken up after the next table.
    private var invitations: [ShardID: (invitation: ShardConfiguration, node: NodeID)] = [:]

    package let link: ReplicatorLink
    private let spreader: ConfigurationSpreader
    private let epochs: Epochs
    private let reshaper: Reshaper

    init(_ link: ReplicatorLink, _ spreader: ConfigurationSpreader, _ epochs: Epochs, _ reshaper: Reshaper) {
        (self.link, self.spreader, self.epochs, self.reshaper) = (link, spreader, epochs, reshaper)
    }

    /// `configuration` was decided. Decisions arrive in any order and any number of times.
    /// - Parameter node: where the news came from. It is asked for all its configurations if the shard has split or merged.
    package func adopt(_ configuration: Configuration, from node: NodeID? = nil) {
        let replica: Replica = replica(configuration.shard)
        guard configuration.epoch > replica.epoch else { return }
        if replica.configuration.map(configuration.hasShape) == true { return epochs.enter(configuration, replica) }
        if configuration.slots.count == settings.slotCount {
            return adopt(table: [ShardConfiguration(shard: replica.shard, configuration: configuration)], from: node)
        }
        askForTable(node)
    }

    func onConfigurations(_ list: [ShardConfiguration], from node: NodeID) {
        adopt(table: list, from: node)
        // Only a table can be this long, and a table is no introduction.
        let mayIntroduce: Bool = list.count <= ConfigurationSpreader.newsMax
        var later: [ShardConfiguration] = []
        var answered: ShardSet = ShardSet()
        for item in list {
            let known = replica(item.shard)
            if known.epoch > item.configuration.epoch {
                if !answered.contains(known.shard), let own = known.shardConfiguration { later.append(own) }
                answered.insert(known.shard)
            } else if known.epoch < item.configuration.epoch {
                adopt(item.configuration, from: node)
            } else if mayIntroduce, item.configuration.primary.node == node, known.isComplete {
                replicator.declare(known)
            }
        }
        if !later.isEmpty { send(.configurations(later), to: node) }
    }

    /// The leader invites this node to become a learner.
    func onLearn(_ invitation: ShardConfiguration, from node: NodeID) {
        adopt(invitation.configuration, from: node)
        let replica: Replica = replica(invitation.shard)
        guard replica.epoch >= invitation.configuration.epoch else {
            // A former leader's invitation may arrive later, and the present leader invites only once.
            let kept: Epoch = invitations[invitation.shard]?.invitation.configuration.epoch ?? 0
            if invitation.configuration.epoch > kept || has(.keepLastInvitation) {
                invitations[invitation.shard] = (invitation, node)
            }
            return
        }
        guard replica.epoch == invitation.configuration.epoch else {
            return spreader.reconcile(replica, epoch: invitation.configuration.epoch, with: node)
        }
        // A node that has left the ring may exit at any time, so it takes no more copies.
        guard !replicator.hasLeftRing else { return }
        replica.invitedEpoch = replica.epoch
        if replica.isComplete { replicator.declare(replica) }
        attend(replica)
    }

    /// This node has had a split or union decided, and has the shards that it replaces.
    func onDecided(_ value: Configuration) {
        reshape(into: value.outcomes)
        spreader.spreadTable()
    }

    /// Does nothing unless the configurations have each slot of the ring once.
    private func adopt(table: [ShardConfiguration], from node: NodeID?) {
        guard table.reduce(0, { $0 + $1.configuration.slots.count }) == settings.slotCount else { return }
        let configurations: [Configuration] = table.map(\.configuration)
        guard SlotSet(configurations.lazy.flatMap(\.slots)).count == settings.slotCount,
            configurations.allSatisfy({ $0.outcomes.count == 1 })
        else { return }
        // Lost members may go on merging among themselves, while the others repair the parts.
        guard node.flatMap({ replicator.peers[$0]?.member }).map(replicator.isLost) != true else { return }
        reshape(into: configurations)
    }

    private func reshape(into configurations: [Configuration]) {
        guard reshaper.reshape(into: configurations) else { return }
        for (_, item) in exchange(&invitations, with: [:]).sorted(by: { $0.key < $1.key }) {
            onLearn(item.invitation, from: item.node)
        }
    }

    private func askForTable(_ node: NodeID?) {
        if let node, node != me.node, asked.insert(node).inserted { spreader.sendDigest(to: node) }
    }

    func onTick() { if !asked.isEmpty { asked = [] } }
}
