import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// The pub/sub state of one link: the peer's subscriptions, and flow control. The peer acknowledges each mark that it receives.
///
/// Invariant: `acknowledged` ≤ `marked` ≤ `sent`. All three are approximate byte counts.
final class ChannelPeer {
    /// Publishers wait when more bytes are unacknowledged. This bounds the backlog ahead of a write on the link.
    static let window: UInt64 = 256 * 1024
    /// Beyond this messages are dropped, far below what would close the link (`Limits.peerOutputBytesMax`).
    static let unacknowledgedMax: UInt64 = 32 * 1024 * 1024
    /// Invalidations are dropped sooner, so that they do not crowd out messages.
    private static let unacknowledgedChangesMax: UInt64 = 8 * 1024 * 1024
    /// Half a second, counted in ticks so that a local pause does not count against the peer.
    static let timeoutTicks = 10

    let node: NodeID
    private let outbox: any Outbox
    /// False for a gateway.
    var mayLead: Bool = true
    var publishesAfterCommits: Bool = false
    var interests = TopicTable<Int>()
    /// Whether the peer has subscribed to `Topic.changes`, and whether it is owed an `Invalidation.gap`.
    var wantsChanges: Bool = false
    private var hasMissedChanges: Bool = false
    /// The number of the mark that follows the latest `gap`.
    private var gapMark: UInt64 = 0
    /// The value of `sent` after the latest message for subscribers.
    var lastPublication: UInt64 = 0
    /// The same as of the latest `overdue`.
    private var lastOverdue: UInt64 = 0
    /// The router's tick at which the peer's latest message for subscribers came.
    var heardAt: Int?
    private(set) var sent: UInt64 = 0
    private var marked: UInt64 = 0
    private(set) var acknowledged: UInt64 = 0
    private var silentTicks = 0

    init(_ node: NodeID, _ outbox: any Outbox) {
        self.node = node
        self.outbox = outbox
    }

    /// A silent peer is not waited for until it answers again.
    var isSilent: Bool { silentTicks >= Self.timeoutTicks }
    var isBehind: Bool { sent - acknowledged > Self.window && !isSilent }
    var isFull: Bool { sent - acknowledged > Self.unacknowledgedMax }

    func subscribers(hearing channel: Topic) -> Int {
        var count = 0
        if !interests.isEmpty { interests.forEach(hearing: channel) { count += $0 } }
        return count
    }

    func send(_ message: ChannelMessage, size: Int) {
        outbox.send(.channels(message), to: node)
        sent += UInt64(size)
        if sent - marked >= Self.window / 4 { mark() }
    }

    /// A gap that is still on its way covers later losses too, since it ends all subscriptions that the peer has until then.
    func reportGap() {
        guard acknowledged >= gapMark else { return }
        outbox.send(.channels(.gap), to: node)
        mark()
        gapMark = marked
    }

    var lacksPublications: Bool { lastPublication > acknowledged }

    /// - Returns: the mark that follows the latest publication.
    func markPublications() -> UInt64 {
        if marked <= lastPublication { mark() }
        return marked
    }

    func reportOverdue() {
        if exchange(&lastOverdue, with: lastPublication) < lastPublication { outbox.send(.channels(.overdue), to: node) }
    }

    func sendChanges(_ changes: [UInt8]) {
        guard sent - acknowledged <= Self.unacknowledgedChangesMax else { return hasMissedChanges = true }
        let payload: [UInt8] = exchange(&hasMissedChanges, with: false) ? Invalidation.gapBytes : changes
        send(.publication(.changes, payload), size: Topic.changes.size + payload.count)
    }

    /// A mark counts as one byte, so each has a new number. Its acknowledgement covers all earlier traffic on the link, pub/sub
    /// or not.
    func mark() {
        sent += 1
        marked = sent
        outbox.send(.channels(.mark(marked)), to: node)
    }

    func onAcknowledged(_ number: UInt64) {
        if number > acknowledged, number <= marked { (acknowledged, silentTicks) = (number, 0) }
        if hasMissedChanges, wantsChanges { sendChanges(Invalidation.gapBytes) }
    }

    func onTick() {
        if acknowledged < marked { silentTicks += 1 }
    }

    /// Stops all waiting for this peer.
    func close() { silentTicks = Self.timeoutTicks }
}
