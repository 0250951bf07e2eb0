import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Forwards requests. Plain ones are batched into one message for each node and turn. Retries and complex requests get a message each.
///
/// Invariant: a leader gets a slot's requests in the order of submission. So a node's batch is sent before any single request to it.
extension Coordinator {
    /// Enough for most turns, and well below the frame limit.
    static let runBytesMax: Int = 256 * 1024

    /// Batches a request whose route is cached.
    /// - Returns: false if nothing was done.
    @inline(__always)
    func forward(_ request: RequestView, token: UInt64) -> Bool {
        guard let route = routes[request.slot], request.isInOrder, request.isShort, hasRoom else { return false }
        return gather(request, token: token, for: route.peer, epoch: route.epoch)
    }

    /// Looks up the leader, caches the route and batches the request.
    func gather(_ request: RequestView, token: UInt64) -> Bool {
        let replica = replicator.replica(request.slot)
        guard request.isInOrder, request.isShort, let node = replicator.connectionToLeader(of: replica)?.member?.node
        else { return false }
        let peer: RequestBuffer = buffers[node] ?? RequestBuffer(for: node)
        buffers[node] = peer
        routes.add(request.slot, to: peer, epoch: replica.epoch)
        return gather(request, token: token, for: peer, epoch: replica.epoch)
    }

    private func gather(_ request: RequestView, token: UInt64, for peer: RequestBuffer, epoch: Epoch) -> Bool {
        let sent: SentRequests = peer.requests ?? begin(peer)
        append(request, token: token, to: sent, epoch: epoch)
        if sent.run.size > Self.runBytesMax { sendGathered(to: peer) }
        return true
    }

    @inline(__always)
    private func append(_ request: RequestView, token: UInt64, to sent: SentRequests, epoch: Epoch) {
        let address: RequestRun.Address = RequestRun.Address(number: inFlight.next, epoch: epoch, lane: Lane(ofToken: token))
        let predecessor: UInt64 = enterLine(of: token, for: request.slot, isWrite: request.isWrite)
        inFlight.append(sent.run.append(request, address), in: sent, token: token, behind: predecessor)
    }

    /// Batches a write for a shard that this node leads, so that it can share a log entry. A lone node without a disk answers at once.
    /// - Returns: false if nothing was done.
    @inline(__always)
    func gatherOwn(_ request: RequestView, token: UInt64, for replica: Replica) -> Bool {
        guard request.isWrite,
            ownWrites != nil || (replica.memberCount > 1 || replicator.isPersistent) && service.sharedWrites.isEnabled
        else { return false }
        guard request.isShort else {
            runOwnWrites()
            return false
        }
        let sent: SentRequests =
            ownWrites
            ?? SentRequests(RequestRun(origin: origin, reserving: 1_000), to: replicator.me.node, deadline: nextDeadline)
        if ownWrites == nil { ownWrites = sent }
        append(request, token: token, to: sent, epoch: replica.epoch)
        if sent.run.size > Self.runBytesMax { runOwnWrites() }
        return true
    }

    @inline(__always)
    func runOwnWrites() { if let sent = ownWrites.take() { service.requestRuns.onOwnWrites(sent.run) } }

    private func begin(_ peer: RequestBuffer) -> SentRequests {
        let new = SentRequests(RequestRun(origin: origin, reserving: peer.lastSize), to: peer.node, deadline: nextDeadline)
        peer.requests = new
        gathering.append(peer)
        return new
    }

    /// Call this at the end of a turn.
    package func sendGathered() {
        runOwnWrites()
        ownCommands = nil
        guard !gathering.isEmpty else { return }
        for peer in gathering { sendGathered(to: peer) }
        gathering.removeAll(keepingCapacity: true)
    }

    /// Call this before sending a single request to the node.
    func sendGathered(to node: NodeID) {
        guard !gathering.isEmpty, let peer = gathering.first(where: { $0.node == node }) else { return }
        sendGathered(to: peer)
        gathering.removeAll { $0 === peer }
    }

    private func sendGathered(to peer: RequestBuffer) {
        guard let sent = peer.requests else { return }
        peer.requests = nil
        peer.lastSize = sent.run.bytes.count
        outbox.send(.requests(sent.run), to: sent.node)
    }

    func deliverProvisional() {
        for (responses, leader, _) in provisional.release() {
            onResponses(responses.run, from: leader)
            for response in responses.others { onResponse(response, from: leader) }
        }
    }

    /// Delivers a batch of answers, from a peer or from this node.
    package func onResponses(_ run: ResponseRun, from node: NodeID) {
        run.forEach { number, answer in
            if inFlight.isBehindAnother(number), case .view(let answer) = answer {
                return onResponse(ForwardedResponse(number: number, result: .outcome(Outcome(answer))), from: node)
            }
            guard let item = inFlight.remove(number) else { return }
            if let request = item.request {
                forget(number, request)
                repeatReads(behind: number, request)
            }
            switch answer {
            case .view(let answer) where item.request?.onEnd != nil: item.request?.onEnd?(Outcome(answer))
            case .view(let answer): replies.answer(item.token, answer, servedBy: node)
            case .added(let version, let timestamp, let sum):
                let outcome = Outcome.written(version: version, timestamp: timestamp, number: sum)
                if let onEnd = item.request?.onEnd {
                    onEnd(outcome)
                } else {
                    replies.complete(item.token, with: outcome, servedBy: node)
                }
            }
            if let request = item.request { resumeBehind(request) }
        }
        if !lines.held.isEmpty { releaseHeldReads() }
    }
}

extension RequestView {
    /// Whether the leader can run it in place.
    fileprivate var isShort: Bool {
        if case .set(let value) = kind { value.count <= LogEntry.smallValueBytesMax } else { true }
    }
}
