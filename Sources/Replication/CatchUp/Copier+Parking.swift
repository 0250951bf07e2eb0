import TorcBase
import TorcModel
import TorcWire

/// An answer of a source that waits for this node's store.
struct ParkedSupply {
    let supply: Supply
    let source: Member
    let until: Instant
    /// The records that applying it will change, and that the store has not been asked for yet.
    var records: ArraySlice<(slot: Slot, key: [UInt8])>
}

/// Paces a catch-up to the receiver's disk. An answer is parked while the store is behind, or while threads load the records that the
/// answer changes. That delays the next fetch, but not the loop or its clients.
///
/// Invariants:
/// - Parking equals a late arrival. It concerns only pieces of the log, and the middle of a copy, when nothing else changes the shard.
/// - Every parked answer has a deadline, so the catch-up advances under any load.
extension Copier {
    /// Well within what the store fetches at a time.
    private static let recordsPerFetch: Int = 1_024

    var hasParked: Bool { !parked.isEmpty }

    /// - Returns: false if the answer must be applied now.
    func park(_ supply: Supply, for replica: Replica, _ pull: Pull) -> Bool {
        var cursor: [UInt8]?
        if case .copying(let after, _) = pull.phase {
            guard after != nil, replica.holding == .partial else { return false }
            cursor = after
        } else {
            guard case .log = supply.content, replicator.isBeyondMemory else { return false }
        }
        // The source of a copy keeps its log only for a pull that it hears from.
        let patience: Duration = cursor == nil ? settings.pullTimeout * 10 : settings.pullTimeout / 10
        var item: ParkedSupply = ParkedSupply(
            supply: supply, source: pull.source, until: now + patience,
            records: records(of: supply, through: cursor, replica)[...])
        prepareNext(of: &item)
        guard waitsForStore(&item) else { return false }
        parked.append(item)
        return true
    }

    /// Once a turn.
    func resumeParked() {
        while let index = parked.indices.first(where: { now >= parked[$0].until || !waitsForStore(&parked[$0]) }) {
            let item: ParkedSupply = parked.remove(at: index)
            onSupply(item.supply, from: item.source, mayPark: false)
        }
    }

    /// - Parameter cursor: the end of what a copy has so far.
    private func records(of supply: Supply, through cursor: [UInt8]?, _ replica: Replica) -> [(slot: Slot, key: [UInt8])] {
        guard case .log(_, let entries, let commit, _) = supply.content else { return [] }
        var records: [(slot: Slot, key: [UInt8])] = []
        for entry in entries where entry.version <= commit {
            entry.forEachKey(of: replica.shard) { name, slot in
                let key: [UInt8] = Array(name)
                if cursor?.lexicographicallyPrecedes(replica.path(of: key, in: slot)) != true { records.append((slot, key)) }
            }
        }
        return records
    }

    private func prepareNext(of item: inout ParkedSupply) {
        let bySlot: [Slot: [(slot: Slot, key: [UInt8])]] = Dictionary(
            grouping: item.records.prefix(Self.recordsPerFetch), by: \.slot)
        for (slot, records) in bySlot.sorted(by: { $0.key < $1.key }) { store.prepare(records.map(\.key), in: slot) }
        item.records = item.records.dropFirst(Self.recordsPerFetch)
    }

    /// Also asks the store for the next records, if it has the last ones.
    private func waitsForStore(_ item: inout ParkedSupply) -> Bool {
        switch item.supply.content {
        case .log:
            let replica: Replica = replica(item.supply.shard)
            while !store.isPreparing(where: replica.holds) {
                guard !item.records.isEmpty else { return false }
                prepareNext(of: &item)
            }
            replica.pull?.lastHeard = now
            return true
        case .chunk: return store.isBehind
        case .difference(let difference): return !difference.entries.isEmpty && store.isBehind
        case .later, .refused, .copyNeeded, .differs, .equalSlots: return false
        }
    }
}
