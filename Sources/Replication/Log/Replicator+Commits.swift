import TorcModel
import TorcWire

/// What members have durably, and what that commits; with it writes are answered.
extension Replicator {
    func onDurablePosition(_ replica: Replica, generation: UInt32, version: Version) {
        guard replica.generation == generation else { return }
        // Where the others were faster all may have now what is committed.
        let wasBehind = replica.log.durable < replica.log.commit
        replica.log.markDurable(through: version)
        if let leadership = replica.leadership {
            // Mostly the others have not even been sent it.
            guard wasBehind || leadership.mayCommit(beyond: replica.log.commit) else { return }
            updateCommit(of: replica)
        } else if replica.isComplete, !isReader, !replica.isSealed || has(.followWhileSealed),
            let leader = replica.configuration?.primary, leader != me
        {
            acknowledge(replica, to: leader.node)
            if isBeyondMemory { applyDeferredCommit(of: replica) }
        }
    }

    /// What each of them makes of its shard is seen when the turn ends: by then other members may have said the same.
    func onAcknowledgements(_ list: [ShardPosition], from member: Member) {
        forEachPrefetched(list, isBrief: true) { onAcknowledgement($0, from: member) }
    }

    private func onAcknowledgement(_ acknowledgement: ShardPosition, from member: Member) {
        let replica = replica(acknowledgement.shard)
        guard replica.epoch == acknowledgement.epoch, let leadership = replica.leadership,
            let flow = leadership.flow(to: member), flow.isDeclared
        else { return }
        flow.acknowledged = max(flow.acknowledged, min(acknowledgement.position, replica.log.position))
        if case .closing = leadership.phase { attend(replica) }
        acknowledged.insert(replica.shard)
    }

    /// Looks at the shards of which members have acknowledged something.
    package func commitAcknowledged() {
        guard !acknowledged.isEmpty else { return }
        forEachPrefetched(acknowledged.take()) { updateCommit(of: replica($0.shard)) }
    }

    /// Commits what a majority of the complete members has, and answers who waited for it.
    package func updateCommit(of replica: Replica) {
        guard let leadership = replica.leadership, !leadership.isOpening, !replica.isSealed, replica.isComplete
        else { return }
        let reached = reached(replica, leadership)
        if let committed = reached.majority, committed > replica.log.commit {
            advanceCommit(of: replica, to: applicable(of: replica, committed: committed), isSettled: leadership.flows.isEmpty)
            streamAgenda.insertCommit(of: replica.shard)
        }
        if reached.least >= replica.log.commit, streamAgenda.hasCommit(of: replica.shard) || leadership.isAnyLeftUnsettled {
            notifyCommit(of: replica, leadership)
        }
        delegate?.onCommit(in: replica, leadership, everywhere: reached.all ?? .zero)
        if case .closing = leadership.phase { attend(replica) }
    }

    /// How far a majority of the members has the log durably, how far all of them, and how far those that are complete;
    /// only these count.
    private func reached(
        _ replica: Replica, _ leadership: Leadership
    ) -> (majority: Version?, all: Version?, least: Version) {
        withUnsafeTemporaryAllocation(of: Version.self, capacity: leadership.flows.count + 1) { positions in
            // The furthest first.
            positions.initializeElement(at: 0, to: replica.log.durable)
            var count = 1
            for flow in leadership.flows where flow.isDeclared && (flow.isMember || has(.countLearners)) {
                var place = count
                while place > 0, positions[place - 1] < flow.acknowledged {
                    positions.initializeElement(at: place, to: positions[place - 1])
                    place -= 1
                }
                positions.initializeElement(at: place, to: flow.acknowledged)
                count += 1
            }
            let majority = replica.memberCount / 2 + 1
            return (
                count >= majority ? positions[has(.commitOnOne) ? 0 : majority - 1] : nil,
                count == replica.memberCount ? positions[count - 1] : nil,
                positions[count - 1]
            )
        }
    }

    func onMemberState(_ state: MemberState, from member: Member) {
        let replica = replica(state.shard)
        guard replica.epoch == state.epoch else {
            if state.epoch > replica.epoch { replica.leadership?.flow(to: member)?.isAhead = true }
            return spreader.reconcile(replica, epoch: state.epoch, with: member.node)
        }
        guard let leadership = replica.leadership, let flow = leadership.flow(to: member),
            let base = replica.configuration?.base
        else { return }
        attend(replica)
        flow.isDeclared = state.isComplete && !state.isSealed
        replica.unsettle()
        let wasAssumed = flow.isAssumed
        flow.isAssumed = false
        if state.isSealed {
            leadership.heardSealed = leadership.heardSealed ?? now
            return
        }
        guard state.isComplete else {
            flow.sent = nil
            return
        }
        flow.wasComplete = true
        supplier.releasePin(of: replica, for: member.node, at: state.position)
        // It is where it was taken to be, and gets all that was sent since.
        if wasAssumed, state.position == flow.acknowledged { return }
        // Up to the base both have the same, where this node has still to fetch it too: the member says it only once.
        flow.acknowledged = min(state.position, max(replica.log.position, base))
        // From where it stands, whatever was sent before: it skips what it has, and may have dropped what
        // came while it was not complete. Where the log no longer reaches, the gap that it sees makes it
        // fetch the rest.
        flow.sent =
            replica.log.reaches(state.position) ? state.position : replica.log.position
        flow.knows(base: base, isAllForgotten: replica.log.isEmpty)
        streamAgenda.insert(replica.shard)
        epochs.openIfPossible(replica)
        updateCommit(of: replica)
    }
}
