import TorcModel
import TorcWire

/// The forwarded writes that have arrived so late that their clients may have given up (docs/design/requests.md).
/// They are held until their coordinator says that it has sent all its withdrawals, and then to the end of the turn, in which more may follow.
///
/// Invariants:
/// - A late write does not run if its client had given up when the coordinator was asked, or if the coordinator never answers.
/// - A link's other messages keep their order.
struct LateRequests {
    enum Action {
        case handle
        case wait
        case askCoordinator
    }

    /// What has come on one link, from its first late write on.
    private struct Backlog {
        let node: NodeID
        var messages: [PeerMessage]
        var isAnswered: Bool = false
    }

    /// True while a message is handled that has been delayed.
    var isInputLate: Bool = false
    /// The leaders that get `withdrawalsSent` at the end of the turn, when this node has seen which clients have left.
    var askers: [NodeID] = []
    private var backlogs: [Backlog] = []

    /// False if `onMessage` would say `handle` to every message.
    var isActive: Bool { isInputLate || !backlogs.isEmpty }

    /// The nodes whose backlogs are due at the end of this turn.
    var answeredNodes: [NodeID] { backlogs.filter(\.isAnswered).map(\.node) }

    mutating func onMessage(_ message: PeerMessage, from node: NodeID) -> Action {
        guard let index = backlogs.firstIndex(where: { $0.node == node }) else {
            guard isInputLate, message.hasWrite else { return .handle }
            backlogs.append(Backlog(node: node, messages: [message]))
            return .askCoordinator
        }
        switch message {
        // Two nodes may be holding each other's messages.
        case .withdrawalQuery: return .handle
        case .withdrawalsSent: backlogs[index].isAnswered = true
        default: backlogs[index].messages.append(message)
        }
        return .wait
    }

    /// - Returns: the messages to handle, and the numbers of the requests that have been left out of them.
    mutating func release(_ node: NodeID) -> (messages: [PeerMessage], withdrawn: [UInt64]) {
        let messages: [PeerMessage] = removeBacklog(of: node)
        var numbers: Set<UInt64> = []
        for case .withdraw(let some) in messages { numbers.formUnion(some) }
        guard !numbers.isEmpty else { return (messages, []) }
        var withdrawn: [UInt64] = []
        func keeps(_ number: UInt64) -> Bool {
            if numbers.contains(number) { withdrawn.append(number) }
            return !numbers.contains(number)
        }
        let kept: [PeerMessage] = messages.compactMap { message in
            switch message {
            case .request(let request): keeps(request.number) ? message : nil
            case .requests(let run): .requests(run.filter(byNumber: keeps))
            default: message
            }
        }
        return (kept, withdrawn)
    }

    /// The requests are lost with the link. Their coordinator sends again those whose clients still wait.
    /// - Returns: the other messages, which may be the node's last.
    mutating func onLinkClosed(with node: NodeID) -> [PeerMessage] {
        askers.removeAll { $0 == node }
        return removeBacklog(of: node).filter { !$0.isRequest }
    }

    private mutating func removeBacklog(of node: NodeID) -> [PeerMessage] {
        backlogs.firstIndex { $0.node == node }.map { backlogs.remove(at: $0).messages } ?? []
    }
}

extension PeerMessage {
    fileprivate var isRequest: Bool {
        switch self {
        case .request, .requests: true
        default: false
        }
    }

    fileprivate var hasWrite: Bool {
        switch self {
        case .request(let request): request.operation.isWrite
        case .requests(let run): run.hasWrite
        default: false
        }
    }

    /// Whether the node must be told if it has been delayed.
    package var isTimeSensitive: Bool {
        switch self {
        case .request, .requests, .relay: true
        default: false
        }
    }
}
