import TorcRequests

extension Outcome {
    /// Why an operation on an internal record failed.
    package var reason: String {
        switch self {
        case .busy(let reason), .full(let reason): reason
        default: unavailability ?? "their slot gave an answer of another kind"
        }
    }
}
