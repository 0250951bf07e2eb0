import TorcModel
import TorcWire

/// The peers that do not find this node at the address that it announces.
struct AddressProblems {
    private let address: NodeAddress
    private var problems: NodeTable<String> = NodeTable()

    init(of address: NodeAddress) { self.address = address }

    /// - Returns: what to log, if the report is news.
    mutating func onReport(_ report: AddressReport, from node: NodeID) -> Notice? {
        let problem: String? = report.problem.isEmpty ? nil : report.problem
        guard report.address == address, problem != problems[node] else { return nil }
        problems[node] = problem
        return warning(from: node).map(Notice.warning) ?? .info("\(node) reaches this node at \(address) now")
    }

    mutating func forget(_ node: NodeID) { problems[node] = nil }

    var warnings: [String] { problems.sortedNodes.compactMap(warning) }

    private func warning(from node: NodeID) -> String? {
        guard let problem = problems[node] else { return nil }
        return "\(node) does not reach this node at \(address), which it announces: \(problem); "
            + "start it with -advertise HOST:PORT, as other nodes reach it"
    }
}
