import TorcModel
import TorcWire

/// The forwarded requests that may have waited while this node stood still (docs/design/consistency.md#abandoned-requests). They are
/// held until every link has been read once more, since a coordinator's withdrawal follows its requests on the link.
///
/// Invariants:
/// - A request does not run if its withdrawal had arrived when the node went on.
/// - A link's messages keep their order, and none is held beyond the end of the next turn.
struct LateRequests {
    /// What has come on one link, from its first request on.
    struct Backlog {
        let node: NodeID
        private(set) var messages: [PeerMessage] = []

        fileprivate mutating func append(_ message: PeerMessage) { messages.append(message) }

        /// Removes the requests that are withdrawn.
        /// - Returns: their numbers.
        mutating func removeWithdrawn() -> [UInt64] {
            var withdrawn: Set<UInt64> = []
            for case .withdraw(let numbers) in messages { withdrawn.formUnion(numbers) }
            guard !withdrawn.isEmpty else { return [] }
            var removed: [UInt64] = []
            func keeps(_ number: UInt64) -> Bool {
                if withdrawn.contains(number) { removed.append(number) }
                return !withdrawn.contains(number)
            }
            messages = messages.compactMap { message in
                switch message {
                case .request(let request): keeps(request.number) ? message : nil
                case .requests(let run): .requests(run.filter(byNumber: keeps))
                default: message
                }
            }
            return removed
        }
    }

    private var backlogs: [Backlog] = []
    private var turnsLeft: Int = 0

    var isHolding: Bool { turnsLeft > 0 }
    var isEmpty: Bool { backlogs.isEmpty }

    mutating func onGap() { if isEmpty { turnsLeft = 2 } }

    /// - Returns: false if the message is to be handled now.
    mutating func hold(_ message: PeerMessage, from node: NodeID) -> Bool {
        if let index = backlogs.firstIndex(where: { $0.node == node }) {
            backlogs[index].append(message)
        } else if message.isRequest {
            backlogs.append(Backlog(node: node, messages: [message]))
        } else {
            return false
        }
        return true
    }

    mutating func take(_ node: NodeID) -> Backlog? { backlogs.firstIndex { $0.node == node }.map { backlogs.remove(at: $0) } }

    /// - Returns: the nodes whose backlogs are due.
    mutating func endTurn() -> [NodeID] {
        turnsLeft -= 1
        return isHolding ? [] : backlogs.map(\.node)
    }
}

extension PeerMessage {
    package var isRequest: Bool {
        switch self {
        case .request, .requests: true
        default: false
        }
    }
}
