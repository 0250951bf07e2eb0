import TorcAdmin
import TorcBase
import TorcEngine
import TorcModel
import TorcReplication
import TorcWire

/// Knows when keys were last used and how often, and keeps the other members of their slots informed, so that a new leader evicts as
/// well as the old one did.
///
/// The node that serves a read records it, and sends it to the slot's members at the next tick: 11 bytes for a key, at most about
/// once a second. A member that has just started or received its copy asks another for all its records. None of this is
/// persisted.
package final class AccessTracker: ReplicatorAccess {
    /// A slot's records on their way to a member that asked for them.
    private struct Transfer {
        let node: NodeID
        var slots: SlotSet
        var slot: Slot?
        var nextPart: Int = 0
    }

    private static let updatesPerTickMax: Int = 65_536
    private static let transferredPerTickMax: Int = 16_384
    /// A peer with a larger send backlog gets no updates.
    private static let unsentBytesMax: Int = 8 << 20

    private var parameters: Parameters = Parameters()
    /// Indexed by slot; empty until the first record.
    private var tables: [AccessTable?] = []
    private var random: Random = Random(seed: 0)
    private var updates: [(slot: Slot, id: AccessRecord.ID)] = []
    /// Slots whose records this node has requested, and those that it will request at the next tick.
    private var asked: SlotSet = SlotSet()
    private var wanted: SlotSet = SlotSet()
    private var transfers: [Transfer] = []

    package let replicator: Replicator

    package init(_ replicator: Replicator) { self.replicator = replicator }

    package func onParameters(_ new: Parameters) { parameters = new }

    private func table(of slot: Slot) -> AccessTable? { tables.isEmpty ? nil : tables[slot.index] }

    private func put(_ record: AccessRecord, inPart part: UInt8, of slot: Slot, at now: Timestamp) {
        if tables.isEmpty { tables = Array(repeating: nil, count: Slot.count) }
        if tables[slot.index] == nil { tables[slot.index] = AccessTable(of: slot) }
        tables[slot.index]?.put(record, inPart: part, keys: replicator.tally(of: slot).keys, at: now)
    }

    // MARK: Recording

    package func use(of name: UnsafeRawBufferPointer, in slot: Slot, writtenAt: Timestamp) -> KeyUse {
        AccessRecord.use(table(of: slot)?[AccessRecord.ID(of: name)], writtenAt: writtenAt, at: wallTime, parameters)
    }

    /// A key that exists has been used.
    package func noteAccess(to name: UnsafeRawBufferPointer, in slot: Slot, writtenAt: Timestamp) {
        guard let database = Database(of: name, in: slot) else { return }
        let (id, now): (AccessRecord.ID, Timestamp) = (AccessRecord.ID(of: name), wallTime)
        let old: AccessRecord? = table(of: slot)?[id]
        var counter: UInt8 = AccessRecord.newKeyCounter
        if parameters[database].policy.isLFU {
            let present: UInt8 = AccessRecord.use(old, writtenAt: writtenAt, at: now, parameters).frequency
            counter = AccessRecord.increment(present, parameters, using: &random)
        }
        let new: AccessRecord = AccessRecord(tag: id.tag, at: now, counter: counter)
        guard new != old else { return }
        put(new, inPart: id.part, of: slot, at: now)
        if old.map(new.isNews) ?? true, updates.count < Self.updatesPerTickMax { updates.append((slot, id)) }
    }

    /// A key is about to be overwritten without being read. Only LFU counts that, since LRU uses the new entry's timestamp.
    package func noteOverwrite(of name: UnsafeRawBufferPointer, in slot: Slot) {
        guard let database = Database(of: name, in: slot), parameters[database].policy.isLFU else { return }
        var writtenAt: Timestamp?
        _ = store.look(in: slot, at: name) { writtenAt = $0?.timestamp }
        if let writtenAt { noteAccess(to: name, in: slot, writtenAt: writtenAt) }
    }

    package func noteRemoval(of name: UnsafeRawBufferPointer, in slot: Slot) {
        table(of: slot)?.remove(AccessRecord.ID(of: name))
    }

    /// This node no longer has the slot's keys.
    package func forget(_ slot: Slot) {
        if !tables.isEmpty { tables[slot.index] = nil }
        asked.remove(slot)
    }

    /// This node follows a leader in the slot.
    package func noteFollowing(_ replica: Replica) {
        guard replica.isComplete, replica.keys > 0 else { return }
        replica.forEachSlot { if replica.tally(of: $0).keys > 0, !asked.contains($0) { wanted.insert($0) } }
    }

    // MARK: Sharing with the other members

    package func onTick() {
        if !updates.isEmpty { sendUpdates() }
        if !wanted.isEmpty { askForRecords() }
        if !transfers.isEmpty { continueTransfer() }
    }

    package func onAccesses(_ accesses: [KeyAccess]) {
        let now: Timestamp = wallTime
        for access in accesses where replica(access.slot).holding != .nothing {
            let received: AccessRecord = AccessRecord(bits: access.record)
            guard received.tag != 0 else { continue }
            let known: AccessRecord? = table(of: access.slot)?[AccessRecord.ID(part: access.part, tag: received.tag)]
            put(known?.merged(with: received, at: now, parameters) ?? received, inPart: access.part, of: access.slot, at: now)
        }
    }

    package func onRequest(for slots: [Slot], from node: NodeID) {
        let index: Int = transfers.firstIndex { $0.node == node } ?? transfers.count
        if index == transfers.count { transfers.append(Transfer(node: node, slots: SlotSet())) }
        for slot in slots where table(of: slot) != nil { transfers[index].slots.insert(slot) }
    }

    private func otherMembers(of slot: Slot) -> some Sequence<Member> {
        (replica(slot).configuration?.members ?? []).lazy.filter { [me = me] in $0 != me }
    }

    private func isLinked(_ node: NodeID) -> Bool { replicator.session(with: node) != nil }
    private func maySend(to node: NodeID) -> Bool { isLinked(node) && replicator.unsentBytes(to: node) < Self.unsentBytesMax }

    private func sendUpdates() {
        var lists: [NodeID: [KeyAccess]] = [:]
        for (slot, id) in updates {
            guard let record = table(of: slot)?[id] else { continue }
            for member in otherMembers(of: slot) {
                lists[member.node, default: []].append(KeyAccess(slot: slot, part: id.part, record: record.bits))
            }
        }
        updates.removeAll(keepingCapacity: true)
        for (node, list) in lists.sorted(by: { $0.key < $1.key }) where maySend(to: node) {
            send(.cache(.accesses(list)), to: node)
        }
    }

    private func askForRecords() {
        var lists: [NodeID: [Slot]] = [:]
        for slot in wanted.take() {
            guard let source = otherMembers(of: slot).first(where: { isLinked($0.node) }) else { continue }
            lists[source.node, default: []].append(slot)
            asked.insert(slot)
        }
        for (node, slots) in lists.sorted(by: { $0.key < $1.key }) { send(.cache(.accessRequest(slots)), to: node) }
    }

    /// Serves one member in each tick, round-robin.
    private func continueTransfer() {
        var transfer: Transfer = transfers.removeFirst()
        guard isLinked(transfer.node) else { return }
        guard maySend(to: transfer.node) else { return transfers.append(transfer) }
        var list: [KeyAccess] = []
        while list.count < Self.transferredPerTickMax, let slot = transfer.slot ?? transfer.slots.removeFirst() {
            guard let table = table(of: slot), transfer.nextPart < table.partCount else {
                (transfer.slot, transfer.nextPart) = (nil, 0)
                continue
            }
            let part: UInt8 = UInt8(transfer.nextPart)
            let records: ArraySlice<AccessRecord> = table.records(inPart: transfer.nextPart).prefix(Self.updatesPerTickMax * 4)
            list += records.map { KeyAccess(slot: slot, part: part, record: $0.bits) }
            (transfer.slot, transfer.nextPart) = (slot, transfer.nextPart + 1)
        }
        if !list.isEmpty { send(.cache(.accesses(list)), to: transfer.node) }
        if transfer.slot != nil { transfers.append(transfer) }
    }
}
