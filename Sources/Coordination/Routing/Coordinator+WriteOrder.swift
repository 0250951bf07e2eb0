import TorcBase
import TorcModel
import TorcWire

/// Keeps the invariant of `WriteLines`.
extension Coordinator {
    /// Call this before resending requests whose answers may be lost, and before following a new shape of the ring.
    func lineUpWrites(among numbers: [UInt64]) {
        guard !replicator.has(.runOvertakenWrites) else { return }
        var writes: [Lane: [ResentWrites.Write]] = [:]
        for number in numbers {
            guard let request = inFlight[number], request.isWrite, request.sentEpoch > 0, request.lane != .own else { continue }
            writes[request.lane, default: []].append(
                ResentWrites.Write(number: number, id: request.request, slot: isOneShard ? nil : request.slot))
        }
        for (lane, open) in writes { writeLines.add(open, to: lane, isInFlight: inFlight.contains) }
    }

    /// Call this before resending a write of the lane.
    func announceResends(of lane: Lane, to node: NodeID) {
        if let list = writeLines.takeList(of: lane, for: node) { send(list, to: node) }
    }

    func endWriteLines() {
        for (lane, nodes) in writeLines.removeEnded(now: replicator.now, isInFlight: inFlight.contains) {
            for node in nodes { send(ResentWrites(lane: lane, writes: []), to: node) }
        }
    }

    private func send(_ list: ResentWrites, to node: NodeID) {
        if node == replicator.me.node {
            service.overtakenWrites.note(list, from: .coordinator)
        } else {
            outbox.send(.resentWrites(list), to: node)
        }
    }
}
