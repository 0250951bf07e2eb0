import TorcBase
import TorcDefects
import TorcModel
import TorcReplication
import TorcWire

/// Pub/sub between nodes. Each node sends its subscriptions to all others, and a message goes from the publisher's node straight
/// to the nodes with subscribers. Sharded channels work the same way: routing them through the slot's leader would add a hop, and
/// lose messages at each change of leader.
///
/// Invariants:
/// - A message is sent to a node at most once and never passed on, so those of one publisher keep their order.
/// - A publisher is answered once the subscribers' nodes have its message, so later publishers come after it. A node that is too slow for that is
///   told, and closes its subscribers if it may have mixed up two nodes' messages.
/// - A node that may have missed a message is told so, as soon as there is a link to it. It then closes its subscribers.
/// - A node that publishes for scripts could not say so after its death. So the end of its link counts as a missed message.
/// - Nor could a node that was cut off, went on publishing and died. So a link that ends in silence counts too, unless the same process returns.
/// - A peer's state belongs to the current link. A new link starts with a full exchange of subscriptions.
/// - No client waits for a silent peer longer than `ChannelPeer.timeoutTicks`.
package final class ChannelRouter {
    private struct Barrier {
        let marks: [(peer: ChannelPeer, number: UInt64)]
        let lastTick: Int
        var isOfPublications: Bool = false
        let completion: () -> Void
    }

    /// Bounds the total `Topic.size` of one node's subscriptions, which are all sent at once on a new link.
    package static let interestBytesMax = 64 * 1024 * 1024
    /// Longer than a link may be silent.
    private static let overtakingTicks: Int = 140
    private static let unlinkedMax: Int = 4_096
    /// A link that is replaced, as by a relayed one, opens again well within this time.
    private static let returnTicks: Int = 20

    /// Delivers a message from another node to the local subscribers.
    package var onPublication: (Topic, UnsafeRawBufferPointer) -> Void = { _, _ in }
    /// Called when the local subscribers may have missed messages.
    package var onGap: () -> Void = {}
    /// A number that changes when a linked node restarts.
    package var process: (NodeID) -> UInt64 = { _ in 0 }
    /// True while another node has a monitor, and so wants to hear this node's commands.
    package private(set) var isMonitored: Bool = false
    package var onMonitoredChange: () -> Void = {}
    /// Messages that were not sent to a node because it was too far behind.
    package private(set) var dropped: UInt64 = 0
    package private(set) lazy var changes: ChangeFeed = ChangeFeed(self)
    /// False at a gateway.
    package var mayLead: Bool = true
    private let outbox: any Outbox
    private var own = TopicTable<Int>()
    private(set) var peers = NodeTable<ChannelPeer>()
    /// Both are bounded by the requests that clients may have open.
    private var barriers = Deque<Barrier>()
    private var publishers = Deque<() -> Void>()
    private var ticks = 0
    /// Nodes whose link is about to open, each with the last tick to wait for it. Until subscriptions are exchanged, a message in
    /// either direction could miss a subscriber.
    private var expected: NodeTable<Int> = NodeTable()
    private var publishedCount: UInt64 = 0
    /// The tick of the latest publication at this node.
    private var publishedAt: Int?
    /// True once this node has taken a script or transaction that may publish, until it stops with none under way.
    package var publishesAfterCommits: Bool = false {
        didSet {
            guard publishesAfterCommits != oldValue else { return }
            for peer in peers.values { peer.send(.publishesAfterCommits(publishesAfterCommits), size: 0) }
        }
    }
    /// Rises with each publication that is sent to another node.
    package private(set) var sentCount: UInt64 = 0
    /// For each node whose link has closed, how many messages had been published before the first that it may have missed.
    private var unlinked: NodeTable<UInt64> = NodeTable()
    /// The nodes whose link has ended in silence, each with the last tick to wait for it.
    private var vanished: NodeTable<(process: UInt64, lastTick: Int)> = NodeTable()
    #if DEFECTS
        package var defect: Defect?
    #endif

    package init(outbox: any Outbox) { self.outbox = outbox }

    // MARK: Subscribers

    package var hasPeers: Bool { !peers.isEmpty || isExpecting }
    package var nodes: [NodeID] { peers.sortedNodes + expected.sortedNodes }

    /// The subscriber counts by topic, in one table for each peer.
    package var interests: [TopicTable<Int>] { peers.values.map(\.interests) }

    /// The number of clients on other nodes that would receive a message on the channel.
    package func subscribers(hearing channel: Topic) -> Int { peers.values.reduce(0) { $0 + $1.subscribers(hearing: channel) } }

    /// The number of local subscribers of the topic has changed.
    package func onInterest(in topic: Topic, subscribers: Int) {
        own[topic] = subscribers > 0 ? subscribers : nil
        for peer in peers.values { sendInterest(peer, topic, subscribers) }
    }

    private func sendInterest(_ peer: ChannelPeer, _ topic: Topic, _ subscribers: Int) {
        peer.send(.interest(topic, subscribers: UInt32(clamping: subscribers)), size: topic.size)
    }

    /// Calls `completion`, perhaps at once, when all reachable peers have processed everything sent to them so far.
    package func whenAcknowledged(_ completion: @escaping () -> Void) {
        let asked = peers.values.filter { !$0.isSilent }
        guard !asked.isEmpty || isExpecting, !has(.confirmSubscriptionsEarly) else { return completion() }
        for peer in asked { peer.mark() }
        barriers.append(
            Barrier(marks: asked.map { ($0, $0.sent) }, lastTick: ticks + ChannelPeer.timeoutTicks, completion: completion))
    }

    // MARK: Publishers

    /// False while publishers that can wait should do so.
    package var hasRoom: Bool { !isExpecting && !peers.values.contains { $0.isBehind } }

    /// Calls `completion`, perhaps at once, when publishing may continue. Callers resume in order.
    package func whenRoom(_ completion: @escaping () -> Void) {
        if hasRoom { completion() } else { publishers.append(completion) }
    }

    /// - Returns: the number of remote subscribers that the message was sent to.
    package func publish(_ payload: UnsafeRawBufferPointer, on channel: Topic) -> Int {
        var count = 0
        let isForSubscribers: Bool = channel.kind != .monitor
        if isForSubscribers { (publishedCount, publishedAt) = (publishedCount + 1, ticks) }
        for peer in peers.values {
            let subscribers = peer.subscribers(hearing: channel)
            guard subscribers > 0 else { continue }
            // A script can build a payload that is longer than any value.
            if peer.isFull || payload.count > Limits.valueBytesMax {
                dropped += 1
                if isForSubscribers { peer.reportGap() }
            } else {
                peer.send(.publication(channel, Array(payload)), size: channel.size + payload.count)
                if isForSubscribers { (peer.lastPublication, sentCount) = (peer.sent, sentCount + 1) }
                count += subscribers
            }
        }
        return count
    }

    /// Calls `completion`, perhaps at once, when the peers have delivered all publications so far, or have been silent. Callers resume in order.
    package func whenDelivered(_ completion: @escaping () -> Void) {
        let marks: [(peer: ChannelPeer, number: UInt64)] = peers.values.filter(\.lacksPublications).map {
            ($0, $0.markPublications())
        }
        barriers.append(
            Barrier(marks: marks, lastTick: ticks + ChannelPeer.timeoutTicks, isOfPublications: true, completion: completion))
        resumeWaiting()
    }

    /// A script or transaction may have committed, and this node will never learn of its messages.
    package func onUnknownCommit() {
        guard publishesAfterCommits else { return }
        publishedCount += 1
        for peer in peers.values { peer.reportGap() }
        onGap()
    }

    /// Whether a message of another origin may have been delivered ahead of the peer's overdue ones.
    private func mayHaveOvertaken(_ peer: ChannelPeer) -> Bool {
        ([publishedAt] + peers.values.filter { $0 !== peer }.map(\.heardAt)).contains {
            $0.map { ticks - $0 < Self.overtakingTicks } == true
        }
    }

    // MARK: Nodes that are about to link

    package var isExpecting: Bool { !expected.isEmpty }

    /// Publishers and new subscribers wait until the subscriptions of this node and of `node` are exchanged, or `ChannelPeer.timeoutTicks`.
    package func expect(_ node: NodeID) {
        expected[node] = ticks + ChannelPeer.timeoutTicks
        peers[node]?.mark()
    }

    package func stopExpecting(_ node: NodeID) {
        expected[node] = nil
        resumeWaiting()
    }

    // MARK: Inputs

    package func onLinkOpened(with node: NodeID, isGateway: Bool = false) {
        defer {
            updateIsMonitored()
            changes.onLinkChanged(isLossOfLeader: false)
        }
        let peer = ChannelPeer(node, outbox)
        peer.mayLead = !isGateway
        closePeer(node)
        peers[node] = peer
        if let before = unlinked[node], before < publishedCount { peer.reportGap() }
        unlinked[node] = nil
        if publishesAfterCommits { peer.send(.publishesAfterCommits(true), size: 0) }
        if has(.forgetSubscriptions) { return }
        for (topic, subscribers) in own.all { sendInterest(peer, topic, subscribers) }
        if expected[node] != nil { peer.mark() }
    }

    /// - Parameter silentProcess: the `process` at its other end, if the link had fallen silent.
    package func onLinkClosed(with node: NodeID, silentProcess: UInt64? = nil) {
        let mayHaveLed: Bool = peers[node]?.mayLead == true
        // Gateways vanish with their applications' machines, so only those count that have published to this node.
        if let silentProcess, mayHaveLed || peers[node]?.heardAt != nil {
            vanished[node] = (vanished[node]?.process ?? silentProcess, ticks + Self.returnTicks)
        }
        closePeer(node)
        updateIsMonitored()
        changes.onLinkChanged(isLossOfLeader: mayHaveLed)
        resumeWaiting()
    }

    private func closePeer(_ node: NodeID) {
        guard let peer = peers[node] else { return }
        peer.close()
        // Most of so many are gateways that will never return.
        if unlinked.values.count >= Self.unlinkedMax { unlinked = NodeTable() }
        (peers[node], unlinked[node]) = (nil, peer.lacksPublications ? 0 : publishedCount)
        if peer.publishesAfterCommits { onGap() }
    }

    package func onMessage(_ message: ChannelMessage, from node: NodeID) {
        guard let peer = peers[node] else { return }
        switch message {
        case .interest(let topic, let subscribers) where topic.kind == .changes:
            peer.wantsChanges = subscribers > 0
            changes.onInterest(of: peer, mayLead: mayLead)
        case .publication(let topic, let payload) where topic.kind == .changes: changes.receive(payload)
        case .interest(let topic, 0): peer.interests[topic] = nil
        case .interest(let topic, let subscribers):
            if peer.interests.size <= Self.interestBytesMax { peer.interests[topic] = Int(subscribers) }
        case .publication(let channel, let payload):
            if channel.kind != .monitor { peer.heardAt = ticks }
            payload.withUnsafeBytes { onPublication(channel, $0) }
        case .publishesAfterCommits(let does): peer.publishesAfterCommits = does
        case .overdue: if mayHaveOvertaken(peer) { onGap() }
        case .gap: if expected[node] == nil { onGap() }
        case .mark(let number): outbox.send(.channels(.heard(number)), to: node)
        case .heard(let number):
            peer.onAcknowledged(number)
            expected[node] = nil
            resumeWaiting()
        }
        if case .interest(let topic, _) = message, topic.kind == .monitor { updateIsMonitored() }
    }

    private func updateIsMonitored() {
        guard isMonitored != (subscribers(hearing: .monitor) > 0) else { return }
        isMonitored.toggle()
        onMonitoredChange()
    }

    /// Called about every 50 ms.
    package func onTick() {
        ticks += 1
        for peer in peers.values { peer.onTick() }
        for node in expected.sortedNodes where expected[node] ?? 0 <= ticks { expected[node] = nil }
        for node in vanished.sortedNodes where vanished[node]?.lastTick ?? 0 <= ticks {
            if vanished[node].take()?.process != process(node) || peers[node] == nil { onGap() }
        }
        resumeWaiting()
    }

    private func resumeWaiting() {
        while let first = barriers.first,
            ticks >= first.lastTick
                || !isExpecting && first.marks.allSatisfy({ $0.peer.acknowledged >= $0.number || $0.peer.isSilent })
        {
            _ = barriers.popFirst()
            for (peer, number) in first.marks
            where first.isOfPublications && peer.acknowledged < number && peers[peer.node] === peer {
                peer.reportOverdue()
            }
            first.completion()
        }
        // One at a time: each may fill the window again.
        while !publishers.isEmpty, hasRoom, let completion = publishers.popFirst() { completion() }
    }

    @inline(__always)
    func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
