import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// One link as publish and subscribe see it: what the other side's clients listen to, and how far it has heard this one.
///
/// Invariant: `heard` ≤ `marked` ≤ `said`. They count bytes, about.
final class ChannelPeer {
    /// Beyond so much that is unheard publishers wait: it is what a write may find before it on the link.
    static let window: UInt64 = 256 * 1024
    /// Beyond this messages are dropped, far below what would close the link (`Limits.peerOutputBytesMax`).
    static let unheardMax: UInt64 = 32 * 1024 * 1024
    /// Changed keys are left out earlier, so that they do not take the room of messages.
    static let unheardChangesMax: UInt64 = 8 * 1024 * 1024
    /// Half a second. In ticks, so that a pause of this node is not held against others.
    static let patience = 10

    let node: NodeID
    private let outbox: any Outbox
    /// False for a gateway.
    var mayLead: Bool = true
    var interests = TopicTable<Int>()
    /// Whether it has asked for `Topic.changes`, and whether it is owed an `Invalidation.gap`.
    var wantsChanges: Bool = false
    var hasMissedChanges: Bool = false
    private(set) var said: UInt64 = 0
    private var marked: UInt64 = 0
    private(set) var heard: UInt64 = 0
    private var silentTicks = 0

    init(_ node: NodeID, _ outbox: any Outbox) {
        self.node = node
        self.outbox = outbox
    }

    /// Nobody waits for it until it answers again.
    var isSilent: Bool { silentTicks >= Self.patience }
    var isBehind: Bool { said - heard > Self.window && !isSilent }
    var isFull: Bool { said - heard > Self.unheardMax }
    var hasRoomForChanges: Bool { said - heard <= Self.unheardChangesMax }

    func subscribers(hearing channel: Topic) -> Int {
        var count = 0
        if !interests.isEmpty { interests.forEach(hearing: channel) { count += $0 } }
        return count
    }

    func say(_ message: ChannelMessage, size: Int) {
        outbox.send(.channels(message), to: node)
        said += UInt64(size)
        if said - marked >= Self.window / 4 { mark() }
    }

    /// A mark counts too, so each is a new one: it also stands behind what others have said on the link.
    func mark() {
        said += 1
        marked = said
        outbox.send(.channels(.mark(marked)), to: node)
    }

    func onHeard(_ number: UInt64) {
        guard number > heard, number <= marked else { return }
        heard = number
        silentTicks = 0
    }

    func onTick() {
        if heard < marked { silentTicks += 1 }
    }

    /// Nothing is awaited of it any more.
    func close() { silentTicks = Self.patience }
}
