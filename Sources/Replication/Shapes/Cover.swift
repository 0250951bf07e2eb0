import TorcModel

/// Some of this node's shards, and the later configurations that have exactly their slots after splits and merges.
struct Cover {
    var old: [Replica] = []
    var new: [Configuration] = []

    /// Finds the parts of the ring in which `table` has another shape than this node knows, and is ahead.
    /// - Parameters:
    ///   - table: configurations of shards without common slots.
    ///   - replica: returns the shard that has a slot, if this node knows one or has its data.
    static func all(in table: [Configuration], replica: (Slot) -> Replica?) -> [Cover] {
        let news: [Configuration] = table.filter { configuration in
            guard let known = replica(configuration.shard.firstSlot)?.configuration else { return true }
            return configuration.epoch > known.epoch && !configuration.hasShape(of: known)
        }
        guard !news.isEmpty else { return [] }
        var indices: [Int?] = Array(repeating: nil, count: Slot.count)
        for (index, configuration) in news.enumerated() {
            for slot in configuration.slots { indices[slot.index] = index }
        }
        var (covers, isSeen): ([Cover], [Bool]) = ([], Array(repeating: false, count: news.count))
        for start in news.indices where !exchange(&isSeen[start], with: true) {
            var (cover, isAhead, seenOld, next): (Cover, Bool, ShardSet, [Int]) = (Cover(), true, ShardSet(), [start])
            while let configuration = next.popLast().map({ news[$0] }) {
                cover.new.append(configuration)
                for slot in configuration.slots {
                    guard let old = replica(slot) else { continue }
                    if old.epoch >= configuration.epoch { isAhead = false }
                    guard !seenOld.contains(old.shard) else { continue }
                    seenOld.insert(old.shard)
                    cover.old.append(old)
                    old.forEachSlot { slot in
                        guard let index = indices[slot.index] else { return isAhead = false }
                        if !exchange(&isSeen[index], with: true) { next.append(index) }
                    }
                }
            }
            if isAhead { covers.append(cover) }
        }
        return covers
    }
}
