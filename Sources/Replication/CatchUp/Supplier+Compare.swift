import TorcModel
import TorcStore
import TorcWire

/// The source's side of a comparison (`Copier+Compare`, `Integrity+Mend`).
extension Supplier {
    func supplyComparison(
        of replica: Replica, _ range: KeyRange, digest: UInt64, number: UInt64, to member: Member
    ) {
        guard let (entries, covered) = replicator.ownPiece(of: replica, range) else {
            return supply(.refused, of: replica, number: number, to: member)
        }
        guard covered.through == range.through, entries.digest == digest else {
            return supply(.differs(through: covered.through), of: replica, number: number, to: member)
        }
        renewPin(of: replica, for: member.node)
        supply(difference([], lacking: [], covered, of: replica), of: replica, number: number, to: member)
    }

    func supplyDifference(
        of replica: Replica, _ range: KeyRange, names: [EntryName], number: UInt64, to member: Member
    ) {
        guard let (entries, covered) = replicator.ownPiece(of: replica, range) else {
            return supply(.refused, of: replica, number: number, to: member)
        }
        let theirs = Set(names)
        var ours: Set<EntryName> = []
        let missing = entries.filter { item in
            let name = EntryHash.name(of: item.entry, key: item.key)
            ours.insert(name)
            return !theirs.contains(name)
        }
        let lacking = names.indices.filter { !ours.contains(names[$0]) }.map(UInt32.init)
        countSent(missing)
        renewPin(of: replica, for: member.node)
        supply(difference(missing, lacking: lacking, covered, of: replica), of: replica, number: number, to: member)
    }

    private func difference(
        _ entries: [(key: [UInt8], entry: Entry)], lacking: [UInt32], _ covered: KeyRange, of replica: Replica
    ) -> Supply.Content {
        let applied = replica.log.commit
        return .difference(
            Difference(
                entries: entries.map { KeyedEntry(key: $0.key, entry: $0.entry) }, lacking: lacking,
                through: covered.through, applied: applied,
                tail: covered.through == nil ? replica.requestTail(through: applied) : nil))
    }

    private func countSent(_ entries: [(key: [UInt8], entry: Entry)]) {
        sync.counters.entriesSent += UInt64(entries.count)
        for item in entries { sync.counters.bytesSent += UInt64(item.key.count + item.entry.value.count) }
    }
}
