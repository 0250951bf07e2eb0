import TorcBase
import TorcModel

/// What follows a procedure whose reply is not the client's yet.
///
///     tried ── nothing is there ──▶ waits at the primary ── woken, or no primary in reach ──▶ due ──▶ tried
///       │                             └── its time is over, or its client gone ──▶ a null array
///       └── there is more ──▶ due ──▶ the next piece
extension Coordinator {
    private static let sendsPerTurnMax = 64
    /// Of a reply for who takes no pieces.
    private static let gatheredBytesMax = Limits.replyBytesMax

    /// Tells the client, or goes on.
    /// - Parameter positions: how far each slot of a cross-slot transaction was.
    func conclude(
        _ token: UInt64, _ operation: Operation, in slot: Slot, _ consistency: Consistency, with outcome: Outcome,
        servedBy node: NodeID, as name: ClientRequest? = nil, positions: [Slot: Version] = [:]
    ) {
        guard case .procedure(let procedure) = operation else { return replies.complete(token, with: outcome, servedBy: node) }
        if case .refused(.otherSlot) = outcome, escalate(procedure, in: slot, consistency, token: token, as: name) { return }
        let known = sequels.items.isEmpty ? nil : sequels.items[token]
        guard let sequel = outcome.procedureReply?.sequel else {
            guard let known else { return replies.complete(token, with: outcome, servedBy: node) }
            return end(
                known, with: known.pieces.isEmpty ? outcome : outcome.resp.map { Outcome(reply: known.pieces + $0) } ?? outcome,
                node)
        }
        let item = known ?? Sequels.Item(token, procedure, in: slot, consistency)
        if known == nil { begin(item, sequel, outcome, positions) }
        guard sequels.items.count <= Limits.requestsInFlightMax else {
            return end(item, with: .busy("too many commands wait at this node"), node)
        }
        switch sequel {
        case .wait(let wait):
            (item.procedure.commands, item.procedure.manner, item.lines) = ([wait.command], .woken, wait.lines)
            if item.isOver { endWaiting(token) } else { leaveWithPrimary(item, afterTry: true) }
        case .rest(let rest):
            let piece = outcome.resp ?? []
            switch replies.take(piece, ofReplyTo: token) {
            case .taken: break
            case .withTheLast: item.pieces += piece
            case .unwanted: return end(item, with: .unavailable("its client is gone"), node)
            }
            guard item.pieces.count <= Self.gatheredBytesMax else { return end(item, with: .refused(.procedureTooLarge), node) }
            item.procedure.manner = .piece(rest)
            sequels.unfinished.append(item)
        }
    }

    private func begin(_ item: Sequels.Item, _ sequel: ProcedureReply.Sequel, _ outcome: Outcome, _ positions: [Slot: Version]) {
        sequels.add(item)
        guard case .wait(let wait) = sequel else { return }
        if item.procedure.spansSlots {
            for slot in Set(wait.lines.map { Slot(key: $0.name) }).sorted() {
                sequels.addPost(to: item, in: slot, since: positions[slot] ?? .zero)
            }
        } else if case .written(let version, _, _) = outcome {
            sequels.addPost(to: item, in: item.slot, since: version)
        } else {
            sequels.addPost(to: item, in: item.slot, since: .zero)
        }
        if wait.milliseconds > 0 { sequels.end(item, after: wait.milliseconds, now: replicator.now) }
        item.isOver = sequels.abandoned[item.token] != nil
    }

    private func end(_ item: Sequels.Item, with outcome: Outcome, _ node: NodeID) {
        sequels.remove(item)
        item.posts.forEach(withdraw)
        replies.complete(item.token, with: outcome, servedBy: node)
    }

    /// Once in a turn, so that others are served between the pieces of a reply.
    func sendDueSequels() {
        for _ in 0..<min(sequels.woken.count, Self.sendsPerTurnMax) {
            guard let item = sequels.woken.popFirst() else { break }
            // A cross-slot try takes several steps, so the command stays in its wait queues until the try has ended.
            if item.procedure.spansSlots, !item.isOver {
                send(item)
                continue
            }
            // It leaves behind its try: else the next in line could be woken, and be quicker.
            let places: [Sequels.Place?] = item.posts.map { $0.place.take() }
            if item.isOver { endWithNothing(item) } else { send(item) }
            for case (let post, let place?) in zip(item.posts, places) where place.node != post.place?.node {
                replicator.send(.waiter(.leave(post.number)), to: place.node)
            }
        }
        if let item = sequels.unfinished.popFirst() { send(item) }
    }

    private func send(_ item: Sequels.Item) {
        submit(.procedure(item.procedure), key: [], slot: item.slot, consistency: item.consistency, token: item.token)
    }

    // MARK: Waiting

    /// The command is answered as if its time were over, unless a try that is under way brings something.
    package func endWaiting(_ token: UInt64) {
        guard let item = sequels.items[token] else { return sequels.abandoned[token] = replicator.now }
        item.isOver = true
        if item.lines != nil { endWithNothing(item) }
    }

    /// Pushes what was popped for a client that is gone.
    package func giveBack(_ procedure: Procedure, in slot: Slot) { giveBack(procedure, in: slot, triesLeft: 30) }

    private func giveBack(_ procedure: Procedure, in slot: Slot, triesLeft: Int) {
        var procedure = procedure
        procedure.need = .nothing
        ask(.procedure(procedure), of: [], in: slot) { [unowned self] outcome in
            switch outcome {
            case .written where outcome.resp?.first == UInt8(ascii: ":"): break
            // The script has a time limit, and the primary says this once a tick.
            case .busy(Outcome.busyScript): giveBack(procedure, in: slot, triesLeft: triesLeft)
            case .busy where triesLeft > 0, .unavailable where triesLeft > 0:
                giveBack(procedure, in: slot, triesLeft: triesLeft - 1)
            default:
                replicator.notice(
                    .warning("what was popped in slot \(slot) for a client that is gone may not have been put back"))
            }
        }
    }

    /// Whether the command has found nothing, and has no try under way.
    package func isWaiting(_ token: UInt64) -> Bool { sequels.items[token]?.lines != nil }

    /// Whether the command's first try has found nothing. Another try may be under way.
    package func hasBlocked(_ token: UInt64) -> Bool { sequels.items[token]?.procedure.manner == .woken }

    private func endWithNothing(_ item: Sequels.Item) {
        end(item, with: Outcome(reply: item.procedure.version.nullArray.withUTF8Buffer { Array($0) }), replicator.me.node)
    }

    package func onWake(_ number: UInt64) {
        guard let item = sequels.item(ofPost: number), item.lines != nil else { return }
        (item.lines, item.cutOffSince) = (nil, nil)
        sequels.woken.append(item)
    }

    private func place(for slot: Slot) -> Sequels.Place? {
        let replica = replicator.replica(slot)
        guard let primary = replica.primary, replicator.isReachable(primary) else { return nil }
        return Sequels.Place(node: primary.node, session: replicator.session(with: primary.node), epoch: replica.epoch)
    }

    private func reachesMajority(of slot: Slot) -> Bool {
        let members = replicator.configuration(of: slot)?.members ?? []
        return members.count(where: replicator.isReachable) > members.count / 2
    }

    /// - Parameter afterTry: if true, waiters that stayed queued during the try are sent again, so that they can be woken again.
    private func leaveWithPrimary(_ item: Sequels.Item, afterTry: Bool = false) {
        guard let lines = item.lines else { return }
        for post in item.posts {
            guard case let place = place(for: post.slot), place != post.place || afterTry else { continue }
            if place != post.place { withdraw(post) }
            post.place = place
            guard let place else { continue }
            let own: [Wait.Line] = item.posts.count == 1 ? lines : lines.filter { Slot(key: $0.name) == post.slot }
            replicator.send(
                .waiter(.wait(post.number, in: post.slot, since: post.since, own, toTry: item.procedure)), to: place.node)
        }
        guard item.posts.contains(where: { $0.place == nil || !reachesMajority(of: $0.slot) }) else {
            return item.cutOffSince = nil
        }
        sequels.mayBeMisplaced = true
        for post in item.posts where post.place == nil { replicator.failover.awaitLeader(of: post.slot.shard) }
        let since = item.cutOffSince ?? replicator.now
        item.cutOffSince = since
        // A try tells the client why nothing can come.
        if replicator.now.since(since) > replicator.settings.requestTimeout { onWake(item.token) }
    }

    private func withdraw(_ post: Sequels.Post) {
        if let place = post.place.take() { replicator.send(.waiter(.leave(post.number)), to: place.node) }
    }

    private func isMisplaced(_ post: Sequels.Post) -> Bool {
        post.place != place(for: post.slot) || !reachesMajority(of: post.slot)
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
        let misplaced = sequels.items.values.filter {
            $0.lines != nil && ($0.cutOffSince != nil || $0.posts.contains(where: isMisplaced))
        }
        func rank(_ item: Sequels.Item) -> (Version, UInt64) { (item.posts.first?.since ?? .zero, item.token) }
        for item in misplaced.sorted(by: { rank($0) < rank($1) }) { leaveWithPrimary(item) }
    }
}

extension Outcome {

    fileprivate var resp: ArraySlice<UInt8>? {
        var reply = procedureReply
        return reply?.next { _ in }
    }
}
