import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// What the leaders of a standby do differently: they apply the writes of its follower, and refuse all others
/// (docs/design/feed.md#the-standby).
///
/// Invariant: a write of the follower never takes effect after one with a higher serial. It is valid only in the epoch that it names, so
/// the leader's memory is enough for that.
final class Mirror: ReplicatorAccess {
    private static let reason: String = "this ring has just become a standby, and takes no writes"
    /// The value of the source's garbage markers: a reservation that ran out at time 0. The `GarbageCollector` ends none in a standby.
    private static let dormantMarker: [UInt8] = [UInt8](repeating: 0, count: 8)

    private var serials: [ShardID: UInt64] = [:]

    let replicator: Replicator
    private let config: ServingConfiguration
    private let cold: ColdReads
    private let keyspace: Keyspace
    private let mirrorHold: MirrorHold
    private let waitingRequests: WaitingRequests
    private let slotLocks: SlotLocks
    private let reservations: Reservations
    private let writeSets: WriteSets

    init(
        _ replicator: Replicator, _ config: ServingConfiguration, _ cold: ColdReads, _ keyspace: Keyspace,
        _ mirrorHold: MirrorHold, _ waitingRequests: WaitingRequests, _ slotLocks: SlotLocks, _ reservations: Reservations,
        _ writeSets: WriteSets
    ) {
        (self.replicator, self.config, self.cold, self.keyspace) = (replicator, config, cold, keyspace)
        (self.mirrorHold, self.waitingRequests, self.slotLocks) = (mirrorHold, waitingRequests, slotLocks)
        (self.reservations, self.writeSets) = (reservations, writeSets)
    }

    /// Why a write cannot be appended. Clients seldom get this far, since their own node refuses them.
    func refusal(of request: ForwardedRequest, _ replica: Replica) -> Outcome? {
        if case .mirror(let write) = request.operation { return accepts(write, replica) ? nil : .refused(.interrupted) }
        guard config.parameters.isStandby else { return nil }
        func mayChange(_ name: [UInt8]) -> Bool {
            OwnEntry.isName(name) || Space(of: name, in: request.slot) == .scripts && Space.isScript(name)
        }
        return switch request.operation {
        case .write: mayChange(request.key) ? nil : .busy(Self.reason)
        case .batch(let items): items.allSatisfy { mayChange($0.key) } ? nil : .busy(Self.reason)
        case .procedure(let procedure): procedure.isOfReadOnlyClient ? nil : .busy(Self.reason)
        // A transaction aborts on this outcome. The steps that end one go ahead.
        case .crossSlot(.stage), .crossSlot(.bundle(.prepare)): .full(Self.reason)
        case .get, .query, .lock, .crossSlot, .mirror: nil
        }
    }

    private func accepts(_ write: MirrorWrite, _ replica: Replica) -> Bool {
        config.parameters.standby == .yes && (write.epoch == replica.epoch || has(.mirrorInAnyEpoch))
            && (write.serial >= serials[replica.shard] ?? 0 || has(.mirrorOldSerials))
            && write.changes.allSatisfy { replica.holds($0.slot) }
            && write.flushed.allSatisfy { $0.slot.map(replica.holds) != false }
    }

    /// Changes nothing if a patch does not fit.
    func compute(_ write: MirrorWrite, in slot: Slot, _ version: Version, _ replica: Replica) -> Computation {
        serials[replica.shard] = write.serial
        let view: ProcedureView = writeSets.begin(version, in: slot, of: replica)
        let draft: Draft = view.draft
        defer { draft.end() }
        write.flushed.forEach(draft.flush)
        for change in write.changes {
            let name: [UInt8] = write.mask.translate(name: change.name, in: change.slot)
            guard let effect = effect(of: change, named: name, in: write) else {
                // A cold base makes the write run again, so its other bases are fetched too.
                if cold.hasMissed { continue }
                return Computation(change: .nothing, answer: .refused(.damaged))
            }
            draft.make(LogEntry.KeyedChange(key: name, change: effect, slot: change.slot))
        }
        updateHold(for: write, in: draft, replica)
        // The source deletes its own garbage, and the feed brings those deletions.
        if write.kind != .copy, draft.makesPages || writeSets.mustSeeHeads(replica) { _ = draft.updateTimers() }
        writeSets.finish(of: replica, findsGarbage: write.kind == .copy)
        // Readers that have fetched a part of their keys start again, and so does a backup that has not marked this shard yet.
        if !write.changes.isEmpty || !write.flushed.isEmpty {
            for held in reservations.all(in: replica) where !held.isPrepared && !(held.isBrief && has(.cutPastBatches)) {
                reservations.end(held, replica)
            }
        }
        return Computation(change: draft.change, answer: .written())
    }

    private func effect(of change: MirrorChange, named name: [UInt8], in write: MirrorWrite) -> LogEntry.Change? {
        if change.action != .delete, Space(of: name, in: change.slot) == .garbage {
            return .set(value: Self.dormantMarker, expiry: nil)
        }
        switch change.action {
        case .delete: return .delete
        case .set(let content): return .set(write.mask.translate(content), expiry: change.expiry)
        case .patch(let patches, let isCollection):
            guard let stored = keyspace.verifiedEntryOrExpired(name, in: change.slot) else { return nil }
            var value: [UInt8]? = write.mask.translate(stored.content).bytes
            let isApplied: Bool =
                write.kind == .repeatedChanges && patches.last.map { Patch.isResult(value ?? [], of: $0) } == true
            for patch in patches where !isApplied { value = value.flatMap { Patch.result(of: patch, over: $0) } }
            guard let content = value.map({ Content($0, isCollection: isCollection) }),
                !isCollection || name.withUnsafeBytes({ SlotPiece.head(content, under: $0, in: change.slot) }) != nil
            else { return nil }
            return .set(write.mask.translate(content), expiry: change.expiry)
        }
    }

    /// Adds the beginning or the end of the hold to the draft of that write.
    private func updateHold(for write: MirrorWrite, in draft: Draft, _ replica: Replica) {
        let isLeading: Bool = write.part == .leading
        mirrorHold.writtenAt[replica.shard] = isLeading && write.kind != .copy ? now : nil
        guard mirrorHold.hasRecord(in: replica.firstSlot, replica) != isLeading else { return }
        draft.make(Self.change(holding: isLeading, in: replica.firstSlot))
        if !isLeading, let first = waitingRequests.waiting(in: replica).first {
            slotLocks.noteUnlocked(first.request.slot, replica)
        }
    }

    /// Each part of a split gets the record if the shard has it. Held shards do not merge.
    func passHold(from replica: Replica, to firstSlots: [Slot]) {
        let isHeld: Bool = mirrorHold.hasRecord(in: replica.firstSlot, replica)
        let differing: [Slot] = firstSlots.filter { mirrorHold.hasRecord(in: $0, replica) != isHeld }
        guard !differing.isEmpty, let version = replica.nextVersion else { return }
        let draft: Draft = writeSets.begin(version, in: replica.firstSlot, of: replica).draft
        for slot in differing { draft.make(Self.change(holding: isHeld, in: slot)) }
        writeSets.propose(draft, in: replica)
    }

    private static func change(holding isHeld: Bool, in slot: Slot) -> LogEntry.KeyedChange {
        LogEntry.KeyedChange(key: MirrorHold.name(in: slot), change: isHeld ? .set(value: [], expiry: nil) : .delete, slot: slot)
    }
}
