import TorcModel
import TorcProtocol

/// How far a node has come that leaves, and at the end who has its slots.
public struct TorcDeparture: Equatable, Sendable {
    /// Slots that have the same members.
    public struct Group: Equatable, Sendable {
        /// When the node left.
        public let members: [String]
        /// How many slots these are.
        public let copies: UInt64
        /// Whether the node gave its copies up on the word that all members are complete, with equal digests; else it had none yet.
        public let isEqual: Bool
    }

    public let id: String
    /// What the ring knows of it: active, leaving, gone and others.
    public let status: String
    /// alive, suspect or dead; nil: it is not known any more.
    public let liveness: String?
    /// Slots that it is still a member of.
    public let slotsLeft: UInt64
    /// Nil before it has left, and where the node that was asked has not heard it.
    public let proof: [Group]?
    /// All of it, as the node sent it, with the slots of each group: one JSON object.
    public let json: String

    /// Nil when `json` is none.
    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), let id = tree["id"]?.text, let status = tree["status"]?.text else { return nil }
        self.json = String(decoding: json, as: UTF8.self)
        self.id = id
        self.status = status
        liveness = tree["liveness"]?.text
        slotsLeft = tree["slots_left"]?.count ?? 0
        guard case .array(let groups)? = tree["proof"] else {
            proof = nil
            return
        }
        proof = groups.map {
            Group(
                members: $0["members"]?.elements.compactMap(\.text) ?? [], copies: $0["copies"]?.count ?? 0,
                isEqual: $0["equal"] == .boolean(true))
        }
    }
}

extension TorcDeparture: RingAnswer { package static let what = "departure" }

extension TorcClient {
    /// How far a node has come that leaves, and at the end who has its slots.
    public func departure(of node: String) async throws(TorcError) -> TorcDeparture {
        guard let id = NodeID(node) else { throw TorcError(.invalidRequest, "\(node) is no name of a node") }
        return try await answer(to: JSONRequest(.departure(id))).departure()
    }
}

extension Answer {
    /// The departure that it carries.
    package func departure() throws(TorcError) -> TorcDeparture { try told(TorcDeparture.self) }
}
