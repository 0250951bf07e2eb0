import TorcModel

/// A compact cache of each slot's remote leader. Forwarding thus avoids the shard's state, which is seldom in the processor's cache.
///
/// Invariant: a route names the epoch and leader of the latest known configuration, and that leader's current connection.
struct Routes {
    /// By slot: the epoch in the upper bits, and an index into `peers` plus 1. Allocated on first use.
    private var words: [UInt64] = []
    private var peers: [RequestBuffer] = []

    var isEmpty: Bool { words.isEmpty }

    @inline(__always)
    func contains(_ slot: Slot) -> Bool { !words.isEmpty && words[slot.index] != 0 }

    @inline(__always)
    subscript(slot: Slot) -> (peer: RequestBuffer, epoch: Epoch)? {
        guard contains(slot) else { return nil }
        let word = words[slot.index]
        return (peers[Int(word & 0xFFFF_FFFF) - 1], Epoch(word >> 32))
    }

    mutating func add(_ slot: Slot, to peer: RequestBuffer, epoch: Epoch) {
        if words.isEmpty { words = Array(repeating: 0, count: Slot.count) }
        if !peers.contains(where: { $0 === peer }) { peers.append(peer) }
        guard let place = peers.firstIndex(where: { $0 === peer }) else { return }
        words[slot.index] = UInt64(epoch) << 32 | UInt64(place + 1)
    }

    /// Call this when their configuration has changed.
    mutating func remove(_ slots: SlotSet) {
        guard !isEmpty else { return }
        for slot in slots { words[slot.index] = 0 }
    }

    /// A connection has opened or ended.
    mutating func removeAll() {
        words = []
        peers = []
    }
}
