import TorcBase
import TorcModel
import TorcWire

/// Requests that came together from the coordinator of another node. Each comes as far as it can from where it lies, as those
/// of this node's own clients do.
extension Replicator {
    func onRequests(_ run: RequestRun, from node: NodeID) {
        guard let peer = peers[node], peer.isConnected else { return }
        let origin = Origin(session: peer.session)
        var reads: ReadGroup?
        run.forEach(upTo: Self.aheadMax) { requests, addresses in
            if requests.count > 1 { prefetch(requests) }
            for (request, address) in zip(requests, addresses) {
                let id = RequestID(origin: run.origin, number: address.number)
                if !begin(request, address, as: id, from: peer, origin, &reads) {
                    admit(ForwardedRequest(request, address, as: id), from: origin)
                }
            }
        }
        if let reads { self.reads.groups.append(reads) }
    }

    /// Reads it, or enters it in the log, where nothing else has to be awaited first.
    @inline(__always)
    private func begin(
        _ request: RequestView, _ address: RequestRun.Address, as id: RequestID, from peer: PeerConnection, _ origin: Origin,
        _ reads: inout ReadGroup?
    ) -> Bool {
        guard let replica = replicasBySlot[request.slot.index], replica.epoch == address.epoch, replica.leadership != nil,
            !isBehindParked(address.lane, of: origin, in: request.slot)
        else { return false }
        guard !request.isWrite else {
            // It may have been sent again meanwhile, by another way.
            return replica.requests?.find(id) == nil && enter(request, as: id, number: address.number, from: origin) != nil
        }
        if mayAnswerEarly(request, in: replica) {
            defer { sendIfMany(responsesTo: peer) }
            return showEarly(request, of: replica) { outgoing.answer($0, number: address.number, to: peer) }
        }
        if isConfirmed(by: peer, replica) { return answer(request, number: address.number, of: replica, to: peer) }
        guard !request.isCommand else { return false }
        let group = reads ?? makeReadGroup(for: origin)
        let isRead = read(request, in: group, token: 0, number: address.number) { _, reception in
            if case .unconfirmed(let answer) = reception { group.answers.append(answer, to: address.number) }
            return true
        }
        guard isRead != nil else { return false }
        reads = group
        if group.size > Self.answerBytesMax {
            self.reads.groups.append(group)
            reads = nil
        }
        return true
    }

    /// Whether the word of this peer alone makes a majority with this node. A member that sends a read on says with it that it
    /// still follows: had it promised anything about a later epoch, it would have said so before on this connection.
    private func isConfirmed(by peer: PeerConnection, _ replica: Replica) -> Bool {
        guard replica.memberCount <= 3 else { return false }
        if has(.confirmByAnybody) { return true }
        guard !peer.isGateway || has(.confirmByGateways) else { return false }
        // Where there are no more nodes than members all others are members, and a slot that is led steadily has heard them all.
        if peers.connectedCount == replica.memberCount - 1, census.steady.contains(replica.slot) { return true }
        return replica.leadership?.flows.contains { $0.peer === peer && $0.isMember && $0.isDeclared } ?? false
    }

    /// Answers a read whose coordinator has confirmed it.
    /// - Returns: whether it is answered; false: something else has to be awaited.
    private func answer(_ request: RequestView, number: UInt64, of replica: Replica, to peer: PeerConnection) -> Bool {
        let isShown: Bool =
            if case .command(let command) = request.kind {
                show(command, of: replica) { outgoing.answer(.reply($0), number: number, to: peer) }
            } else {
                show(request, of: replica) { outgoing.answer(.value($0), number: number, to: peer) }
            }
        sendIfMany(responsesTo: peer)
        return isShown
    }

    @inline(__always)
    private func sendIfMany(responsesTo peer: PeerConnection) {
        guard peer.responses.size > Self.answerBytesMax, let node = peer.member?.node else { return }
        send(.responses(peer.responses), to: node)
        peer.responses.removeAll()
    }

    /// Of the values that one message answers with, one more or less.
    private static let answerBytesMax = 1024 * 1024

    /// What was read together holds, or does not.
    func end(_ group: ReadGroup, _ end: ReadGroup.End) {
        guard group.origin != .coordinator else { return deliverGroup(group, end) }
        switch end {
        case .confirmed: if let node = peers[group.origin]?.member?.node { send(.responses(group.answers), to: node) }
        case .void: for item in group.items { respond(.again, to: item.number, at: group.origin) }
        // Its coordinator has given them up.
        case .expired: break
        }
    }

    /// Tells who asked for a write what it has come to.
    func answer(_ write: WaitingWrite) {
        if write.isOfCommandView, answerInRun(write) { return }
        guard let sum = write.answer.plain else { return respond(.outcome(write.outcome), to: write.number, at: write.origin) }
        guard write.origin != .coordinator else { return loopback.answer(write, sum: sum) }
        guard let peer = peers[write.origin], peer.takesRuns else {
            return respond(.outcome(write.outcome), to: write.number, at: write.origin)
        }
        outgoing.answer(write, sum: sum, to: peer)
    }

    private func answerInRun(_ write: WaitingWrite) -> Bool {
        write.showReply { reply in
            if write.origin == .coordinator {
                loopback.answer(reply, number: write.number)
            } else if let peer = peers[write.origin] {
                outgoing.answer(.reply(reply), number: write.number, to: peer)
            }
        }
    }

    func sendResponses() {
        guard !outgoing.answering.isEmpty else { return }
        for peer in outgoing.answering {
            guard !peer.responses.isEmpty, let node = peer.member?.node else { continue }
            send(.responses(peer.responses), to: node)
            peer.responses.removeAll()
        }
        outgoing.endAnswering()
    }
}

extension ForwardedRequest {
    /// A copy of one that was sent with others.
    fileprivate init(_ request: RequestView, _ address: RequestRun.Address, as id: RequestID) {
        self.init(
            number: address.number, request: id, slot: request.slot, epoch: address.epoch, firstEpoch: address.epoch,
            isResend: false, consistency: request.consistency, key: request.keyOfOperation, operation: request.operation,
            lane: address.lane)
    }
}

extension WaitingWrite {
    /// Shows the answer of a bare SET, or the short reply of a command.
    /// - Returns: whether `see` was called.
    func showAnswer(_ see: (AnswerView) -> Void) -> Bool {
        guard !isOfCommandView else { return showReply { see(.reply($0)) } }
        see(.written(version, timestamp))
        return true
    }

    /// A long reply is not shown. It goes as an outcome, after which its coordinator deletes the entry that keeps it.
    fileprivate func showReply(_ see: (ReplyView) -> Void) -> Bool {
        var isShown: Bool = false
        _ = answer.withReply { resp in
            isShown = ProcedureReply.headBytes + resp.count <= Limits.rememberedReplyBytesMax
            if isShown { see(ReplyView(resp, version: version)) }
        }
        return isShown
    }
}
