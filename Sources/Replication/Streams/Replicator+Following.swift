import TorcModel
import TorcWire

/// A member or learner that follows the stream of a shard's leader.
extension Replicator {
    /// - Parameter led: the shards that `member` leads. Testing this set avoids a cache miss on the shard's configuration.
    @inline(__always)
    func onAppend(_ append: Append, from member: Member, leading led: ShardSet) {
        let replica = replica(append.shard)
        guard replica.epoch == append.epoch, replica.memberCount > 0 else {
            return spreader.reconcile(replica, epoch: append.epoch, with: member.node)
        }
        guard led.contains(append.shard) else { return }
        guard replica.isHeld else { return attend(replica) }
        guard !replica.isSealed || has(.followWhileSealed) else { return spreader.declare(replica.shard) }
        guard append.previous <= replica.log.position || has(.acceptGap) else {
            replica.hasGap = true
            attend(replica)
            return
        }
        if let entry = append.entry {
            guard follows(entry.version, append.previous, in: append.epoch) else { return }
            if entry.version > replica.log.position {
                addToLog(entry, of: replica)
                awaitDurability(of: replica)
            }
        }
        if append.commit > replica.log.commit {
            advanceCommit(
                of: replica, to: applicable(of: replica, committed: append.commit), isSettled: append.stable >= append.commit)
        }
        if append.stable > replica.log.start { trim(replica, through: append.stable) }
    }

    /// Every member has the log up to this position and it is committed, so it can be trimmed. Differing epochs are left to
    /// `onAppend` to reconcile.
    func onSettled(_ settled: ShardPosition, from member: Member, leading led: ShardSet) {
        let replica = replica(settled.shard)
        guard replica.epoch == settled.epoch, replica.isHeld, !replica.isSealed || has(.followWhileSealed),
            led.contains(settled.shard)
        else { return }
        // The leader does not wait for read replicas, so they may have to fetch entries that it has trimmed.
        guard settled.position <= replica.log.position else {
            replica.hasGap = true
            return attend(replica)
        }
        advanceCommit(of: replica, to: settled.position, isSettled: true)
        trim(replica, through: settled.position)
    }

    /// Whether these entries continue the log after `previous` without a gap, and none is of a later epoch.
    func follows(_ entries: [LogEntry], _ previous: Version, in epoch: Epoch) -> Bool {
        var last: Version = previous
        return entries.allSatisfy { follows($0.version, Swift.exchange(&last, with: $0.version), in: epoch) }
    }

    private func follows(_ version: Version, _ previous: Version, in epoch: Epoch) -> Bool {
        if version == previous.next(in: version.epoch), version.epoch <= epoch { return true }
        notice(.contradiction("a peer sent writes out of order: \(version) after \(previous)"))
        return false
    }

    /// Reports this member's state and position to the leader.
    func declare(_ replica: Replica) {
        guard let leader = replica.configuration?.primary, leader != me else { return }
        readReplicas.onFollow(replica.shard)
        if !isReader { delegate?.onFollow(replica) }
        send(
            .memberState(
                MemberState(
                    shard: replica.shard, epoch: replica.epoch, isComplete: replica.isComplete && !fullMember.skips(replica),
                    isSealed: replica.isSealed, position: replica.log.durable)),
            to: leader.node)
    }

    /// The shard's record is durable: this node is complete.
    /// A pull has filled the gap in the log, which a proposal may be waiting for.
    func onCaughtUp(_ replica: Replica) { paxos.retryParkedAccept(of: replica) }

    func onHeldDurably(_ replica: Replica, generation: UInt32, epoch: Epoch) {
        guard replica.generation == generation, replica.epoch == epoch, replica.isHeld, !replica.isHeldDurably
        else { return }
        replica.isHeldDurably = true
        attend(replica)
        if replica.leadership != nil {
            epochs.openIfPossible(replica)
        } else {
            declare(replica)
        }
        paxos.retryParkedAccept(of: replica)
    }

    // MARK: Acknowledgements

    func acknowledge(_ replica: Replica, to node: NodeID) {
        check(replica.isComplete && !replica.isSealed, "only a complete, unsealed member acknowledges")
        guard let peer = peers[node], peer.isConnected else { return }
        outgoing.acknowledge(ShardPosition(shard: replica.shard, epoch: replica.epoch, position: replica.log.durable), to: peer)
    }

    /// Sends what was acknowledged in the turn, one message to each leader.
    package func sendAcknowledgements() {
        guard !outgoing.acknowledging.isEmpty else { return }
        for peer in outgoing.acknowledging { sendAcknowledgements(to: peer) }
        outgoing.endAcknowledging()
    }

    private func sendAcknowledgements(to peer: PeerConnection) {
        guard !peer.acknowledgements.isEmpty, let node = peer.member?.node else { return }
        transmit(.acknowledge(peer.acknowledgements), to: node)
        peer.acknowledgements.removeAll(keepingCapacity: true)
    }

    /// Sends the buffered acknowledgements and commit notices now, because `message` may carry newer state of the same shard.
    func flushNotices(to peer: PeerConnection, before message: PeerMessage) {
        switch message {
        case .append, .settled, .request, .response, .requests, .responses, .provisional: break
        default:
            sendAcknowledgements(to: peer)
            sendSettled(to: peer)
        }
    }
}
