import TorcAdmin
import TorcCluster

/// What the ring's history was ever seen to say: no change of it is ever another one.
struct HistoryWatch {
    private var items: [UInt64: RingHistory.Item] = [:]

    /// - Returns: what is wrong; nil: nothing.
    mutating func note(_ history: RingHistory) -> String? {
        for item in history.items {
            if let known = items[item.number], known != item {
                return "change \(item.number) was \"\(known.words)\" and is \"\(item.words)\""
            }
            items[item.number] = item
        }
        return nil
    }
}

extension Checks {
    /// Looks at every copy of the ring's history, an old one too.
    func watchHistory() {
        // Where a majority's disks were lost it may be set back.
        guard world.counters.maimings == 0 else { return }
        let slot = RingHistory.slot
        for node in world.nodes {
            var entry = node.disk.live.tables[slot]?[RingHistory.name]
            // An unfinished copy may have taken a rotten entry from its source. `checkTable` fails if such a copy becomes whole.
            if let rot = rot.overlapping(in: slot, since: .zero).first(where: { $0.corrupt == entry }) { entry = rot.original }
            guard let entry, let copy = try? RingHistory(entry.value) else { continue }
            if let what = history.note(copy) { world.fail(.history, what) }
        }
    }
}
