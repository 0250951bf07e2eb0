import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Keeps readers out of a standby's shard while that has only a part of a batch (docs/design/feed.md#readers).
///
/// Invariant: a shard has a record in `Space.hold` from its first write of a batch until all shards have all of that batch. The record
/// is in the log, so every copy and every later leader knows of it.
final class MirrorHold: ReplicatorAccess {
    static let reason: String =
        "this standby has only a part of a copy or of a change; if torc STANDBY has stopped, start it again, or run torc PROMOTE"
    /// Readers wait beyond their timeout only while the follower's writes keep coming.
    private static let patience: Duration = .seconds(3)

    var writtenAt: [ShardID: Instant] = [:]

    let replicator: Replicator
    private let config: ServingConfiguration

    init(_ replicator: Replicator, _ config: ServingConfiguration) { (self.replicator, self.config) = (replicator, config) }

    static func name(in slot: Slot) -> [UInt8] { Space.hold.name(of: [], in: slot) }

    /// Whether this copy's table has a part of a batch. A promotion voids the record.
    @inline(never)
    func isInTable(of replica: Replica) -> Bool {
        config.parameters.standby == .yes && !has(.showHeldCopies)
            && replicator.tableEntry(Self.name(in: replica.firstSlot), in: replica.firstSlot) != nil
    }

    /// The same after all writes in the log.
    @inline(never)
    func holds(_ replica: Replica) -> Bool {
        config.parameters.standby == .yes && !has(.readPastHolds) && hasRecord(in: replica.firstSlot, replica)
    }

    func hasRecord(in slot: Slot, _ replica: Replica) -> Bool {
        let name: [UInt8] = Self.name(in: slot)
        guard let pending = replica.lastPending(of: name, in: slot) else { return replicator.tableEntry(name, in: slot) != nil }
        return pending.entry(of: name, in: slot) != nil
    }

    /// Whether the request reads keys, or fixes the moment of a backup. Users, settings, scripts, reads of a backup's snapshot and the
    /// follower's own state pass a hold.
    func concerns(_ request: ForwardedRequest, marksCut: Bool) -> Bool {
        if marksCut || request.operation.fetch?.isBrief == true { return !has(.cutHeldShards) }
        func isKey(_ name: [UInt8]) -> Bool {
            !OwnEntry.isName(name) && ![.scripts, .cutMark].contains(Space(of: name, in: request.slot))
        }
        return switch request.operation {
        case .get: isKey(request.key)
        case .query(.entries(let keys)), .query(.entriesSince(let keys, _)): keys.contains(where: isKey)
        case .query(.names(let space, _, _)): space != .scripts
        case .procedure, .query(.keys), .query(.place), .query(.randomKey), .crossSlot(.bundle(.run)), .crossSlot(.bundle(.read)),
            .crossSlot(.fetch):
            true
        case .query, .write, .batch, .lock, .crossSlot, .mirror: false
        }
    }

    /// True if the shard is held, and the follower is getting on with its batch. Nobody waits for the end of a copy.
    func isAtWork(in replica: Replica) -> Bool {
        writtenAt[replica.shard].map { now.since($0) < Self.patience } == true && holds(replica)
    }

    /// True if a shard that this node leads refuses its readers.
    var refusesReads: Bool {
        config.parameters.standby == .yes
            && replicator.configuredReplicas.contains { $0.leadership?.phase == .open && holds($0) && !isAtWork(in: $0) }
    }
}
