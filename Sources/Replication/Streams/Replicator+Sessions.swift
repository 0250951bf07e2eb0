import TorcBase
import TorcMembership
import TorcModel
import TorcWire

/// Connections to other nodes, and what is exchanged when one opens.
extension Replicator {
    /// A connection to `member` is ready for messages. It replaces any earlier one.
    package func onSessionOpened(with member: Member, now: Instant) {
        advanceTime(to: now)
        if peers[member.node]?.isConnected == true { onSessionClosed(with: member.node, now: now) }
        let peer = knownPeer(member.node)
        peer.isReader = targets.readers.contains(member)
        peers.connect(peer, to: member, now: self.now)
        if !has(.countEarlierConnections) { peer.confirmedRound = 0 }
        failover.onSessionOpened(with: member)
        if isStopping { send(.stopping, to: member.node) }
        if loading.isUnderWay { loading.announce(to: member.node) }
        capacity.onSessionOpened(with: member.node)
        fullMember.onSessionOpened()
        delegate?.onSessionOpened(with: member.node)
        spreader.sendDigest(to: member.node)
        forced.repeatOrders(to: member.node)
        for replica in configuredReplicas where concerns(replica, member) {
            agenda.review(replica.shard, isIntroduction: replica.configuration?.primary == member)
            if replica.isSealed || replica.mustReopen || replica.pull != nil { attend(replica) }
        }
    }

    /// The connection to `node` broke. That alone does not mean that the node is gone: see `onRefused`.
    package func onSessionClosed(with node: NodeID, now: Instant) {
        advanceTime(to: now)
        guard let peer = peers[node], peer.isConnected else { return }
        peers.disconnect(peer)
        capacity.note(nil, of: node)
        supplier.onSessionClosed(with: node)
        delegate?.onSessionClosed(with: node)
        for replica in configuredReplicas {
            if let leadership = replica.leadership {
                for flow in leadership.flows where flow.member.node == node {
                    if !has(.countEarlierConnections) { flow.reset() }
                    replica.unsettle()
                }
                if leadership.phase == .open { agenda.review(replica.shard) } else { attend(replica) }
            }
            if let pull = replica.pull, pull.source.node == node { copier.endPull(of: replica) }
        }
    }

    /// An attempt to connect to the node has failed.
    package func onRefused(_ node: NodeID, now: Instant) {
        advanceTime(to: now)
        let peer = knownPeer(node)
        guard !peer.isConnected, peer.refusedSince == nil else { return }
        peer.refusedSince = self.now
        failover.onRefused()
    }

    /// The number of the open connection to `node`, if there is one.
    package func session(with node: NodeID) -> UInt64? {
        guard let peer = peers[node], peer.isConnected else { return nil }
        return peer.session
    }

    /// How long `node` has been silent; nil if it is not connected.
    package func silence(of node: NodeID) -> Duration? {
        peers[node].flatMap { $0.isConnected ? now.since($0.lastMessageAt) : nil }
    }

    package func isReachable(_ member: Member) -> Bool {
        if member == me { return true }
        guard let peer = peers[member.node] else { return false }
        return peer.isConnected && peer.member == member
    }

    /// The connection to the shard's leader; nil if there is none, or this node leads.
    package func connectionToLeader(of replica: Replica) -> PeerConnection? {
        guard let leader = replica.primary, let peer = peers[leader.node], peer.isConnected, peer.member == leader
        else { return nil }
        return peer
    }

    /// Reachable and heard of within `silenceAllowed`.
    package func isAlive(_ member: Member) -> Bool {
        if member == me { return true }
        guard isReachable(member), let peer = peers[member.node] else { return false }
        return now.since(peer.lastHeard) < silenceAllowed
    }

    /// Whether the node has been unreachable for long enough to cause a failover.
    package func isSilent(_ node: NodeID) -> Bool {
        peers[node].map { $0.lostSince(now: now, patience: silenceAllowed) != nil } ?? true
    }

    var ledReplicas: [Replica] { configurations.led.shards(of: me).map(replica) }

    /// The shard's other members that are alive.
    func livingCopies(of replica: Replica) -> Int {
        replica.configuration?.members.count { $0 != me && isAlive($0) } ?? 0
    }

    func flow(to member: Member, isMember: Bool) -> Flow {
        Flow(to: member, knownPeer(member.node), isMember: isMember, isReader: targets.readers.contains(member))
    }

    package func knownPeer(_ node: NodeID) -> PeerConnection {
        if let peer = peers[node] { return peer }
        let peer = PeerConnection(lastHeard: startedAt)
        peers.add(peer, as: node)
        return peer
    }

    package var connectedPeers: [NodeID] { peers.connected }

    func randomConnectedPeer() -> NodeID? { connectedPeers.randomElement(using: &random) }

    private func concerns(_ replica: Replica, _ member: Member) -> Bool {
        replica.leadership != nil || replica.mustReopen || replica.pull != nil || replica.isSealed
            || replica.configuration?.members.contains(member) == true
    }

    // MARK: Messages

    /// A message from the node at the other end of its connection.
    package func onMessage(_ message: PeerMessage, from node: NodeID, now: Instant) {
        advanceTime(to: now)
        guard let peer = peers[node], peer.isConnected, let member = peer.member else { return }
        peer.hear(now: self.now)
        handle(message, from: node, member: member)
    }

    /// Traffic other than a message has arrived from `node`.
    package func onSignOfLife(from node: NodeID, now: Instant) {
        advanceTime(to: now)
        guard let peer = peers[node], peer.isConnected else { return }
        peer.hear(now: self.now)
    }

    func handle(_ message: PeerMessage, from node: NodeID, member: Member) {
        switch message {
        case .configurationDigest(let digest): spreader.onDigest(digest, from: node)
        case .configurations(let list): adopter.onConfigurations(list, from: node)
        case .append(let list):
            let led = configurations.led.shards(of: member)
            forEachPrefetched(list, shard: \.shard) { onAppend($0, from: member, leading: led) }
        case .settled(let list):
            let led = configurations.led.shards(of: member)
            forEachPrefetched(list, shard: \.shard) { onSettled($0, from: member, leading: led) }
        case .memberState(let state): onMemberState(state, from: member)
        case .stopping: peers[node]?.isStopping = true
        case .loading(let isLoading): peers[node]?.isLoading = isLoading
        case .shortage(let shortage): capacity.note(shortage, of: node)
        case .excuses(let sizes): fullMember.onExcuses(sizes, from: member)
        case .acknowledge(let list): onAcknowledgements(list, from: member)
        case .confirmRequest(let round): send(.confirmation(round: round), to: node)
        case .leaseRequest(let round): confirmations.onLeaseRequest(round, from: node)
        case .confirmation(let round):
            confirmations.onConfirmation(round, from: node)
            // A lease may have confirmed a later round already, but only an answer shows that the member is alive.
            reconfigurer.onConfirmation()
        case .freshnessQuestion(let askedAt): readReplicas.onFreshnessQuestion(askedAt, from: node)
        case .freshness(let answer): readReplicas.onFreshness(answer, from: member)
        case .poll(let suspect): failover.onPoll(about: suspect, from: node)
        case .pollAnswer(let suspect, let heard): failover.onPollAnswer(suspect, heard: heard, from: node)
        case .awaited(let shards): failover.onAwaited(shards)
        case .prepare(let prepare): paxos.onPrepare(prepare, from: node)
        case .promise(let promise): paxos.onPromise(promise, from: member)
        case .accept(let accept): paxos.onAccept(accept, from: node)
        case .accepted(let accepted): paxos.onAccepted(accepted, from: member)
        case .rejected(let rejection): paxos.onRejection(rejection)
        case .learn(let invitation): adopter.onLearn(invitation, from: node)
        case .fetch(let fetch): supplier.onFetch(fetch, from: member)
        case .supply(let supply): if !repairer.onSupply(supply, from: member) { copier.onSupply(supply, from: member) }
        case .vouch(let report): antiEntropy.onLeaderDigest(report, from: member)
        case .verdict(let report): antiEntropy.onMemberDigest(report, from: member)
        case .doubt(let shard): integrity.requestScrub(of: replica(shard))
        case .mend(let item): antiEntropy.onOutvoted(item.shard, epoch: item.epoch, from: member)
        case .dropQuery(let query): surplusCopies.onDropQuery(query, from: member)
        case .dropGranted(let item): surplusCopies.onDropGranted(item, from: member)
        case .dropDelayed(let delay): surplusCopies.onDropDelayed(delay, from: member)
        case .request, .requests, .resentWrites, .waiter, .cache, .cuts, .feed: delegate?.onMessage(message, from: node)
        case .repair(let orders): forced.onRepair(orders)
        case .keepAlive, .health, .settings, .records, .farewell, .farewellHeard, .statusRequest, .statusReport, .question,
            .answer, .sentAt, .withdraw, .withdrawalQuery, .withdrawalsSent,
            .repairQuery, .repairReport, .foundingPlan, .relay, .gateway,
            .clockQuestion, .clock, .disk, .addressReport, .secret, .response, .responses, .provisional, .channels, .users:
            break
        }
    }

    package func onSessionOpened(withGateway member: Member) {
        let peer: PeerConnection = PeerConnection(lastHeard: now)
        peers.connect(peer, toGateway: member, now: now)
    }

    package func onSessionClosed(withGateway node: NodeID) {
        guard peers[node] != nil else { return }
        if !has(.rememberGateways) { peers.removeGateway(node) }
        delegate?.onSessionClosed(with: node)
    }

    package func reachesMajority(of configuration: Configuration) -> Bool {
        configuration.members.count(where: isReachable) >= configuration.majority
    }
}
