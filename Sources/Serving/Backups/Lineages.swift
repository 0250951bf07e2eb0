import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication
import TorcRequests

/// Keeps the `Lineage` in the cut marks of the shards that this node leads.
///
/// Invariants:
/// - While the ring has a follower, an epoch begins with a mark. So a follower knows the branch of every entry that it has read.
/// - Once an operator has chosen a copy, the next mark includes no earlier branch.
final class Lineages: ReplicatorAccess {
    let replicator: Replicator
    private let keyspace: Keyspace
    private let clearance: Clearance
    private let writeSets: WriteSets

    init(_ replicator: Replicator, _ keyspace: Keyspace, _ clearance: Clearance, _ writeSets: WriteSets) {
        (self.replicator, self.keyspace, self.clearance, self.writeSets) = (replicator, keyspace, clearance, writeSets)
    }

    /// Stores the mark in the shard's first slot, as the successor of the one there.
    func put(_ mark: CutMark, in draft: Draft, _ replica: Replica) {
        var (mark, slot): (CutMark, Slot) = (mark, replica.firstSlot)
        mark.lineage = CutMark(draft.entry(CutMark.name(in: slot), in: slot).bytes)?.lineage ?? Lineage()
        advance(&mark, to: draft.version, in: replica)
        draft.put(CutMark.name(in: slot), in: slot, mark.write)
    }

    /// Adds the mark's own number to its lineage.
    func advance(_ mark: inout CutMark, to version: Version, in replica: Replica) {
        if mustRestart(mark.lineage, of: replica) { mark.lineage = Lineage(startingAt: version) }
        mark.lineage.add(mark: mark.number, in: has(.continueBranches) ? 1 : version.epoch, id: newID(for: replica))
    }

    /// Writes the shard's mark again if its lineage is out of date. That passes no cut, so it waits for no transaction.
    func renew(in replica: Replica, isFollowed: Bool) {
        guard isFollowed || replica.chosenAt != nil, failure == nil, clearance.isClear(replica, .forUnlocking),
            let mark = self.mark(of: replica), let version = replica.nextVersion,
            isFollowed && mark.lineage.epoch != version.epoch && !has(.continueBranches)
                || mustRestart(mark.lineage, of: replica),
            replicator.hasRoom(replica)
        else { return }
        let draft: Draft = writeSets.begin(version, in: replica.firstSlot, of: replica).draft
        put(CutMark(number: mark.number, forbidsSnapshot: true), in: draft, replica)
        writeSets.propose(draft, in: replica)
    }

    private func mustRestart(_ lineage: Lineage, of replica: Replica) -> Bool {
        replica.chosenAt.map { $0 >= lineage.origin } == true && !has(.overlookChosenCopies)
    }

    /// Two histories of a ring do not begin a branch in the same microsecond of both clocks.
    private func newID(for replica: Replica) -> UInt64 {
        var writer: ByteWriter = ByteWriter()
        for number in [now.microseconds, wallTime.milliseconds, UInt64(replica.shard.index)] { writer.write(number) }
        return XXH3.hash(writer.bytes)
    }

    /// The shard's mark after all writes in the log.
    func mark(of replica: Replica) -> CutMark? {
        keyspace.verifiedEntry(CutMark.name(in: replica.firstSlot), in: replica.firstSlot).flatMap { CutMark($0.value) }
    }
}
