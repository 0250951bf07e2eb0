import TorcModel

/// Numbers the rounds of confirmations by which a leader proves that it still leads before it answers reads.
///
/// A round covers all reads that began before it, in all shards. So a later round also confirms earlier reads, and a member is
/// asked once a turn however many reads there are.
struct ReadRounds {
    /// The latest round that was asked, and the latest that any member has confirmed.
    private(set) var asked: UInt64 = 0
    private(set) var heard: UInt64 = 0
    /// The recipients of the next round, and those of the latest one.
    private var wanted: [PeerConnection] = []
    private(set) var addressees: [PeerConnection] = []
    private var hasReads = false
    private var hasQuestions = false
    /// How many rounds were asked for reads.
    private(set) var askedForReads: UInt64 = 0
    /// The nodes that must send a sign of life. Any message will do.
    private var unheard: Set<NodeID> = []

    /// The number of the next round.
    var next: UInt64 { asked + 1 }
    /// Whether something waits for the next round.
    var isDue: Bool { hasReads || hasQuestions || !unheard.isEmpty }

    /// A read waits for the next round, which is asked at the end of this turn.
    /// - Parameter count: the number of peers that can confirm.
    /// - Returns: true if the caller must still name the shard's members (`want`); false if all peers are asked anyway.
    mutating func begin(of count: Int) -> Bool {
        hasReads = true
        return wanted.count < count
    }

    /// As `begin`, for the question of a read replica.
    mutating func beginQuestion() { hasQuestions = true }

    mutating func want(_ peer: PeerConnection) {
        guard peer.wantedRound <= asked else { return }
        peer.wantedRound = next
        wanted.append(peer)
    }

    mutating func wantSignOfLife(of node: NodeID) { unheard.insert(node) }

    /// Sorted, to keep decisions deterministic.
    mutating func takeUnheard() -> [NodeID] {
        guard !unheard.isEmpty else { return [] }
        defer { unheard.removeAll() }
        return unheard.sorted()
    }

    /// Starts the next round. The caller sends it to `addressees`.
    mutating func ask() {
        if hasReads { askedForReads += 1 }
        hasReads = false
        hasQuestions = false
        asked = next
        swap(&wanted, &addressees)
        wanted.removeAll(keepingCapacity: true)
        for peer in addressees { peer.requestedRound = asked }
    }

    /// - Returns: true if the peer had not confirmed this round before.
    mutating func hear(_ round: UInt64, from peer: PeerConnection) -> Bool {
        guard round <= peer.requestedRound, round > peer.confirmedRound else { return false }
        peer.confirmedRound = round
        heard = max(heard, round)
        return true
    }
}
