import TorcModel
import TorcWire

/// Commits the entries that a majority has synced.
extension Replicator {
    func onDurablePosition(_ replica: Replica, generation: UInt32, version: Version) {
        guard replica.generation == generation else { return }
        // If the others were faster, the committed entries may now be on all members.
        let wasBehind = replica.log.durable < replica.log.commit
        replica.log.markDurable(through: version)
        if let leadership = replica.leadership {
            // Usually the others have not been sent the entry yet.
            guard wasBehind || leadership.mayCommit(beyond: replica.log.commit) else { return }
            updateCommit(of: replica)
        } else if replica.isComplete, !isReader, !replica.isSealed || has(.followWhileSealed),
            let leader = replica.configuration?.primary, leader != me
        {
            acknowledge(replica, to: leader.node)
            if !deferredCommits.isEmpty { applyDeferredCommit(of: replica) }
        }
    }

    /// Commits are computed at the end of the turn, once for all members' acknowledgements.
    func onAcknowledgements(_ list: [ShardPosition], from member: Member) {
        for acknowledgement in list { onAcknowledgement(acknowledgement, from: member) }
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
        forEachPrefetched(acknowledged.take(), shard: { $0 }) { updateCommit(of: replica($0)) }
    }

    /// Commits what a majority of the complete members has, and tells the delegate.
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

    /// The durable positions of a majority, of all members, and of the slowest one. Only complete members count.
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
        // The assumed position was right, so the stream continues.
        if wasAssumed, state.position == flow.acknowledged { return }
        // This node may itself still be fetching up to the base, and the member reports its position only once.
        flow.acknowledged = min(state.position, max(replica.log.position, base))
        // Resend from its position, since it may have dropped entries while incomplete. A member that is far behind sees a gap in the
        // next commit notice, and fetches the rest at its own pace. One that has all committed entries would get no such notice.
        let isFar: Bool =
            state.position < replica.log.commit
            && replica.log.exceeds(settings.catchUpBytesMax, after: state.position, through: replica.log.position)
        flow.sent = replica.log.reaches(state.position) && !isFar ? state.position : replica.log.position
        flow.start = flow.sent ?? .zero
        flow.knows(base: base, isAllForgotten: replica.log.isEmpty)
        streamAgenda.insert(replica.shard)
        epochs.openIfPossible(replica)
        updateCommit(of: replica)
    }
}
