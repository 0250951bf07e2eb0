import TorcProtocol

/// What follows a procedure whose reply is not the client's yet.
///
///     tried ── nothing is there ──▶ waits at the primary ── woken, or no primary in reach ──▶ due ──▶ tried
///       │                             └── its time is over, or its client gone ──▶ a null array
///       └── there is more ──▶ due ──▶ the next piece
extension Coordinator {
    private static let sendsPerTurnMax = 64
    /// Of a reply for who takes no pieces.
    private static let gatheredBytesMax = 4 * Limits.valueBytesMax

    /// Tells the client, or goes on.
    func conclude(
        _ token: UInt64, _ operation: Operation, in slot: Slot, _ consistency: Consistency, with outcome: Outcome,
        servedBy node: NodeID
    ) {
        guard case .procedure(let procedure) = operation else { return replies.complete(token, with: outcome, servedBy: node) }
        let known = sequels.items.isEmpty ? nil : sequels.items[token]
        guard let sequel = outcome.procedureReply?.sequel else {
            guard let known else { return replies.complete(token, with: outcome, servedBy: node) }
            return end(
                known, with: known.pieces.isEmpty ? outcome : outcome.resp.map { Outcome(resp: known.pieces + $0) } ?? outcome,
                node)
        }
        let item = known ?? Sequels.Item(token, procedure, in: slot, consistency)
        if known == nil { begin(item, sequel, outcome) }
        guard sequels.items.count <= Limits.requestsInFlightMax else {
            return end(item, with: .busy("too many commands wait at this node"), node)
        }
        switch sequel {
        case .wait(let wait):
            (item.procedure.commands, item.procedure.manner, item.lines) = ([wait.command], .woken, wait.lines)
            if item.isOver { endWaiting(token) } else { leaveWithPrimary(item) }
        case .rest(let rest):
            let piece = outcome.resp ?? []
            if !replies.take(piece, ofReplyTo: token) { item.pieces += piece }
            guard item.pieces.count <= Self.gatheredBytesMax else { return end(item, with: .refused(.procedureTooLarge), node) }
            item.procedure.manner = .piece(rest)
            sequels.due.append(item)
        }
    }

    private func begin(_ item: Sequels.Item, _ sequel: ProcedureReply.Sequel, _ outcome: Outcome) {
        sequels.add(item)
        guard case .wait(let wait) = sequel else { return }
        if case .written(let version, _, _) = outcome { item.since = version }
        if wait.milliseconds > 0 { sequels.end(item, after: wait.milliseconds, now: replicator.now) }
        item.isOver = sequels.abandoned[item.token] != nil
    }

    private func end(_ item: Sequels.Item, with outcome: Outcome, _ node: NodeID) {
        sequels.remove(item)
        withdraw(item)
        replies.complete(item.token, with: outcome, servedBy: node)
    }

    /// Once in a turn, so that others are served between the pieces of a reply.
    func sendDueSequels() {
        for _ in 0..<min(sequels.due.count, Self.sendsPerTurnMax) {
            guard let item = sequels.due.popFirst() else { return }
            guard !item.isOver || item.procedure.manner != .woken else {
                endWithNothing(item)
                continue
            }
            // The primary looks at the line when its turn ends: by then it has the try too.
            withdraw(item)
            submit(.procedure(item.procedure), key: [], slot: item.slot, consistency: item.consistency, token: item.token)
            if item.procedure.manner != .woken { return }
        }
    }

    // MARK: Waiting

    /// The command is answered as if its time were over, unless a try that is under way brings something.
    package func endWaiting(_ token: UInt64) {
        guard let item = sequels.items[token] else { return sequels.abandoned[token] = replicator.now }
        item.isOver = true
        if item.lines != nil { endWithNothing(item) }
    }

    /// For no client.
    package func submitUnheard(_ procedure: Procedure, in slot: Slot) { ask(.procedure(procedure), of: [], in: slot) { _ in } }

    /// Whether the command has found nothing, and has no try under way.
    package func isWaiting(_ token: UInt64) -> Bool { sequels.items[token]?.lines != nil }

    private func endWithNothing(_ item: Sequels.Item) {
        var writer = RESPWriter(item.procedure.version)
        writer.nullArray()
        end(item, with: Outcome(resp: writer.output.bytes), replicator.me.node)
    }

    func onWake(_ token: UInt64) {
        guard let item = sequels.items[token], item.lines != nil else { return }
        (item.lines, item.placelessSince) = (nil, nil)
        sequels.due.append(item)
    }

    private func place(for slot: Slot) -> Sequels.Place? {
        let replica = replicator.replica(slot)
        guard let primary = replica.primary, replicator.isReachable(primary) else { return nil }
        return Sequels.Place(node: primary.node, session: replicator.session(with: primary.node), epoch: replica.epoch)
    }

    private func leaveWithPrimary(_ item: Sequels.Item) {
        guard let lines = item.lines else { return }
        withdraw(item)
        item.place = place(for: item.slot)
        if let place = item.place {
            item.placelessSince = nil
            return replicator.send(
                .waiter(.wait(item.token, in: item.slot, since: item.since, lines, toTry: item.procedure)), to: place.node)
        }
        sequels.mayBeMisplaced = true
        replicator.awaitPrimary(of: item.slot)
        let since = item.placelessSince ?? replicator.now
        item.placelessSince = since
        // A try tells the client why nothing can come.
        if replicator.now.since(since) > replicator.settings.requestTimeout { onWake(item.token) }
    }

    private func withdraw(_ item: Sequels.Item) {
        if let place = item.place.take() { replicator.send(.waiter(.leave(item.token)), to: place.node) }
    }

    /// Every tick; it looks at no waiter unless its time is over, or a slot has changed hands.
    func watchWaiters() {
        let now = replicator.now
        for token in sequels.takeOverdue(now: now) { endWaiting(token) }
        if !sequels.abandoned.isEmpty {
            sequels.abandoned = sequels.abandoned.filter { now.since($1) < replicator.settings.requestTimeout * 2 }
        }
        guard sequels.mayBeMisplaced, !replicator.has(.leaveWaitersBehind) else { return }
        sequels.mayBeMisplaced = false
        let misplaced = sequels.items.values.filter { $0.lines != nil && ($0.place == nil || $0.place != place(for: $0.slot)) }
        for item in misplaced.sorted(by: { ($0.since, $0.token) < ($1.since, $1.token) }) { leaveWithPrimary(item) }
    }
}

extension Outcome {
    /// Of a procedure of one command.
    fileprivate init(resp: [UInt8]) {
        var reply = ProcedureReply()
        resp.withUnsafeBytes { reply.append(reply: $0) }
        self = .answer(.reply(reply.bytes))
    }

    fileprivate var resp: ArraySlice<UInt8>? {
        var reply = procedureReply
        return reply?.next { _ in }
    }
}
