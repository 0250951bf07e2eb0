import TorcBase
import TorcEngine
import TorcKeyspace
import TorcModel
import TorcReplication

/// The keys that a long part holds. One that its commands have not declared is locked when they first use it.
final class PartKeys {
    /// True once the part has needed a key that it cannot have. That reads as missing, and the result is void.
    private(set) var areInsufficient: Bool = false
    private var hashes: Set<UInt64>
    private let held: Reservation
    private let lockTable: LockTable
    private let keyLocks: KeyLocks

    /// - Parameter hashes: of the keys that `held` has locked.
    init(_ hashes: [UInt64], under held: Reservation, _ lockTable: LockTable, _ keyLocks: KeyLocks) {
        (self.hashes, self.held, self.lockTable, self.keyLocks) = (Set(hashes), held, lockTable, keyLocks)
    }

    /// - Returns: false if the key is in none of the part's slots, or other work has the key or its slot.
    @discardableResult
    func hold(_ key: DraftEntry, of draft: Draft) -> Bool {
        guard case let hash = XXH3.hash(key.name), !hashes.contains(hash) else { return true }
        let claim: Claim = Claim(scope: .keys([RecordKey(slot: key.slot, name: Array(key.name))]), isWrite: !held.isShared)
        let replica: Replica = keyLocks.replica(held.slot)
        guard key.slot == held.slot || held.otherSlots?.contains(key.slot) == true, !lockTable.isLocked(at: key.slot, replica),
            keyLocks.conflict(of: claim, replica) == nil
        else {
            (areInsufficient, draft.isVoid) = (true, true)
            return false
        }
        hashes.insert(hash)
        held.lock(hash: hash)
        // Until now, other requests could add pages to that key.
        draft.newNames = nil
        return true
    }
}
