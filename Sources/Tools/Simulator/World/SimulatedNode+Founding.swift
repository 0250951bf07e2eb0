import TorcCluster
import TorcWire

/// What `torc-node` does with a `-join` list that names the node itself.
extension SimulatedNode {
    /// The process starts without a ring.
    func joinByList(_ node: RingNode) {
        guard world.settings.isFoundedFromList, number < world.plan.members else { return }
        do {
            try node.join(by: world.founders.map(\.address))
        } catch {
            world.fail(.wontStart, "\(self) does not start: \(error.message)")
        }
    }

    /// Every tick.
    func foundIfAgreed(_ node: RingNode) {
        guard node.phase == .joining else { return }
        node.onSeedAnswer([Respondent(member: member, stand: .waits)], from: address, askedAt: node.now)
        guard node.mayFound, mayAct() else { return }
        if let other = world.nodes.first(where: { $0.disk.ring != nil }) {
            world.fail(.founding, "\(self) founds a ring, though \(other) has one")
        }
        node.foundSlots(world.slots)
        _ = disk.commit(mustSync: true)
        // The real host blocks until the sync is done.
        while let due = disk.nextDue { disk.advance(to: due) }
        disk.advance(to: world.now)
        node.begin(World.ring)
    }

    package func redialSeeds() {
        for seed in seeds { seed.hurry() }
    }
}
