/// Why a node is degraded. The numbers are in STATUS and the metrics: do not change them.
package enum Degradation: Int64, CaseIterable, Sendable {
    case slow = 1
    case stuckDisk = 2
    case full = 3

    /// The name of the figure in a node's status.
    package static let figure: String = "degraded"

    package var cause: String {
        switch self {
        case .slow: "it answers the other nodes late"
        case .stuckDisk: "its disk does not finish syncs"
        case .full: "it is out of space"
        }
    }

    /// Whether the node still counts towards the majority of a write.
    package var acknowledges: Bool { self == .slow }

    /// What to check.
    package var suspects: String {
        switch self {
        case .slow: "network, CPU limit and swap"
        case .stuckDisk: "disk"
        case .full: "free space"
        }
    }

    package var warning: String { "it is degraded, because \(cause): check its \(suspects)" }
}
