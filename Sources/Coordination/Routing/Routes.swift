import TorcModel
import TorcReplication

/// Where requests of each slot go on to: all that is looked at of most slots that another node leads. What else is known of them
/// is seldom in the processor's caches, and is not needed for it.
///
/// Invariant: a slot is here only while its latest configuration known here is of that epoch and led by that peer, over the
/// connection that it has.
struct Routes {
    /// By slot: the epoch, and below it the place in `peers`, from 1. Made with the first.
    private var words: [UInt64] = []
    private var peers: [PeerConnection] = []

    /// Whether none is known, as with a node that is alone.
    var isEmpty: Bool { words.isEmpty }

    @inline(__always)
    func contains(_ slot: Slot) -> Bool { !words.isEmpty && words[slot.index] != 0 }

    @inline(__always)
    subscript(slot: Slot) -> (peer: PeerConnection, epoch: Epoch)? {
        guard contains(slot) else { return nil }
        let word = words[slot.index]
        return (peers[Int(word & 0xFFFF_FFFF) - 1], Epoch(word >> 32))
    }

    mutating func add(_ slot: Slot, to peer: PeerConnection, epoch: Epoch) {
        if words.isEmpty { words = Array(repeating: 0, count: Slot.count) }
        if !peers.contains(where: { $0 === peer }) { peers.append(peer) }
        guard let place = peers.firstIndex(where: { $0 === peer }) else { return }
        words[slot.index] = UInt64(epoch) << 32 | UInt64(place + 1)
    }

    /// They have another configuration.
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
