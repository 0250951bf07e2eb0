import TorcModel
import TorcReplication

/// Whoever gives a copy up, as a node that leaves does with all, must know that it is needed no more.
extension Checks {
    func noteEqual(_ replica: Replica, _ node: SimulatedNode) {
        guard replica.holding == .whole, replica.heldEpoch == replica.epoch,
            !equal.hadRightCopy(of: replica.firstSlot, in: replica.epoch, at: node.member),
            replica.slots.allSatisfy({ replica.tally(of: $0) == model(of: $0)?.tally(at: replica.log.commit) })
        else { return }
        equal.sawRightCopy(of: replica.firstSlot, in: replica.epoch, at: node.member)
    }

    /// A member may return while the grant is on its way, so the leader answers only for those that it reaches now.
    func noteGrant(of item: SlotEpoch, to node: NodeID) {
        guard let configuration = model(of: item.slot)?.configurations[item.epoch] else { return }
        noteCopies(of: configuration, item.slot)
        equal.sawGrant(of: item, to: node, reaching: reachedMembers(of: configuration, item.slot))
    }

    /// `node` has just given its copy up, in one of the epochs that it knew in this turn. Each new member that its primary
    /// reached had a right copy in that epoch, and a majority of all did. (Since when counts, not whether it has one
    /// now: what rots later is another matter.)
    /// - Parameter epoch: that in which the turn began.
    func checkGivenUp(_ replica: Replica, at node: SimulatedNode, since epoch: Epoch) {
        guard let latest = replica.configuration, !latest.members.contains(node.member) else { return }
        let known = (min(epoch, latest.epoch)...latest.epoch).compactMap { model(of: replica.firstSlot)?.configurations[$0] }
        let lacks = known.filter { !$0.members.contains(node.member) }.map {
            ($0, lacking(in: $0, replica.firstSlot, for: node.member.node))
        }
        guard !lacks.contains(where: { $0.1 == nil }), let (configuration, wrong) = lacks.last else { return }
        world.fail(
            .proof,
            "\(node) gave up its copy of slot \(replica.firstSlot) in \(configuration.words); no right copies are at \(wrong ?? [])"
        )
    }

    /// The members without a right copy, where that is against the law.
    private func lacking(in configuration: Configuration, _ slot: Slot, for dropper: NodeID) -> [Member]? {
        noteCopies(of: configuration, slot)
        let wrong = configuration.members.filter { !equal.hadRightCopy(of: slot, in: configuration.epoch, at: $0) }
        let reached: [Member] =
            equal.reached(atGrantOf: slot, in: configuration.epoch, to: dropper) ?? reachedMembers(of: configuration, slot)
        let isMajorityRight: Bool = configuration.members.count - wrong.count >= configuration.majority
        return isMajorityRight && !wrong.contains(where: reached.contains) ? nil : wrong
    }

    private func noteCopies(of configuration: Configuration, _ slot: Slot) {
        for member in configuration.members {
            guard let node = world.node(named: member.node), let replica = node.process?.replicator.replica(slot) else {
                continue
            }
            noteEqual(replica, node)
        }
    }

    private func reachedMembers(of configuration: Configuration, _ slot: Slot) -> [Member] {
        configuration.members.filter { isReached($0, by: configuration.primary, in: configuration.epoch, slot) }
    }

    private func isReached(_ member: Member, by primary: Member, in epoch: Epoch, _ slot: Slot) -> Bool {
        guard member != primary else { return true }
        guard let node = world.node(named: member.node), node.member == member, node.isRunning,
            node.process?.replicator.replica(slot).epoch == epoch,
            let silence = world.node(named: primary.node)?.process?.replicator.silence(of: member.node)
        else { return false }
        return silence < world.settings.replication.failoverAfter
    }
}
