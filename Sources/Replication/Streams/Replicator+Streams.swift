import TorcBase
import TorcModel
import TorcWire

/// The streams of writes from leaders to their members and learners.
///
/// A write enters the streams when it is appended (`stream`). Once all members have it, they get a commit notice and trim the
/// entry (`notifyCommit`). So most writes take two messages to each member. Members that lag, or that wait for a silent
/// member, get what they lack at the end of a turn (`emitStreams`).
///
/// A turn's appends for one peer form one message, across all shards. Commit notices ride on the next such message, or are sent
/// alone after 2 ms (`Outgoing`).
extension Replicator {
    /// Streams an entry that this leader has just appended.
    /// - Parameter previous: the position before it.
    func stream(_ entry: LogEntry, after previous: Version, of replica: Replica, _ leadership: Leadership) {
        guard !leadership.flows.isEmpty else { return }
        let append = Append(
            shard: replica.shard, epoch: replica.epoch, previous: previous, entry: entry, commit: replica.log.commit,
            stable: leadership.stable)
        for flow in leadership.flows {
            guard flow.sent == previous, flow.peer.isConnected else {
                // A read replica joins the stream only once it is complete.
                if !flow.isReader || flow.sent != nil { streamAgenda.insert(replica.shard) }
                continue
            }
            flow.note(append, through: entry.version)
            outgoing.add(append, for: flow.peer)
        }
    }

    /// Queues a commit notice if all members have the write. Otherwise `emitStreams` sends the commit position.
    func notifyCommit(of replica: Replica, _ leadership: Leadership) {
        let commit = replica.log.commit
        guard stablePosition(of: replica, leadership) == commit else { return streamAgenda.insert(replica.shard) }
        streamAgenda.removeCommit(of: replica.shard)
        leadership.stable = commit
        for flow in leadership.flows where flow.sent != nil && flow.peer.isConnected {
            (flow.commitSent, flow.stableSent) = (commit, commit)
            outgoing.settle(ShardPosition(shard: replica.shard, epoch: replica.epoch, position: commit), for: flow.peer)
        }
        if !leadership.flows.isEmpty { outgoing.settleSoon(now: now) }
        trim(replica, through: commit)
    }

    /// The position that every member and every streaming learner has durably. Read replicas do not count.
    private func stablePosition(of replica: Replica, _ leadership: Leadership) -> Version {
        var stable = min(replica.log.commit, replica.log.durable)
        for flow in leadership.flows where flow.isMember || (flow.sent != nil && !flow.isReader) {
            stable = min(stable, flow.isDeclared ? flow.acknowledged : leadership.stable)
        }
        return max(stable, leadership.stable)
    }

    // MARK: At the end of the turn

    /// Sends the members of the marked shards whatever they lack.
    func emitStreams() {
        if streamAgenda.isAnyDue {
            for shard in streamAgenda.takeDue() {
                streamAgenda.removeCommit(of: shard)
                let replica = replica(shard)
                guard let leadership = replica.leadership, !replica.isSealed else { continue }
                leadership.stable = stablePosition(of: replica, leadership)
                for flow in leadership.flows { emit(to: flow, of: replica, stable: leadership.stable) }
                antiEntropy.sendDigest(of: replica, leadership)
                trim(replica, through: leadership.stable)
            }
        }
        sendStreams()
    }

    private func emit(to flow: Flow, of replica: Replica, stable: Version) {
        // `sent` is set only once the member has reported its position on this connection.
        guard let sent = flow.sent, flow.peer.isConnected else { return }
        // If entries were trimmed meanwhile, the member sees the gap.
        var previous = max(sent, replica.log.start)
        if previous >= replica.log.position, flow.commitSent == replica.log.commit, flow.stableSent >= stable { return }
        var rest = replica.log.entries(after: previous)
        repeat {
            let entry = rest.popFirst()
            let append = Append(
                shard: replica.shard, epoch: replica.epoch, previous: previous, entry: entry, commit: replica.log.commit,
                stable: stable)
            previous = entry?.version ?? previous
            flow.note(append, through: previous)
            outgoing.add(append, for: flow.peer)
        } while !rest.isEmpty
    }

    /// Sends the buffered appends.
    private func sendStreams() {
        if outgoing.isSettledDue(now: now) { sendSettled() }
        guard !outgoing.streaming.isEmpty else { return }
        if rounds.isDue { timeRound(of: outgoing.streaming[0].appends) }
        for peer in outgoing.streaming {
            guard !peer.appends.isEmpty, let node = peer.member?.node else { continue }
            sendAppends(of: peer, to: node)
            peer.appends.removeAll(keepingCapacity: true)
            peer.appendBytes = 0
            sendSettled(to: peer)
        }
        outgoing.endStreaming()
    }

    /// Also sends the commit notices that are not due yet.
    func flushStreams() {
        sendStreams()
        sendSettled()
    }

    private func sendSettled() {
        guard outgoing.settledDueAt != nil else { return }
        outgoing.endSettling()
        for node in peers.order { if let peer = peers[node] { sendSettled(to: peer) } }
    }

    func sendSettled(to peer: PeerConnection) {
        guard !peer.settled.isEmpty, let node = peer.member?.node else { return }
        transmit(.settled(peer.settled), to: node)
        peer.settled.removeAll(keepingCapacity: true)
    }

    /// Usually everything fits into one message. A full one is not sent earlier in the turn, because the turn's decisions must go
    /// first.
    private func sendAppends(of peer: PeerConnection, to node: NodeID) {
        guard peer.appendBytes > settings.appendBytesMax else { return send(.append(peer.appends), to: node) }
        var (piece, bytes) = ([Append](), 0)
        for append in peer.appends {
            let size = append.entry?.size ?? 0
            if bytes + size > settings.appendBytesMax, !piece.isEmpty {
                send(.append(piece), to: node)
                (piece, bytes) = ([], 0)
            }
            piece.append(append)
            bytes += size
        }
        send(.append(piece), to: node)
    }

    package var roundTimes: DurationHistogram { rounds.histogram }

    /// Starts timing the last of these writes.
    private func timeRound(of appends: [Append]) {
        guard let append = appends.last(where: { $0.entry != nil }), let entry = append.entry else { return }
        rounds.begin(ShardWrite(shard: append.shard, version: entry.version), at: now)
    }

    /// Called in every turn while a write is being timed.
    func endRoundIfCommitted() {
        guard let write = rounds.subject else { return }
        let replica = replica(write.shard)
        // After a change of leader, the time of the commit is unknown.
        guard replica.epoch == write.version.epoch, replica.leadership != nil else { return rounds.drop() }
        if replica.log.commit >= write.version { rounds.end(at: now) }
    }

    struct ShardWrite {
        let shard: ShardID
        let version: Version
    }
}
