import TorcBase
import TorcModel
import TorcWire

/// The peers that have output waiting for the end of the turn. The output is buffered in their `PeerConnection`, and each kind
/// leaves as one message.
///
/// Invariant: a peer is in a kind's list, once, exactly while it has output of that kind.
struct Outgoing {
    /// How long a commit notice waits for an append to ride on. Sent alone, it would wake every member a second time for each
    /// write.
    private static let commitNoticeDelay = Duration.milliseconds(2)

    private(set) var streaming: [PeerConnection] = []
    private(set) var acknowledging: [PeerConnection] = []
    /// When the buffered commit notices are sent without an append; nil if there are none.
    private(set) var settledDueAt: Instant?

    /// Whether acknowledgements or commit notices are buffered. They must precede other messages about their shards.
    var hasBufferedNotices: Bool { !acknowledging.isEmpty || settledDueAt != nil }
    func isSettledDue(now: Instant) -> Bool { settledDueAt.map { now >= $0 } ?? false }

    mutating func add(_ append: Append, for peer: PeerConnection) {
        if peer.appends.isEmpty { streaming.append(peer) }
        peer.appends.append(append)
        peer.appendBytes += append.entry?.size ?? 0
    }

    /// This member has the log durably up to `position`.
    mutating func acknowledge(_ position: ShardPosition, to peer: PeerConnection) {
        if peer.acknowledgements.isEmpty { acknowledging.append(peer) }
        peer.acknowledgements.appendLatest(position)
    }

    /// The log is committed up to `position`, and every member has it.
    mutating func settle(_ position: ShardPosition, for peer: PeerConnection) { peer.settled.appendLatest(position) }
    mutating func settleSoon(now: Instant) { settledDueAt = settledDueAt ?? now + Self.commitNoticeDelay }

    // MARK: After sending

    mutating func endStreaming() { streaming.removeAll(keepingCapacity: true) }
    mutating func endAcknowledging() { acknowledging.removeAll(keepingCapacity: true) }
    mutating func endSettling() { settledDueAt = nil }
}

extension [ShardPosition] {
    /// A position supersedes the previous one of the same shard and epoch.
    fileprivate mutating func appendLatest(_ position: ShardPosition) {
        if let last, last.shard == position.shard, last.epoch == position.epoch { removeLast() }
        append(position)
    }
}
