import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Serves the requests that a coordinator has gathered in one turn. Each runs straight from that buffer if it can, and is copied and
/// admitted otherwise. Consecutive writes share a log entry.
package final class RequestRuns: ReplicatorAccess {
    package let replicator: Replicator
    private let responder: Responder
    private let executor: Executor
    private let inPlaceReads: InPlaceReads
    private let earlyAnswers: EarlyAnswers
    private let writePath: WritePath
    private let sharedWrites: SharedWrites
    private let parking: Parking

    init(
        _ replicator: Replicator, _ responder: Responder, _ executor: Executor, _ inPlaceReads: InPlaceReads,
        _ earlyAnswers: EarlyAnswers, _ writePath: WritePath, _ sharedWrites: SharedWrites, _ parking: Parking
    ) {
        (self.replicator, self.responder, self.executor, self.inPlaceReads) = (replicator, responder, executor, inPlaceReads)
        (self.earlyAnswers, self.writePath, self.sharedWrites, self.parking) = (earlyAnswers, writePath, sharedWrites, parking)
    }

    func onRequests(_ run: RequestRun, from node: NodeID) {
        guard let peer = replicator.peers[node], peer.isConnected else { return }
        let origin = Origin(session: peer.session)
        guard let buffer = responder.buffer(for: origin) else { return }
        var reads: ReadGroup?
        serve(run, from: origin) { request, number, replica in
            read(request, number: number, of: replica, from: peer, origin, buffer, &reads)
        }
        if let reads { inPlaceReads.awaitConfirmation(of: reads) }
    }

    /// Serves the writes of this node's own clients, whose keys have been prefetched.
    package func onOwnWrites(_ run: RequestRun) { serve(run, from: .coordinator) { _, _, _ in false } }

    /// - Parameter read: serves a read, or returns false.
    @inline(__always)
    private func serve(_ run: RequestRun, from origin: Origin, read: (RequestView, _ number: UInt64, Replica) -> Bool) {
        let mayShare: Bool = run.count > 1 && sharedWrites.isEnabled
        run.forEach(upTo: Replicator.aheadMax) { requests, addresses in
            if requests.count > 1, origin != .coordinator { replicator.prefetch(requests) }
            for index in requests.indices {
                let (request, address): (RequestView, RequestRun.Address) = (requests[index], addresses[index])
                let id: RequestID = RequestID(origin: run.origin, number: address.number)
                if mayShare, request.isWrite, sharedWrites.isOpen || isFollowedByWrite(index, in: requests),
                    share(request, address, as: id, of: run, from: origin)
                {
                    continue
                }
                if sharedWrites.isOpen { closeGroup(of: run, from: origin) }
                let isServed: Bool? = ledReplica(for: request, address, as: id, from: origin).map { replica in
                    request.isWrite
                        ? writePath.enter(request, as: id, number: address.number, from: origin) != nil
                        : read(request, address.number, replica)
                }
                if isServed != true { parking.admit(ForwardedRequest(request, address, as: id), from: origin) }
            }
        }
        if sharedWrites.isOpen { closeGroup(of: run, from: origin) }
    }

    /// A write that nothing can join is cheaper without a group.
    @inline(__always)
    private func isFollowedByWrite(_ index: Int, in requests: UnsafeBufferPointer<RequestView>) -> Bool {
        index + 1 < requests.count && requests[index + 1].isWrite
            && replicator.shard(of: requests[index + 1].slot) == replicator.shard(of: requests[index].slot)
    }

    /// - Returns: false if nothing was done.
    private func share(
        _ request: RequestView, _ address: RequestRun.Address, as id: RequestID, of run: RequestRun, from origin: Origin
    ) -> Bool {
        if sharedWrites.isOpen, !sharedWrites.hasRoom(for: request, as: id, in: replicator.replicasBySlot[request.slot.index]) {
            closeGroup(of: run, from: origin)
        }
        guard let replica = ledReplica(for: request, address, as: id, from: origin) else { return false }
        return sharedWrites.add(request, as: id, from: origin, in: replica)
    }

    private func closeGroup(of run: RequestRun, from origin: Origin) {
        guard let undone = sharedWrites.close() else { return }
        run.forEach(upTo: Replicator.aheadMax) { requests, addresses in
            for (request, address) in zip(requests, addresses) where undone.contains(address.number) {
                let id: RequestID = RequestID(origin: run.origin, number: address.number)
                parking.admit(ForwardedRequest(request, address, as: id), from: origin)
            }
        }
    }

    /// The request's shard, if this node leads it and nothing else has to be awaited first.
    @inline(__always)
    private func ledReplica(
        for request: RequestView, _ address: RequestRun.Address, as id: RequestID, from origin: Origin
    ) -> Replica? {
        guard let replica = replicator.replicasBySlot[request.slot.index], replica.epoch == address.epoch,
            replica.leadership != nil, !parking.isBehindParked(address.lane, of: origin, in: request.slot)
        else { return nil }
        // A write may have been sent again meanwhile, by another way.
        return request.isWrite && replica.requests?.find(id) != nil ? nil : replica
    }

    @inline(__always)
    private func read(
        _ request: RequestView, number: UInt64, of replica: Replica, from peer: PeerConnection, _ origin: Origin,
        _ buffer: Responder.Buffer, _ reads: inout ReadGroup?
    ) -> Bool {
        if earlyAnswers.allows(request, in: replica) {
            defer { responder.sendIfMany(responsesTo: buffer) }
            return earlyAnswers.showEarly(request, of: replica) { responder.answer($0, number: number, to: buffer) }
        }
        if isConfirmed(by: peer, replica) { return answer(request, number: number, of: replica, to: buffer) }
        guard !request.isCommand else { return false }
        let group = reads ?? inPlaceReads.makeReadGroup(for: origin)
        let isRead = inPlaceReads.read(request, in: group, token: 0, number: number) { _, reception in
            if case .unconfirmed(let answer) = reception { group.answers.append(answer, to: number) }
            return true
        }
        guard isRead != nil else { return false }
        reads = group
        if group.size > Responder.answerBytesMax {
            inPlaceReads.awaitConfirmation(of: group)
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
                inPlaceReads.show(request, of: replica) { responder.answer(.value($0), number: number, to: buffer) }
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
