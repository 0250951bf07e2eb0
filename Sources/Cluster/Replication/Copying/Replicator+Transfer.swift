import TorcProtocol

/// Supplying others at a rate, behind the requests of clients: pieces of tables wait here, the slots with the fewest copies
/// first, and so much of them leaves in a turn as the bucket lets through, but never more than `supplyBytesPerTurnMax` and a
/// piece, and nothing to a peer that does not take what it was sent. Logs do not wait: they are short, and who asks for one lacks
/// only that.
extension Replicator {
    /// How often a member hears that it is still to be served; well within its `pullTimeout`.
    private static let tellInterval = Duration.milliseconds(300)

    /// What a piece costs of a turn, however small: an empty slot takes its time as well.
    private static let supplyBytesMin = 32 * 1024

    func enqueue(_ fetch: Fetch, from member: Member) {
        guard !supplies.append(fetch, from: member, now: now) else { return }
        supply(.refused, of: replica(fetch.slot), epoch: fetch.epoch, number: fetch.number, to: member)
    }

    /// Once a turn.
    func supplyWaiting() {
        var sent = 0
        while !supplies.isEmpty, sent < settings.supplyBytesPerTurnMax, let next = supplies.next(now: now, copiesThatTake) {
            let before = sync.counters.bytesSent
            serve(next.fetch, from: next.member)
            let bytes = Int(clamping: sync.counters.bytesSent &- before)
            supplies.noteSent(bytes)
            sent += max(bytes, Self.supplyBytesMin)
        }
    }

    /// How many complete copies there are of what is asked for; nil: who asks does not take what it was sent, or the piece
    /// is still on its way from the disk.
    private func copiesThatTake(_ waiting: WaitingFetch) -> Int? {
        guard outbox.unsentBytes(to: waiting.member.node) < settings.supplyUnsentBytesMax else { return nil }
        if let key = waiting.fetch.want.cursor, !store.prepareChunk(of: waiting.fetch.slot, after: key) { return nil }
        // What a reader lacks endangers nothing.
        let isForReader = targets.readers.contains(waiting.member)
        return completeCopies(of: replica(waiting.fetch.slot)) + (isForReader ? Configuration.membersMax : 0)
    }

    /// Who waits for long is not to think that nobody answers, and must find the log that it will need.
    func tellWaiting() {
        for waiting in supplies.takeUntold(now: now, for: Self.tellInterval) {
            let replica = replica(waiting.fetch.slot)
            pinLog(of: replica, for: waiting.member)
            supply(.later, of: replica, epoch: waiting.fetch.epoch, number: waiting.fetch.number, to: waiting.member)
        }
    }

    /// As far as this node knows: of its own slots it knows who is complete.
    private func completeCopies(of replica: Replica) -> Int {
        guard let leadership = replica.leadership else { return livingCopies(of: replica) }
        return 1 + leadership.flows.count { $0.isDeclared && replica.isMember($0.member) && isAlive($0.member) }
    }

    /// Members but for this node that are there.
    func livingCopies(of replica: Replica) -> Int {
        replica.configuration?.members.count { $0 != me && isAlive($0) } ?? 0
    }
}

extension Fetch.Want {
    /// Behind which key the table is to be read; nil: from its start, or not at all.
    fileprivate var cursor: [UInt8]? {
        switch self {
        case .log: nil
        case .copy(let after): after
        case .compare(let range, _), .difference(let range, _): range.after
        }
    }
}
