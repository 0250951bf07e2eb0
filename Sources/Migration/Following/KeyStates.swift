import TorcSnapshot

/// Which keys of the ring are not at the replication stream's offset.
///
/// Invariant: each key equals the source's at the stream's offset, or is *stale* and will be copied, or was copied at a later offset
/// and is *ahead*. A command is replayed only if all its keys are of the first kind.
struct KeyStates {
    private(set) var stale: Set<KeyName> = []
    /// The offsets between which each key was copied.
    private var ahead: [KeyName: ClosedRange<Int64>] = [:]

    private var isLevel: Bool { stale.isEmpty && ahead.isEmpty }

    /// A command that ends at `offset` has changed the key, and the ring does not repeat it.
    mutating func miss(_ key: KeyName, at offset: Int64) {
        if ahead[key]?.lowerBound ?? .min < offset { stale.insert(key) }
    }

    /// Whether a command is to be replayed. If not, the keys that lack its effect become stale.
    mutating func admits(_ keys: [KeyName], at offset: Int64) -> Bool {
        guard !isLevel, keys.contains(where: { stale.contains($0) || isAhead($0, of: offset) }) else { return true }
        for key in keys { miss(key, at: offset) }
        return false
    }

    /// Call it in the order of the commands, which were all sent before any reply was seen.
    mutating func noteReplay(of keys: [KeyName], hasSucceeded: Bool) {
        if !hasSucceeded || !stale.isEmpty && keys.contains(where: stale.contains) { stale.formUnion(keys) }
    }

    /// The copy may or may not hold a command that ends within `offsets`, so such a command makes the key stale again.
    mutating func noteCopy(of key: KeyName, between offsets: ClosedRange<Int64>) {
        stale.remove(key)
        ahead[key] = offsets
    }

    /// For a flush, which removes copies, and for a new master, which may lack the writes that they hold.
    mutating func distrustCopies() {
        stale.formUnion(ahead.keys)
        ahead = [:]
    }

    mutating func advance(to offset: Int64) { if !ahead.isEmpty { ahead = ahead.filter { $0.value.upperBound > offset } } }

    private func isAhead(_ key: KeyName, of offset: Int64) -> Bool { ahead[key].map { $0.upperBound >= offset } ?? false }
}
