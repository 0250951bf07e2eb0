import TorcModel

/// What a request does, for who compares how long they take.
enum RequestClass: String, CaseIterable {
    /// Of what is under one key or several.
    case read
    case write
    /// Of which keys there are, and who has them.
    case other

    init(_ operation: Operation) {
        switch operation {
        case .get, .query(.entries): self = .read
        case .write, .batch: self = .write
        case .relocation, .crossSlot: self = .write
        case .procedure(let procedure): self = procedure.isWrite ? .write : .read
        case .query: self = .other
        }
    }

    init(_ request: RequestView) { self = request.isWrite ? .write : .read }
}
