import TorcBase
import TorcWire

/// A long copy goes no faster than the disk of the node that takes it: an answer of the source is put aside while the store is
/// behind, or fetches the entries that the answer changes. The next question waits with it; the loop and its clients do not.
///
/// Invariants: only answers in the midst of a copy are parked, where nothing else changes the shard, so it is as if they had come
/// later; none for longer than `parkingMax` and a tick, so a copy goes on under any load and neither side gives it up.
extension Copier {
    private var parkingMax: Duration { settings.pullTimeout / 10 }

    /// - Returns: false: it is to be taken now.
    func park(_ supply: Supply, for replica: Replica, _ pull: Pull) -> Bool {
        guard case .copying(let cursor?, _) = pull.phase, replica.holding == .partial else { return false }
        if case .log(_, let entries, let commit, _) = supply.content {
            var keys: [[UInt8]] = []
            for entry in entries where entry.version <= commit {
                entry.forEachChange { key, _ in if !cursor.lexicographicallyPrecedes(key) { keys.append(key) } }
            }
            store.prepare(keys, in: replica.slot)
        }
        guard waitsForStore(supply) else { return false }
        places.parked.append(ParkedSupply(supply: supply, source: pull.source, until: now + parkingMax))
        return true
    }

    /// Once a turn.
    func takeParked() {
        while let index = places.parked.firstIndex(where: { now >= $0.until || !waitsForStore($0.supply) }) {
            let parked = places.parked.remove(at: index)
            onSupply(parked.supply, from: parked.source, mayPark: false)
        }
    }

    private func waitsForStore(_ supply: Supply) -> Bool {
        switch supply.content {
        case .log: store.isPreparing(supply.shard.slot)
        case .chunk: store.isBehind
        case .difference(let difference): !difference.entries.isEmpty && store.isBehind
        case .later, .refused, .copyNeeded, .differs: false
        }
    }
}
