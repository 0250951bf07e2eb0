import TorcBase
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcStore

/// Serves reads straight from their buffers. The GETs of one client or message form a `ReadGroup`, which waits for one confirmation.
///
/// Invariant: a group is confirmed only if each of its shards is still in the epoch in which it was read.
package final class InPlaceReads: ReplicatorAccess {
    /// A larger value goes through `ReadPath`, which shares it instead of copying it.
    private static let valueBytesMax: Int = 4_096
    /// After this long the members are asked again, and a group's reads no longer wait for each other.
    private static let patience: Duration = .milliseconds(100)

    private var groups: RoundQueue<ReadGroup> = RoundQueue()

    package let replicator: Replicator
    /// Stored, since reading it from the replicator costs each GET a retain and a release.
    private let store: any Store
    private let responder: Responder
    private let keyspace: Keyspace
    private let clearance: Clearance
    private let heldReads: HeldReads
    private let memory: MemoryLimits
    private let executor: Executor

    init(
        _ replicator: Replicator, _ responder: Responder, _ keyspace: Keyspace, _ clearance: Clearance, _ heldReads: HeldReads,
        _ memory: MemoryLimits, _ executor: Executor
    ) {
        (self.replicator, self.responder, self.keyspace, self.clearance) = (replicator, responder, keyspace, clearance)
        (self.heldReads, self.memory, self.executor, store) = (heldReads, memory, executor, replicator.store)
    }

    package func makeReadGroup(for origin: Origin) -> ReadGroup {
        ReadGroup(for: origin, round: confirmations.nextRound, since: now)
    }

    /// Adds a GET to the group, if it needs nothing but a confirmation.
    /// - Parameters:
    ///   - token: names the request for its client, as `number` does for its coordinator.
    ///   - hear: gets the unconfirmed result.
    /// - Returns: what `hear` returned; nil if nothing was done.
    package func read(
        _ request: RequestView, in group: ReadGroup, token: UInt64, number: UInt64, _ hear: (RequestView, Reception) -> Bool
    ) -> Bool? {
        guard groups.bytes < Limits.heldReadBytesMax, let replica = replicator.replicasBySlot[request.slot.index] else {
            return nil
        }
        var takesMore = false
        let isShown = show(request, of: replica) { view in
            group.append(request.key, in: request.slot, of: replica, token: token, number: number, bytes: view?.value.count ?? 0)
            takesMore = hear(request, .unconfirmed(.value(view)))
        }
        guard isShown else { return nil }
        replicator.check(replica.memberCount > 1, "a read waits for a confirmation only if another member can give one")
        confirmations.want(for: replica)
        return takesMore
    }

    /// Answers a read of this node's own client that needs no other member's confirmation. That is a GET at `one`, or any read in a group
    /// of one.
    /// - Returns: what `hear` returned; nil if it was not called.
    @inline(__always)
    package func readLocally(_ request: RequestView, of replica: Replica, _ hear: (RequestView, Reception) -> Bool) -> Bool? {
        guard replica.memberCount == 1 || request.consistency == .one, failure == nil else { return nil }
        var takesMore: Bool?
        if case .get = request.kind {
            guard clearance.mayReadLocally(replica, in: request.slot, at: request.consistency) else { return nil }
            _ = showCommitted(request, bytesMax: .max) { takesMore = hear(request, .answered(.value($0))) }
        } else if case .command(let command) = request.kind, replica.memberCount == 1 {
            _ = executor.show(command, in: request.slot, of: replica) { takesMore = hear(request, .answered(.reply($0))) }
        }
        return takesMore
    }

    /// Shows what a GET finds if it needs nothing but a confirmation.
    /// - Returns: whether it was shown.
    @inline(__always)
    func show(_ request: RequestView, of replica: Replica, _ see: (EntryView?) -> Void) -> Bool {
        guard request.consistency != .one, failure == nil, !has(.readWhenConfirmed),
            clearance.mayReadInPlace(replica, in: request.slot)
        else {
            return false
        }
        return showCommitted(request, see)
    }

    /// Shows what the table has for a GET, unless that is large, paged or on disk only.
    @inline(__always)
    func showCommitted(_ request: RequestView, bytesMax: Int = valueBytesMax, _ see: (EntryView?) -> Void) -> Bool {
        if keyspace.mayBeFlushing(request.slot), keyspace.isFlushed(request.key, in: request.slot) {
            memory.noteRead(request.key, in: request.slot, found: nil)
            see(nil)
            return true
        }
        var isShown = false
        _ = store.look(in: request.slot, at: request.key) { view in
            let view = view.flatMap { $0.expiry.map { $0 <= wallTime } == true ? nil : $0 }
            guard view?.value.count ?? 0 <= bytesMax else { return }
            if let view, view.isCollection, CollectionHead.isString(view.value) { return }
            memory.noteRead(request.key, in: request.slot, found: view)
            see(view)
            isShown = true
        }
        return isShown
    }

    /// The group is complete, and waits for its round of confirmations.
    @inline(__always)
    package func awaitConfirmation(of group: ReadGroup) { groups.append(group) }

    /// Ends the confirmed groups.
    /// - Returns: whether a group is left whose round has passed.
    func settle() -> Bool {
        guard !groups.isEmpty else { return false }
        groups.take(through: has(.readWithoutConfirmation) ? confirmations.askedRound : confirmations.heardRound) { group in
            guard group.round <= confirmations.askedRound else { return false }
            let unheard = replicator.peers.all.count { $0.confirmedRound < group.round && !$0.isReader }
            guard group.items.allSatisfy({ holds($0, group.round, unheard) }) else { return false }
            responder.endSoon(group, .confirmed)
            return true
        }
        return groups.hasOthers
    }

    /// - Parameter unheard: how many nodes have not confirmed that round.
    private func holds(_ item: ReadGroup.Item, _ round: UInt64, _ unheard: Int) -> Bool {
        if unheard <= item.spare, census.steady.contains(replicator.shard(of: item.slot)) { return true }
        guard item.replica.epoch == item.epoch, let leadership = item.replica.leadership else {
            return false
        }
        return clearance.isClear(item.replica, .forAnswer) && confirmations.isConfirmed(round, item.replica, leadership)
    }

    /// Voids all reads of the shard. Other reads in a peer's group stay.
    /// - Returns: the groups that are void as a whole.
    func takeReadGroups(of replica: Replica) -> [ReadGroup] {
        takeReadGroups { group in
            group.items.contains { $0.replica === replica } && !reduce(group) { $0.replica !== replica }
        }
    }

    func onTick() {
        guard !groups.isEmpty else { return }
        for group in takeReadGroups(where: { replicator.timeoutClock.since($0.since) >= settings.requestTimeout }) {
            responder.endSoon(group, .expired)
        }
        let heldUp = takeReadGroups { group in
            now.since(group.since) > Self.patience && isHeldUp(group) && !reduce(group, to: confirmed(group))
        }
        for group in heldUp { responder.endSoon(group, .void) }
        for group in groups.filter({ now.since($0.since) > Self.patience }) {
            for item in group.items { confirmations.want(for: item.replica) }
        }
        heldReads.hurry()
    }

    /// True if only some of its shards are unconfirmed, or if it has waited so long that there may be no majority.
    private func isHeldUp(_ group: ReadGroup) -> Bool {
        group.items.contains(where: confirmed(group)) || now.since(group.since) >= settings.requestTimeout / 4
    }

    private func confirmed(_ group: ReadGroup) -> (ReadGroup.Item) -> Bool {
        let unheard = replicator.peers.all.count { $0.confirmedRound < group.round && !$0.isReader }
        return { [self] in holds($0, group.round, unheard) }
    }

    /// Hands back the reads that do not stay. A group of this node's own client cannot be divided.
    /// - Returns: whether any read is left.
    private func reduce(_ group: ReadGroup, to stays: (ReadGroup.Item) -> Bool) -> Bool {
        guard group.origin != .coordinator else { return false }
        for item in group.removeAll(but: stays) { responder.respond(.again, to: item.number, at: group.origin) }
        return group.count > 0
    }

    private func takeReadGroups(where matches: (ReadGroup) -> Bool) -> [ReadGroup] {
        var found: [ReadGroup] = []
        groups.removeAll { group in
            guard matches(group) else { return false }
            found.append(group)
            return true
        }
        return found
    }
}
