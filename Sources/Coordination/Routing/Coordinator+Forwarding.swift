import TorcModel
import TorcReplication
import TorcWire

/// Requests that another node serves. As they come they are gathered, and leave together when the turn ends; what is sent
/// again, or has no such form, has a message of its own.
///
/// Invariant: what one slot's primary is sent leaves in the order in which it was submitted. So those that are gathered for a
/// node leave before any message of their kind to it.
extension Coordinator {
    /// Enough for all that a turn mostly brings; well below what a frame may have.
    static let runBytesMax: Int = 256 * 1024

    /// Sends a request on where it is known that another node leads its slot.
    /// - Returns: whether it will leave; false: nothing has been done.
    @inline(__always)
    func sendOn(_ request: RequestView, token: UInt64) -> Bool {
        guard let route = routes[request.slot], request.isInOrder, request.isShort, hasRoom else { return false }
        return gather(request, token: token, for: route.peer, epoch: route.epoch)
    }

    /// The same, where it has to be found out who leads the slot.
    func gather(_ request: RequestView, token: UInt64) -> Bool {
        let replica = replicator.replica(request.slot)
        guard request.isInOrder, request.isShort, let peer = replicator.connectionToLeader(of: replica) else { return false }
        routes.add(request.slot, to: peer, epoch: replica.epoch)
        return gather(request, token: token, for: peer, epoch: replica.epoch)
    }

    private func gather(_ request: RequestView, token: UInt64, for peer: PeerConnection, epoch: Epoch) -> Bool {
        guard let sent = peer.requests ?? begin(peer) else { return false }
        let lane: Lane = Lane(ofToken: token)
        let place = sent.run.append(request, RequestRun.Address(number: inFlight.next, epoch: epoch, lane: lane))
        inFlight.append(place, in: sent, token: token)
        if sent.run.size > Self.runBytesMax { sendGathered(to: peer) }
        return true
    }

    private func begin(_ peer: PeerConnection) -> SentRequests? {
        guard let node = peer.member?.node else { return nil }
        let new = SentRequests(RequestRun(origin: origin, reserving: peer.requestBytes), to: node, deadline: nextDeadline)
        peer.requests = new
        gathering.append(peer)
        return new
    }

    /// To be called when a turn has brought all that it will.
    package func sendGathered() {
        ownCommands = nil
        guard !gathering.isEmpty else { return }
        for peer in gathering { sendGathered(to: peer) }
        gathering.removeAll(keepingCapacity: true)
    }

    /// Before a request that has a message of its own.
    func sendGathered(to node: NodeID) {
        guard !gathering.isEmpty, let peer = gathering.first(where: { $0.member?.node == node }) else { return }
        sendGathered(to: peer)
        gathering.removeAll { $0 === peer }
    }

    private func sendGathered(to peer: PeerConnection) {
        guard let sent = peer.requests else { return }
        peer.requests = nil
        peer.requestBytes = sent.run.bytes.count
        outbox.send(.requests(sent.run), to: sent.node)
    }

    /// What became of requests that a node was sent, or this one took up, and carried out.
    package func onResponses(_ run: ResponseRun, from node: NodeID) {
        run.forEach { number, answer in
            guard let item = inFlight.remove(number) else { return }
            if let request = item.request { forget(number, request) }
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
            if let request = item.request { goOnBehind(request) }
        }
    }
}

extension RequestView {
    /// Whether its primary can take it from where it lies.
    fileprivate var isShort: Bool {
        if case .set(let value) = kind { value.count <= LogEntry.smallValueBytesMax } else { true }
    }
}
