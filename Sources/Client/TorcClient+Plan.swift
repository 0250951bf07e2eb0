import TorcAdmin
import TorcModel
import TorcProtocol

extension TorcClient {
    /// What moves in the ring now: nothing, where it is at rest.
    public func plan() async throws(TorcError) -> TorcPlan { try await plan(.none) }

    /// What would move if a node came.
    /// - Parameters:
    ///   - node: an id that the ring does not have.
    ///   - weight: 1 to 64.
    public func plan(joining node: String, weight: Int = 1, zone: String = "") async throws(TorcError) -> TorcPlan {
        try await plan(.join(try Self.id(node), weight: weight, zone: zone))
    }

    /// What would move if a node left.
    public func plan(leaving node: String) async throws(TorcError) -> TorcPlan { try await plan(.leave(try Self.id(node))) }

    static func id(_ name: String) throws(TorcError) -> NodeID {
        guard let node = NodeID(name) else { throw TorcError(.invalidRequest, "\(name) is no name of a node") }
        return node
    }

    func plan(_ change: RingChange) async throws(TorcError) -> TorcPlan {
        try await answer(to: JSONRequest(.plan(change))).plan()
    }
}

extension Answer {
    /// The plan that it carries.
    package func plan() throws(TorcError) -> TorcPlan { try told(TorcPlan.self) }
}
