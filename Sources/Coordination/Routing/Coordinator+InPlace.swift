import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcServing
import TorcWire

/// Serves plain requests from the client's read buffer. Each is answered at once, run here if this node leads its slot, or forwarded.
extension Coordinator {
    /// Submits a client's requests in order. `Replies` is not called before this returns.
    /// - Parameters:
    ///   - token: the first request's token. The others follow consecutively.
    ///   - hear: gets the state of each request, and returns whether to continue.
    /// - Returns: how many requests were submitted.
    package func submitInPlace(
        _ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        guard isolation?.claim == nil else { return refuseAll(requests, token: token, hear) }
        var reads: ReadGroup?
        var mayWait = isAnyWaiting
        var count = 0
        while count < requests.count {
            let request = requests[count]
            if ownWrites != nil, !request.isWrite, !replicator.has(.readPastOwnWrites) {
                runOwnWrites()
                mayWait = isAnyWaiting
            }
            let isBehind = mayWait && request.isInOrder && hasWaiting(in: request.slot, before: token)
            let takesMore: Bool
            if !isBehind, !routes.isEmpty, forward(request, token: token + UInt64(count)) {
                takesMore = hear(request, .underWay)
            } else {
                takesMore = begin(request, isBehind: isBehind, token: token + UInt64(count), &reads, hear)
                mayWait = isAnyWaiting
            }
            count += 1
            guard takesMore else { break }
        }
        if let reads { service.inPlaceReads.awaitConfirmation(of: reads) }
        return count
    }

    @inline(never)
    private func refuseAll(
        _ requests: UnsafeBufferPointer<RequestView>, token: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Int {
        for (index, request) in requests.enumerated() {
            outcomes.append((token + UInt64(index), .unavailable(isolation?.reason ?? Outcome.cutOff)))
            guard hear(request, .underWay) else { return index + 1 }
        }
        return requests.count
    }

    /// Whether a new request may have to wait behind an earlier one.
    private var isAnyWaiting: Bool { !stalled.isEmpty || replicator.isAnyReconfigured || replicator.isBeyondMemory }

    @inline(__always)
    private func begin(
        _ request: RequestView, isBehind: Bool, token: UInt64, _ reads: inout ReadGroup?, _ hear: (RequestView, Reception) -> Bool
    ) -> Bool {
        let replica: Replica = replicator.replica(request.slot)
        if !isBehind, !request.isWrite, let takesMore = service.inPlaceReads.readLocally(request, of: replica, hear) {
            return takesMore
        }
        guard hasRoom else {
            outcomes.append((token, .busy(lackOfRoom)))
            return hear(request, .underWay)
        }
        if !isBehind, replica.leadership != nil {
            if gatherOwn(request, token: token, for: replica) { return hear(request, .underWay) }
            if service.earlyAnswers.asyncDatabases.areAny, let takesMore = service.earlyAnswers.readEarly(request, hear) {
                return takesMore
            }
            if case .get = request.kind {
                if let takesMore = read(request, token: token, &reads, hear) { return takesMore }
            } else if request.isWrite, let takesMore = enter(request, token: token, hear) {
                return takesMore
            }
        }
        if !isBehind, gather(request, token: token) { return hear(request, .underWay) }
        begin(
            request.operation, key: request.keyOfOperation, request.slot, request.consistency, token: token,
            isInLine: request.isInOrder)
        return hear(request, .underWay)
    }

    /// Runs a GET that needs only a confirmation.
    /// - Returns: what `hear` returned; nil if nothing was done.
    @inline(__always)
    private func read(
        _ request: RequestView, token: UInt64, _ reads: inout ReadGroup?, _ hear: (RequestView, Reception) -> Bool
    ) -> Bool? {
        // A group is confirmed as a whole, so none of its reads can be held.
        let predecessor: UInt64 = lines.predecessor(in: Lane(ofToken: token), for: request.slot, isOneShard: isOneShard)
        guard !inFlight.contains(predecessor) else { return nil }
        let group: ReadGroup = reads ?? service.inPlaceReads.makeReadGroup(for: .coordinator)
        guard let takesMore = service.inPlaceReads.read(request, in: group, token: token, number: inFlight.next, hear) else {
            return nil
        }
        reads = group
        group.setPredecessorOfLast(enterLine(of: token, for: request.slot, isWrite: false))
        reserved += 1
        inFlight.reserve()
        return takesMore
    }

    /// Appends a write to the log.
    /// - Returns: what `hear` returned; nil if nothing was done.
    @inline(__always)
    private func enter(_ request: RequestView, token: UInt64, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        let number: UInt64 = inFlight.next
        var takesMore: Bool?
        let id: RequestID = RequestID(origin: origin, number: number)
        let entry: LogEntry? = service.writePath.enter(request, as: id, number: number, from: .coordinator) { answer in
            // Its id is in the log, so no other request may get this number.
            inFlight.reserve()
            takesMore = hear(request, .answered(answer))
            return true
        }
        guard let entry, takesMore == nil else { return takesMore }
        keep(request, enteredAs: entry, token: token)
        return hear(request, .underWay)
    }

    private func keep(_ request: RequestView, enteredAs entry: LogEntry, token: UInt64) {
        let number: UInt64 = inFlight.next
        _ = enterLine(of: token, for: request.slot, isWrite: true)
        guard request.isCommand else {
            return inFlight.append(EnteredRequest(request, entry, token: token, deadline: nextDeadline))
        }
        let kept: SentRequests =
            ownCommands
            ?? SentRequests(RequestRun(origin: origin, reserving: 1_024), to: replicator.me.node, deadline: nextDeadline)
        inFlight.append(
            kept.run.append(request, RequestRun.Address(number: number, epoch: entry.version.epoch)), in: kept, token: token)
        ownCommands = kept.run.size > Self.runBytesMax ? nil : kept
    }

    package func onEnd(of group: ReadGroup, _ end: ReadGroup.End) {
        reserved -= group.count
        guard end != .confirmed else { return replies.confirm(group.items[0].token) }
        for index in group.items.indices { inFlight.fill(group.items[index].number, with: request(index, of: group)) }
        for item in group.items {
            if end == .expired {
                giveUp(item.number)
            } else if let request = inFlight[item.number] {
                dispatch(item.number, request)
            }
        }
    }

    private func request(_ index: Int, of group: ReadGroup) -> RequestInFlight {
        let item = group.items[index]
        // The group does not keep levels, and a read at `all` must not be answered early.
        let level: Consistency = service.earlyAnswers.asyncDatabases.mayHaveKeys(in: item.slot) ? .all : .quorum
        let request: RequestInFlight = RequestInFlight(
            token: item.token, request: RequestID(origin: origin, number: item.number), slot: item.slot, key: group.key(index),
            operation: .get, consistency: level, deadline: group.since + replicator.settings.requestTimeout, isRetry: false)
        (request.predecessor, request.wasResent) = (item.predecessor, true)
        return request
    }
}
