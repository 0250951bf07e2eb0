import TorcBase
import TorcModel
import TorcWire

/// Which peers are to be sent something when the turn ends. What is for them is gathered in their `PeerConnection`: all of one
/// kind leaves as one message.
///
/// Invariant: a peer is in the list of a kind, once, exactly while there is something of that kind for it.
struct Outgoing {
    /// How long the news of a commit waits for a write that it can travel with. Sent alone it would wake every member once more
    /// for each write.
    private static let settledPatience = Duration.milliseconds(2)

    private(set) var streaming: [PeerConnection] = []
    private(set) var acknowledging: [PeerConnection] = []
    /// When members hear of the latest commits though there was no write to travel with; nil: they know of all.
    private(set) var settledDueAt: Instant?

    /// Whether a peer has to hear something of shards before anything else is said of them.
    var mustSpeakOfSlots: Bool { !acknowledging.isEmpty || settledDueAt != nil }
    func isSettledDue(now: Instant) -> Bool { settledDueAt.map { now >= $0 } ?? false }

    /// A piece of a shard's stream.
    mutating func add(_ append: Append, for peer: PeerConnection) {
        if peer.appends.isEmpty { streaming.append(peer) }
        peer.appends.append(append)
        peer.appendBytes += append.entry?.size ?? 0
    }

    /// A member has this durably.
    mutating func acknowledge(_ position: ShardPosition, to peer: PeerConnection) {
        if peer.acknowledgements.isEmpty { acknowledging.append(peer) }
        peer.acknowledgements.appendLatest(position)
    }

    /// Everything up to there is committed, and everybody has it.
    mutating func settle(_ position: ShardPosition, for peer: PeerConnection) { peer.settled.appendLatest(position) }
    mutating func settleSoon(now: Instant) { settledDueAt = settledDueAt ?? now + Self.settledPatience }

    // MARK: All of it has left

    mutating func endStreaming() { streaming.removeAll(keepingCapacity: true) }
    mutating func endAcknowledging() { acknowledging.removeAll(keepingCapacity: true) }
    mutating func endSettling() { settledDueAt = nil }
}

extension [ShardPosition] {
    /// Of one shard and epoch the last says it all.
    fileprivate mutating func appendLatest(_ position: ShardPosition) {
        if let last, last.shard == position.shard, last.epoch == position.epoch { removeLast() }
        append(position)
    }
}
