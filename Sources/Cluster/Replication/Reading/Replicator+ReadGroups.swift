import TorcBase
import TorcModel

/// GETs that are read together (`ReadGroup`).
extension Replicator {
    /// What takes longer to copy than to name goes the other way, where it is bounded.
    private static let valueBytesMax = 4_096
    /// Of one that waits for longer the members are asked again, and none of its reads waits for the others any more.
    private static let patience = Duration.milliseconds(100)

    /// A group that is empty.
    func makeReadGroup(for origin: Origin) -> ReadGroup { ReadGroup(for: origin, round: readRounds.next, since: now) }

    /// Reads for a GET as one of a group, where nothing has to be awaited but that a majority confirms.
    /// - Parameters:
    ///   - token: by which its client knows it; `number`: by which its coordinator does.
    ///   - hear: is told what it found.
    /// - Returns: what `hear` returned; nil: it was not called, and nothing has been done.
    func read(
        _ request: RequestView, in group: ReadGroup, token: UInt64, number: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Bool? {
        guard reads.bytes < Limits.heldReadBytesMax, let replica = replicasBySlot[request.slot.index] else { return nil }
        var takesMore = false
        let isShown = show(request, of: replica) { view in
            group.append(request.key, of: replica, token: token, number: number, bytes: view?.value.count ?? 0)
            takesMore = hear(request, .unconfirmed(.value(view)))
        }
        guard isShown else { return nil }
        wantConfirmations(of: replica)
        return takesMore
    }

    /// Shows what a GET finds where nothing has to be awaited but that a majority confirms that this node still leads.
    /// - Returns: whether it was shown.
    @inline(__always)
    func show(_ request: RequestView, of replica: Replica, _ see: (EntryView?) -> Void) -> Bool {
        guard request.consistency != .one, failure == nil, !has(.readWhenConfirmed), mayReadTogether(replica) else {
            return false
        }
        return showCommitted(request, see)
    }

    /// Shows what the table has for a GET, unless that is large or on disk only.
    @inline(__always)
    func showCommitted(_ request: RequestView, _ see: (EntryView?) -> Void) -> Bool {
        if mayBeFlushing(request.slot), isFlushed(request.key, in: request.slot) {
            noteRead(request.key, in: request.slot, found: nil)
            see(nil)
            return true
        }
        var isShown = false
        _ = store.look(in: request.slot, at: request.key) { view in
            let view = view.flatMap { $0.expiry.map { $0 <= wallTime } == true ? nil : $0 }
            guard view?.value.count ?? 0 <= Self.valueBytesMax else { return }
            noteRead(request.key, in: request.slot, found: view)
            see(view)
            isShown = true
        }
        return isShown
    }

    private func wantConfirmations(of replica: Replica) {
        guard readRounds.begin(of: peers.confirmingCount) else { return }
        replica.leadership.map(wantConfirmations)
    }

    /// What `take` looks at, and that no write is pending.
    func mayReadTogether(_ replica: Replica) -> Bool {
        guard replica.log.commit == replica.log.position else { return false }
        if census.steady.contains(replica.slot) { return true }
        guard replica.memberCount > 1, let leadership = replica.leadership, !leadership.isOpening,
            leadership.held.isEmpty, isShown(replica), !isLocked(replica), mayBeConfirmed(replica, leadership)
        else { return false }
        if isSteady(replica) { census.steady.insert(replica.slot) }
        return true
    }

    /// Whether this node leads the slot with all its members, so that what is read in it needs to be confirmed and
    /// nothing else. Mostly the census knows it, without a look at parts that are seldom in the processor's cache.
    func isSteady(_ replica: Replica) -> Bool {
        guard replica.memberCount > 1, let leadership = replica.leadership else { return false }
        return !leadership.isOpening && leadership.held.isEmpty && isShown(replica) && !isLocked(replica)
            && leadership.flows.allSatisfy { $0.isDeclared || !$0.isMember }
    }

    /// Else it would keep those waiting that are read with it.
    private func mayBeConfirmed(_ replica: Replica, _ leadership: Leadership) -> Bool {
        leadership.flows.count { $0.isDeclared && $0.isMember } >= replica.memberCount / 2
    }

    func isShown(_ replica: Replica) -> Bool {
        replica.isComplete && !replica.isSealed && !replica.isUnsound && !replica.isDisputed
    }

    /// Ends those that hold by now.
    func settleReadGroups() {
        guard !reads.groups.isEmpty else { return }
        reads.groups.take(through: has(.readWithoutConfirmation) ? readRounds.asked : readRounds.heard) { group in
            guard group.round <= readRounds.asked else { return false }
            let unheard = peers.all.count { $0.confirmedRound < group.round && !$0.isReader }
            guard group.items.allSatisfy({ holds($0, group.round, unheard) }) else { return false }
            loopback.append(group, .confirmed)
            return true
        }
    }

    /// A group with a slot that has changed hands since does not wait any more (`handBack`).
    /// - Parameter unheard: how many nodes have not confirmed that round.
    private func holds(_ item: ReadGroup.Item, _ round: UInt64, _ unheard: Int) -> Bool {
        if unheard <= item.spare, census.steady.contains(item.slot) { return true }
        guard item.replica.epoch == item.epoch, let leadership = item.replica.leadership, !leadership.isOpening else {
            return false
        }
        return isShown(item.replica) && isConfirmed(round, item.replica, leadership)
    }

    /// Nothing that was read of this slot holds; what another node had read with it does.
    /// - Returns: the groups of which nothing holds.
    func takeReadGroups(of replica: Replica) -> [ReadGroup] {
        takeReadGroups { group in
            group.items.contains { $0.replica === replica } && !reduce(group) { $0.replica !== replica }
        }
    }

    /// As `expireReads`.
    func expireReadGroups() {
        guard !reads.groups.isEmpty else { return }
        for group in takeReadGroups(where: { timeoutClock.since($0.since) >= settings.requestTimeout }) {
            loopback.append(group, .expired)
        }
        let heldUp = takeReadGroups { group in
            now.since(group.since) > Self.patience && isHeldUp(group) && !reduce(group, to: confirmed(group))
        }
        for group in heldUp { loopback.append(group, .void) }
        for group in reads.groups.filter({ now.since($0.since) > Self.patience }) {
            for item in group.items { wantConfirmations(of: item.replica) }
        }
        reads.hurry()
    }

    /// Whether it waits for some of its slots only, or for so long that there may be no majority: then each read goes on by
    /// itself.
    private func isHeldUp(_ group: ReadGroup) -> Bool {
        group.items.contains(where: confirmed(group)) || now.since(group.since) >= settings.requestTimeout / 4
    }

    private func confirmed(_ group: ReadGroup) -> (ReadGroup.Item) -> Bool {
        let unheard = peers.all.count { $0.confirmedRound < group.round && !$0.isReader }
        return { [self] in holds($0, group.round, unheard) }
    }

    /// Hands the other reads of a group back.
    /// - Returns: whether any is left. None can stay without the others in a group of this node's coordinator: a client's
    ///   connection shows all of it or nothing.
    private func reduce(_ group: ReadGroup, to stays: (ReadGroup.Item) -> Bool) -> Bool {
        guard group.origin != .coordinator else { return false }
        for item in group.removeAll(but: stays) { respond(.again, to: item.number, at: group.origin) }
        return group.count > 0
    }

    private func takeReadGroups(where matches: (ReadGroup) -> Bool) -> [ReadGroup] {
        var found: [ReadGroup] = []
        reads.groups.removeAll { group in
            guard matches(group) else { return false }
            found.append(group)
            return true
        }
        return found
    }
}
