import TorcClient

extension TorcStatus {
    /// Why this is not a ring of exactly `ids` at rest; nil: it is.
    func unrest(expecting ids: [String]) -> String? {
        nodes.map(\.id).sorted() == ids.sorted() ? unrest : "the nodes are \(nodes.map(\.id))"
    }
}
