import TorcBase
import TorcModel
import TorcReplication
import TorcRequests
import TorcWire

/// Carries results back to the coordinator that asked. Short answers for one node leave together at the end of the turn.
///
/// This node's own coordinator gets its responses in `deliverLocal`, not while it is submitting a request.
package final class Responder: ReplicatorAccess {
    /// The short answers that the current turn has for one connection.
    final class Buffer {
        fileprivate let origin: Origin
        fileprivate let node: NodeID
        fileprivate var responses: ResponseRun = ResponseRun()

        fileprivate init(_ origin: Origin, _ node: NodeID) { (self.origin, self.node) = (origin, node) }
    }

    /// A message is sent once its values take this much.
    static let answerBytesMax: Int = 1024 * 1024

    /// It outlives every turn.
    package unowned(unsafe) var coordinator: (any LocalCoordinator)?
    private var localResponses: Deque<ForwardedResponse> = Deque()
    private var localRun: ResponseRun = ResponseRun()
    private var endedGroups: [(ReadGroup, ReadGroup.End)] = []
    /// Indexed by `Origin.peerIndex`.
    private var buffers: [Buffer?] = []
    /// The buffers that have responses.
    private var answering: [Buffer] = []

    package let replicator: Replicator

    init(_ replicator: Replicator) { self.replicator = replicator }

    var hasWork: Bool { !localResponses.isEmpty || !localRun.isEmpty || !endedGroups.isEmpty || !answering.isEmpty }

    func respond(_ result: ForwardedResponse.Result, to number: UInt64, at origin: Origin) {
        guard origin != .coordinator else { return localResponses.append(ForwardedResponse(number: number, result: result)) }
        guard let node = replicator.peers[origin]?.member?.node else { return }
        send(.response(ForwardedResponse(number: number, result: result)), to: node)
    }

    func answer(_ write: WaitingWrite) {
        if write.isOfCommandView,
            write.showReply({ reply in gather(for: write.origin) { $0.append(.reply(reply), to: write.number) } })
        {
            return
        }
        guard let sum = write.answer.plain, gather(for: write.origin, { $0.append(write, sum: sum) }) else {
            return respond(.outcome(write.outcome), to: write.number, at: write.origin)
        }
    }

    /// Answers a read that ran in place. `sendIfMany` has to follow.
    func answer(_ found: AnswerView, number: UInt64, to peer: Buffer) {
        if peer.responses.isEmpty { answering.append(peer) }
        peer.responses.append(found, to: number)
    }

    /// - Returns: false if the node is gone.
    @discardableResult
    @inline(__always)
    private func gather(for origin: Origin, _ append: (inout ResponseRun) -> Void) -> Bool {
        if origin == .coordinator {
            append(&localRun)
        } else {
            guard let peer = buffer(for: origin) else { return false }
            if peer.responses.isEmpty { answering.append(peer) }
            append(&peer.responses)
        }
        return true
    }

    /// Calls `end` before the turn is over.
    func endSoon(_ group: ReadGroup, _ end: ReadGroup.End) { endedGroups.append((group, end)) }

    /// Tells the coordinator whether the reads of the group hold.
    func end(_ group: ReadGroup, _ end: ReadGroup.End) {
        switch end {
        case _ where group.origin == .coordinator: coordinator?.onEnd(of: group, end)
        case .confirmed: if let node = replicator.peers[group.origin]?.member?.node { send(.responses(group.answers), to: node) }
        case .void: for item in group.items { respond(.again, to: item.number, at: group.origin) }
        // Its coordinator has given them up.
        case .expired: break
        }
    }

    // MARK: Sending

    /// Nil if the connection has closed.
    @inline(__always)
    func buffer(for origin: Origin) -> Buffer? {
        let index: Int = origin.peerIndex
        if index < buffers.count, let known = buffers[index], known.origin == origin { return known }
        return makeBuffer(for: origin)
    }

    private func makeBuffer(for origin: Origin) -> Buffer? {
        guard let node = replicator.peers[origin]?.member?.node else { return nil }
        while buffers.count <= origin.peerIndex { buffers.append(nil) }
        buffers[origin.peerIndex] = Buffer(origin, node)
        return buffers[origin.peerIndex]
    }

    /// An answer must not leave on a later connection than its request came on.
    func onSessionClosed(with node: NodeID) {
        for index in buffers.indices where buffers[index]?.node == node { buffers[index].take()?.responses.removeAll() }
    }

    func deliverLocal() {
        for _ in 0..<localResponses.count {
            if let response = localResponses.popFirst() { coordinator?.onResponse(response, from: me.node) }
        }
        if !localRun.isEmpty { coordinator?.onResponses(exchange(&localRun, with: ResponseRun()), from: me.node) }
        if !endedGroups.isEmpty { for (group, result) in exchange(&endedGroups, with: []) { end(group, result) } }
    }

    @inline(__always)
    func sendIfMany(responsesTo peer: Buffer) { if peer.responses.size > Self.answerBytesMax { sendResponses(to: peer) } }

    func sendResponses() {
        guard !answering.isEmpty else { return }
        for peer in answering where !peer.responses.isEmpty { sendResponses(to: peer) }
        answering.removeAll(keepingCapacity: true)
    }

    private func sendResponses(to peer: Buffer) {
        send(.responses(peer.responses), to: peer.node)
        peer.responses.removeAll()
    }

    // MARK: Refusals

    var failureReason: String {
        "node \(me) no longer trusts its disk: \(failure?.message ?? "")"
    }
}

/// The coordinator on this node, as serving sees it.
package protocol LocalCoordinator: AnyObject {
    func onResponse(_ response: ForwardedResponse, from node: NodeID)
    func onResponses(_ run: ResponseRun, from node: NodeID)
    func onEnd(of group: ReadGroup, _ end: ReadGroup.End)
    /// The blocking command with that number could be served now.
    func onWake(_ number: UInt64)
    /// The leader of a new epoch waits for this node's blocked commands.
    func onRollCall(for configuration: Configuration, from leader: NodeID)
}
