import TorcModel

/// The nodes to which there is an open link.
struct OpenLinks {
    /// The nodes of the ring, sorted.
    private(set) var nodes: [NodeID] = []
    /// Sorted.
    private(set) var gateways: [NodeID] = []
    /// True for a gateway.
    private var roles: NodeTable<Bool> = NodeTable()
    /// Whose message was the last of the present turn.
    private var speaker: NodeID?

    func contains(_ node: NodeID) -> Bool { roles[node] != nil }

    func isGateway(_ node: NodeID) -> Bool { !gateways.isEmpty && roles[node] == true }

    mutating func open(to node: NodeID, isGateway: Bool) {
        close(to: node)
        roles[node] = isGateway
        guard !isGateway else {
            return gateways.insert(node, at: gateways.firstIndex { node < $0 } ?? gateways.endIndex)
        }
        nodes.insert(node, at: nodes.firstIndex { node < $0 } ?? nodes.endIndex)
    }

    mutating func close(to node: NodeID) {
        nodes.removeAll { $0 == node }
        gateways.removeAll { $0 == node }
        roles[node] = nil
    }

    // MARK: Who speaks

    /// Nobody has said anything yet, or what came last was no message.
    mutating func endSpeech() { speaker = nil }

    /// - Returns: whether somebody else spoke before: that `node` lives is worth noting once, not with each message.
    mutating func speaks(_ node: NodeID) -> Bool {
        guard speaker != node else { return false }
        speaker = node
        return true
    }
}
