import TorcBase
import TorcEngine
import TorcModel
import TorcReplication

/// The leader removes expired hash fields by an ordinary write, computed on top of the pending writes. Members only apply it.
extension Expirer {
    /// The cost of a hash, in fields.
    private static let costOfHash: Int = 2
    /// If the data exceeds memory, each page may need a disk read on the loop.
    private static let coldCostFactor: Int = 16
    /// A damaged hash is tried again after this time, so that it does not hold up the expiries behind it.
    private static let retryMilliseconds: UInt64 = 10_000

    func expireFields(timer: [UInt8], in slot: Slot, budget: Int) -> Int {
        let (replica, owner): (Replica, [UInt8]) = (replica(slot), FieldTimer.owner(of: timer, in: slot))
        guard clearance.admitsUpkeep(of: Database(of: owner, in: slot) ?? .zero, in: slot), replicator.hasRoom(replica),
            let version = replica.nextVersion
        else { return 0 }
        let factor: Int = replicator.isBeyondMemory ? Self.coldCostFactor : 1
        let draft: Draft = writeSets.begin(version, in: slot, of: replica).draft
        let hash: DraftEntry = draft.entry(owner, in: slot)
        let removed: Int? =
            hash.fieldExpiry == nil
            ? 0 : runState.runner?.removeExpiredFields(of: hash, in: draft, countMax: max(budget / factor, 1))
        let retry: Timestamp = Timestamp(milliseconds: wallTime.milliseconds &+ Self.retryMilliseconds)
        draft.setTimer(of: hash, to: removed == nil ? retry : hash.fieldExpiry)
        writeSets.propose(draft, in: replica)
        return (Self.costOfHash + (removed ?? 0)) * factor
    }
}
