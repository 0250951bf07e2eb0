import TorcModel
import TorcReplication

/// Says what holds each slot in the shards that this node leads: a long command, a stored `SlotLock`, or reservations.
///
/// A long command and a stored lock hold their slot. In a ring of one shard they are at a database's home slot (`Database.home`)
/// instead, and hold that database, or some keys in it (`HeldKeys`). A reservation holds keys (`KeyLocks`).
///
/// Invariant: a row ends with its leadership. The next leader finds the stored locks in the shard itself.
package final class LockTable {
    private struct Row {
        var longCommand: LongCommand?
        var reservations: [Reservation] = []
        /// The latest write of a `SlotLock`, or of effects that are staged under it. No tally counts that while it is pending.
        var lockedAt: Version = .zero
    }

    private static let databaseSlots: [Slot] = Database.allInOneSlot.compactMap(\.slot)

    /// By slot; empty until the first lock.
    private var rows: [Row] = []
    /// In a ring of one shard, the home slots that may have a lock.
    private var homes: [Slot] = []
    /// The other slots that may have a lock of any kind.
    private var held: SlotSet = SlotSet()

    /// Where the database's lock is, for work in `slot`.
    func home(of database: Database, for slot: Slot, _ replica: Replica) -> Slot {
        replica.spansRing ? database.home(in: replica.shard) : slot
    }

    /// In the order of their next steps.
    var longCommands: [LongCommand] = []

    func longCommands(in replica: Replica) -> [LongCommand] { longCommands.filter { replica.holds($0.request.slot) } }
    func longCommand(at slot: Slot) -> LongCommand? { rows.isEmpty ? nil : rows[slot.index].longCommand }
    func reservations(in slot: Slot) -> [Reservation] { rows.isEmpty ? [] : rows[slot.index].reservations }
    func lastLock(at slot: Slot) -> Version { rows.isEmpty ? .zero : rows[slot.index].lockedAt }

    func isLocked(at slot: Slot, _ replica: Replica) -> Bool { !obstacles(at: slot, replica).isEmpty }

    /// False if a request for that slot certainly meets no lock but those that `obstacles(in:)` reports.
    @inline(__always)
    func mayBlock(_ slot: Slot, _ replica: Replica) -> Bool { !held.isEmpty && (held.contains(slot) || replica.spansRing) }

    /// False if no database of a ring of one shard is locked.
    @inline(__always)
    var mayHoldDatabases: Bool { !homes.isEmpty }

    /// The shard's slots for which `mayBlock`.
    func heldSlots(of replica: Replica) -> SlotSet { held.isEmpty ? held : held.intersection(replica.slots) }

    /// The locks that concern the shard as a whole.
    func obstacles(in replica: Replica) -> Obstacles {
        guard replica.spansRing, !homes.isEmpty || replica.tally.spaces.locks > 0 else { return Obstacles() }
        return lockedSlots(of: replica).reduce(Obstacles()) { $0 + obstacles(at: $1, replica) }
    }

    /// Key locks are not among them.
    func obstacles(at slot: Slot, _ replica: Replica) -> Obstacles {
        var found: Obstacles = hasStoredLock(at: slot, replica) ? .storedLock : Obstacles()
        if let command = longCommand(at: slot) { found.formUnion(command.obstacle) }
        return found
    }

    /// The shard's slots for which `isLocked`.
    func lockedSlots(of replica: Replica) -> [Slot] {
        guard replica.spansRing else { return heldSlots(of: replica).filter { isLocked(at: $0, replica) } }
        homes.removeAll { !isLocked(at: $0, replica) }
        guard replica.tally.spaces.locks > homes.reduce(0, { $0 &+ replica.tally(of: $1).spaces.locks }) else { return homes }
        let all: [Slot] = [replica.firstSlot] + Self.databaseSlots.filter { $0 != replica.firstSlot && replica.holds($0) }
        homes += all.filter { !homes.contains($0) && replica.tally(of: $0).spaces.locks > 0 }
        return homes
    }

    func hasStoredLock(at slot: Slot, _ replica: Replica) -> Bool {
        replica.tally(of: slot).spaces.locks > 0 || lastLock(at: slot) > replica.log.commit
    }

    // MARK: Changing

    func set(longCommand: LongCommand?, at slot: Slot, _ replica: Replica) {
        update(slot, replica) { $0.longCommand = longCommand }
        noteLocked(slot, replica)
    }

    func add(_ reservation: Reservation, _ replica: Replica) {
        reservation.forEachSlot { slot in
            update(slot, replica) { if $0.reservations.last !== reservation { $0.reservations.append(reservation) } }
            held.insert(slot)
        }
    }

    func remove(_ reservation: Reservation, _ replica: Replica) {
        reservation.forEachSlot { slot in
            update(slot, replica) { $0.reservations.removeAll { $0 === reservation } }
            releaseIfFree(slot, replica)
        }
    }

    func noteLock(_ version: Version, at slot: Slot, _ replica: Replica) {
        update(slot, replica) { $0.lockedAt = version }
        noteLocked(slot, replica)
    }

    /// Turns off the paths that check for no lock.
    func noteLocked(_ slot: Slot, _ replica: Replica) {
        guard replica.leadership != nil else { return }
        if replica.isPartial { return held.insert(slot) }
        if !homes.contains(slot) { homes.append(slot) }
        replica.unsettle()
    }

    private func releaseIfFree(_ slot: Slot, _ replica: Replica) {
        if reservations(in: slot).isEmpty, replica.spansRing || !isLocked(at: slot, replica) { held.remove(slot) }
    }

    /// Turns the fast paths on again for the slots whose stored locks and long commands have ended.
    func onTick(replica: (Slot) -> Replica) { for slot in held { releaseIfFree(slot, replica(slot)) } }

    /// The entry after the log's last was computed, but not appended. A lock that it took would wait for its commit forever.
    func onEntryDiscarded(in replica: Replica) {
        for slot in lockedSlots(of: replica) { update(slot, replica) { $0.lockedAt = min($0.lockedAt, replica.log.position) } }
    }

    func clear(_ replica: Replica) {
        if replica.spansRing { homes = [] }
        replica.forEachSlot { slot in
            held.remove(slot)
            if !rows.isEmpty { rows[slot.index] = Row() }
        }
    }

    private func update(_ slot: Slot, _ replica: Replica, _ change: (inout Row) -> Void) {
        guard replica.leadership != nil else { return }
        if rows.isEmpty { rows = Array(repeating: Row(), count: Slot.count) }
        change(&rows[slot.index])
    }
}
