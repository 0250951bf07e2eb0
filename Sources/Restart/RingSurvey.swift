import TorcClient

/// A ring as all its sides see it. Nodes of different peer protocols take each other for dead, so no single status shows them all.
struct RingSurvey {
    /// In the order in which they were fetched. There is one for a ring that is not partitioned.
    var views: [TorcStatus]

    /// The latest that a node has said of itself; nil if it answers in no view.
    func node(_ id: String) -> TorcStatus.Node? {
        views.reversed().lazy.compactMap { $0.nodes.first { $0.id == id && $0.answers } }.first
    }

    private var ids: [String] { Set(views.flatMap { $0.nodes.map(\.id) }).sorted() }

    var running: [TorcStatus.Node] { ids.compactMap(node) }

    var absent: [TorcStatus.Node] { views.first?.nodes.filter { node($0.id) == nil } ?? [] }

    /// A view in which all running nodes answer.
    var wholeView: TorcStatus? {
        let count: Int = running.count
        return views.last { $0.nodes.count(where: \.answers) == count }
    }

    /// Each gateway connects to all nodes.
    var gatewayCount: Int { running.compactMap { $0.figure("gateways").flatMap { Int($0) } }.max() ?? 0 }

    /// Says which nodes are behind in their peer protocol, and what to do; nil if all speak the same.
    var protocolConflict: String? {
        let nodes: [TorcStatus.Node] = running
        let latest: Int? = nodes.map(\.peerProtocol).max()
        let behind: [String] = nodes.filter { $0.peerProtocol != latest }.map(\.id)
        guard !behind.isEmpty else { return nil }
        let ahead: [String] = nodes.map(\.id).filter { !behind.contains($0) }
        return "\(ahead.joined(separator: ", ")) \(ahead.count == 1 ? "speaks" : "speak") a newer peer protocol than "
            + "\(behind.joined(separator: ", ")), so they refuse each other. "
            + "Upgrade the rest at once with -all -only \(behind.joined(separator: ","))"
    }

    /// Why `old` does not count as restarted; nil if it runs with a new start time.
    func obstacle(afterRestarting old: TorcStatus.Node) -> String? {
        guard let node = node(old.id) else { return "\(old.id) is not back" }
        return node.figure("started_at_ms") == old.figure("started_at_ms") ? "the command has not restarted \(old.id)" : nil
    }
}
