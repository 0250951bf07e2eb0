import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Serves the requests that another node has sent in one message. Each runs straight from that buffer if it can, and is copied and
/// admitted otherwise.
package final class RequestRuns: ServingPart {
    private let reader: InPlaceReads
    private let writePath: WritePath
    private let responder: Responder
    private let parking: Parking
    private let earlyAnswers: EarlyAnswers

    init(
        _ replicator: Replicator, _ reader: InPlaceReads, _ writePath: WritePath, _ responder: Responder, _ parking: Parking,
        _ earlyAnswers: EarlyAnswers
    ) {
        self.reader = reader
        self.writePath = writePath
        self.responder = responder
        self.parking = parking
        self.earlyAnswers = earlyAnswers
        super.init(replicator)
    }

    func onRequests(_ run: RequestRun, from node: NodeID) {
        guard let peer = replicator.peers[node], peer.isConnected else { return }
        let origin = Origin(session: peer.session)
        guard let buffer = responder.buffer(for: origin) else { return }
        var reads: ReadGroup?
        run.forEach(upTo: Replicator.aheadMax) { requests, addresses in
            if requests.count > 1 { replicator.prefetch(requests) }
            for (request, address) in zip(requests, addresses) {
                let id = RequestID(origin: run.origin, number: address.number)
                if !begin(request, address, as: id, from: peer, origin, buffer, &reads) {
                    admission.admit(ForwardedRequest(request, address, as: id), from: origin)
                }
            }
        }
        if let reads { reader.awaitConfirmation(of: reads) }
    }

    /// Reads it, or enters it in the log, where nothing else has to be awaited first.
    @inline(__always)
    private func begin(
        _ request: RequestView, _ address: RequestRun.Address, as id: RequestID, from peer: PeerConnection, _ origin: Origin,
        _ buffer: Responder.Buffer, _ reads: inout ReadGroup?
    ) -> Bool {
        guard let replica = replicator.replicasBySlot[request.slot.index], replica.epoch == address.epoch,
            replica.leadership != nil,
            !parking.isBehindParked(address.lane, of: origin, in: request.slot)
        else { return false }
        guard !request.isWrite else {
            // It may have been sent again meanwhile, by another way.
            return replica.requests?.find(id) == nil
                && writePath.enter(request, as: id, number: address.number, from: origin) != nil
        }
        if earlyAnswers.allows(request, in: replica) {
            defer { responder.sendIfMany(responsesTo: buffer) }
            return earlyAnswers.showEarly(request, of: replica) { responder.answer($0, number: address.number, to: buffer) }
        }
        if isConfirmed(by: peer, replica) { return answer(request, number: address.number, of: replica, to: buffer) }
        guard !request.isCommand else { return false }
        let group = reads ?? reader.makeReadGroup(for: origin)
        let isRead = reader.read(request, in: group, token: 0, number: address.number) { _, reception in
            if case .unconfirmed(let answer) = reception { group.answers.append(answer, to: address.number) }
            return true
        }
        guard isRead != nil else { return false }
        reads = group
        if group.size > Responder.answerBytesMax {
            reader.awaitConfirmation(of: group)
            reads = nil
        }
        return true
    }

    /// Whether this node is a majority by itself, or together with this peer. A member that forwards a read confirms with it that it
    /// still follows: had it promised anything about a later epoch, it would have said so before on this connection.
    private func isConfirmed(by peer: PeerConnection, _ replica: Replica) -> Bool {
        guard replica.memberCount <= 3 else { return false }
        if replica.memberCount == 1 { return true }
        if has(.confirmByAnybody) { return true }
        guard !peer.isGateway || has(.confirmByGateways) else { return false }
        // Where there are no more nodes than members all others are members, and a slot that is led steadily has heard them all.
        if replicator.peers.connectedCount == replica.memberCount - 1, census.steady.contains(replica.shard) { return true }
        return replica.leadership?.flows.contains { $0.peer === peer && $0.isMember && $0.isDeclared } ?? false
    }

    /// Answers a read that its coordinator has confirmed.
    /// - Returns: false if it has to wait for something else.
    private func answer(_ request: RequestView, number: UInt64, of replica: Replica, to buffer: Responder.Buffer) -> Bool {
        let isShown: Bool =
            if case .command(let command) = request.kind {
                executor.show(command, in: request.slot, of: replica) { responder.answer(.reply($0), number: number, to: buffer) }
            } else {
                reader.show(request, of: replica) { responder.answer(.value($0), number: number, to: buffer) }
            }
        responder.sendIfMany(responsesTo: buffer)
        return isShown
    }
}

extension ForwardedRequest {
    /// Copies a request out of its batch.
    fileprivate init(_ request: RequestView, _ address: RequestRun.Address, as id: RequestID) {
        self.init(
            number: address.number, request: id, slot: request.slot, epoch: address.epoch, firstEpoch: address.epoch,
            isResend: false, consistency: request.consistency, key: request.keyOfOperation, operation: request.operation,
            lane: address.lane)
    }
}
