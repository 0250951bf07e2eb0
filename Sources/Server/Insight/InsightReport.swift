import TorcConnections
import TorcModel
import TorcProtocol
import TorcRequests

/// A report that is made of the answers of all nodes.
protocol InsightReport {
    static var question: InsightQuestion { get }

    /// - Parameter answers: of the nodes that have answered. Their rows are not to be trusted.
    init(_ answers: [NodeID: [ReplyRow]])

    /// False if the nodes have only just begun to measure, so that it is worth asking again shortly.
    var isSettled: Bool { get }

    func write(to text: inout JSONObject, for visibility: KeyVisibility)
}
