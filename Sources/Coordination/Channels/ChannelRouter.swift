import TorcBase
import TorcModel
import TorcReplication
import TorcWire

/// Publish and subscribe between nodes: each tells all others what its clients listen to, and a message goes from the
/// publisher's node straight to those that want it. Sharded channels go the same way: by their slot's primary they would take a
/// hop more, and be lost at each change of hands.
///
/// Invariants:
/// - A message is sent to a node at most once and never passed on, so those of one publisher keep their order.
/// - What is known of a peer was said on the present link: it goes with the link, and all is told anew on the next.
/// - Nobody waits for a silent peer longer than `ChannelPeer.patience`.
package final class ChannelRouter {
    private struct Question {
        let marks: [(peer: ChannelPeer, number: UInt64)]
        let lastTick: Int
        let goOn: () -> Void
    }

    /// Of the topics of one node (`Topic.size`): all of them are told at once on a new link.
    package static let interestBytesMax = 64 * 1024 * 1024

    /// A message of another node for the subscribers here.
    package var onPublication: (Topic, UnsafeRawBufferPointer) -> Void = { _, _ in }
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
    private var questions = Deque<Question>()
    private var publishers = Deque<() -> Void>()
    private var ticks = 0
    /// Nodes whose link is about to open, each with the last tick to wait for it. Until they have said what their clients listen to,
    /// a message could miss a subscriber there, and a subscription here a publisher there.
    private var expected: NodeTable<Int> = NodeTable()
    #if DEFECTS
        package var defect: Defect?
    #endif

    package init(outbox: any Outbox) { self.outbox = outbox }

    // MARK: Subscribers

    package var hasPeers: Bool { !peers.isEmpty || isExpecting }
    package var nodes: [NodeID] { peers.sortedNodes + expected.sortedNodes }

    /// What the clients of other nodes listen to, and how many: a table for each node.
    package var interests: [TopicTable<Int>] { peers.values.map(\.interests) }

    /// How many clients of other nodes a message would be for.
    package func subscribers(hearing channel: Topic) -> Int { peers.values.reduce(0) { $0 + $1.subscribers(hearing: channel) } }

    /// So many clients of this node listen to it now.
    package func onInterest(in topic: Topic, subscribers: Int) {
        own[topic] = subscribers > 0 ? subscribers : nil
        for peer in peers.values { tell(peer, topic, subscribers) }
    }

    private func tell(_ peer: ChannelPeer, _ topic: Topic, _ subscribers: Int) {
        peer.say(.interest(topic, subscribers: UInt32(clamping: subscribers)), size: topic.size)
    }

    /// Calls `goOn` when the nodes in reach have taken up all that this one has said to them so far; perhaps at once.
    package func whenHeard(_ goOn: @escaping () -> Void) {
        let asked = peers.values.filter { !$0.isSilent }
        guard !asked.isEmpty || isExpecting, !has(.confirmSubscriptionsEarly) else { return goOn() }
        for peer in asked { peer.mark() }
        questions.append(Question(marks: asked.map { ($0, $0.said) }, lastTick: ticks + ChannelPeer.patience, goOn: goOn))
    }

    // MARK: Publishers

    /// Whether who can wait with a message may publish it now.
    package var hasRoom: Bool { !isExpecting && !peers.values.contains { $0.isBehind } }

    /// Calls `goOn` when there is room, in the order of asking; perhaps at once.
    package func whenRoom(_ goOn: @escaping () -> Void) {
        if hasRoom { goOn() } else { publishers.append(goOn) }
    }

    /// - Returns: for how many clients of other nodes it was sent.
    package func publish(_ payload: UnsafeRawBufferPointer, on channel: Topic) -> Int {
        var count = 0
        for peer in peers.values {
            let subscribers = peer.subscribers(hearing: channel)
            guard subscribers > 0 else { continue }
            // A script can build a payload that is longer than any value.
            if peer.isFull || payload.count > Limits.valueBytesMax {
                dropped += 1
            } else {
                peer.say(.publication(channel, Array(payload)), size: channel.size + payload.count)
                count += subscribers
            }
        }
        return count
    }

    // MARK: Nodes that are about to link

    package var isExpecting: Bool { !expected.isEmpty }

    /// Publishers and new subscribers wait until the subscriptions of this node and of `node` are exchanged, or `ChannelPeer.patience`.
    package func expect(_ node: NodeID) {
        expected[node] = ticks + ChannelPeer.patience
        peers[node]?.mark()
    }

    package func stopExpecting(_ node: NodeID) {
        expected[node] = nil
        release()
    }

    // MARK: Inputs

    package func onLinkOpened(with node: NodeID, features: PeerFeatures = .own) {
        defer {
            updateIsMonitored()
            changes.onLinkChanged(isLossOfLeader: false)
        }
        let peer = ChannelPeer(node, outbox)
        peer.mayLead = !features.contains(.isGateway)
        peers[node]?.close()
        peers[node] = peer
        if has(.forgetSubscriptions) { return }
        for (topic, subscribers) in own.all { tell(peer, topic, subscribers) }
        if expected[node] != nil { peer.mark() }
    }

    package func onLinkClosed(with node: NodeID) {
        let mayHaveLed: Bool = peers[node]?.mayLead == true
        peers[node]?.close()
        peers[node] = nil
        updateIsMonitored()
        changes.onLinkChanged(isLossOfLeader: mayHaveLed)
        release()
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
        case .publication(let channel, let payload): payload.withUnsafeBytes { onPublication(channel, $0) }
        case .mark(let number): outbox.send(.channels(.heard(number)), to: node)
        case .heard(let number):
            peer.onHeard(number)
            changes.onHeard(by: peer)
            expected[node] = nil
            release()
        }
        if case .interest(let topic, _) = message, topic.kind == .monitor { updateIsMonitored() }
    }

    private func updateIsMonitored() {
        guard isMonitored != (subscribers(hearing: .monitor) > 0) else { return }
        isMonitored.toggle()
        onMonitoredChange()
    }

    /// About every 50 ms.
    package func onTick() {
        ticks += 1
        for peer in peers.values { peer.onTick() }
        for node in expected.sortedNodes where expected[node] ?? 0 <= ticks { expected[node] = nil }
        release()
    }

    private func release() {
        while let first = questions.first,
            ticks >= first.lastTick || !isExpecting && first.marks.allSatisfy({ $0.peer.heard >= $0.number || $0.peer.isSilent })
        {
            _ = questions.popFirst()
            first.goOn()
        }
        // One at a time: each may fill the window again.
        while !publishers.isEmpty, hasRoom, let goOn = publishers.popFirst() { goOn() }
    }
}

extension ChannelRouter {
    @inline(__always)
    func has(_ defect: Defect) -> Bool {
        #if DEFECTS
            self.defect == defect
        #else
            false
        #endif
    }
}
