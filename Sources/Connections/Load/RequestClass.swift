import TorcRequests

/// The kind of a request, as a label for latency metrics.
enum RequestClass: String, CaseIterable {
    /// A read of one or several keys.
    case read
    case write
    /// A query about which keys exist, or which nodes hold them.
    case other

    init(_ operation: Operation) {
        switch operation {
        case .get, .query(.entries): self = .read
        case .write, .batch: self = .write
        case .lock, .crossSlot, .mirror: self = .write
        case .procedure(let procedure): self = procedure.isWrite ? .write : .read
        case .query: self = .other
        }
    }

    init(_ request: RequestView) { self = request.isWrite ? .write : .read }
}
