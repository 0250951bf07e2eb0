import TorcProtocol

/// What a change of a ring's nodes would move, as the ring computes it; the change itself does exactly that.
public struct TorcPlan: Equatable, Sendable {
    /// What a node has copies of.
    public struct Load: Equatable, Sendable {
        public let slots: UInt64
        /// Slots that it leads.
        public let leads: UInt64
        public let keys: UInt64
        public let bytes: UInt64
    }

    public struct Node: Equatable, Sendable {
        public let id: String
        public let now: Load
        public let then: Load
    }

    /// Copies of slots that one node gives up and another one gets.
    public struct Move: Equatable, Sendable {
        /// Nil: nobody gives one up.
        public let from: String?
        /// Nil: nobody gets one.
        public let to: String?
        public let copies: UInt64
        public let keys: UInt64
        public let bytes: UInt64
    }

    /// Slots that one node leads and another one is to lead.
    public struct Lead: Equatable, Sendable {
        public let from: String
        public let to: String
        public let slots: [TorcSlot]
    }

    /// Copies of slots that go to another node, and what is in them.
    public let copies: UInt64
    public let keys: UInt64
    public let bytes: UInt64
    /// About how long it takes; nil: nothing bounds the speed but the machines.
    public let seconds: UInt64?
    /// Slots of which nobody said how much they hold, and who was asked for that.
    public let unknownSlots: UInt64
    public let silent: [String]
    /// True if the ring is one shard now and would be several, which changes what applications may rely on.
    public let splitsRing: Bool
    public let nodes: [Node]
    public let moves: [Move]
    public let leaders: [Lead]
    /// All of it, as the node sent it, with the slots of each move: one JSON object.
    public let json: String

    /// Nil when `json` is no plan.
    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), let copies = tree["copies"]?.count, let nodes = tree["nodes"]?.elements,
            let moves = tree["moves"]?.elements
        else { return nil }
        self.json = String(decoding: json, as: UTF8.self)
        self.copies = copies
        keys = tree["keys"]?.count ?? 0
        bytes = tree["bytes"]?.count ?? 0
        seconds = tree["seconds"]?.count
        unknownSlots = tree["unknown_slots"]?.count ?? 0
        splitsRing = tree["splits_ring"] == .boolean(true)
        silent = tree["silent"]?.elements.compactMap(\.text) ?? []
        self.nodes = nodes.map { Node(id: $0["id"]?.text ?? "", now: Load($0, ""), then: Load($0, "_then")) }
        self.moves = moves.map {
            Move(
                from: $0["from"]?.text, to: $0["to"]?.text, copies: $0["copies"]?.count ?? 0, keys: $0["keys"]?.count ?? 0,
                bytes: $0["bytes"]?.count ?? 0)
        }
        leaders = (tree["leaders"]?.elements ?? []).map {
            Lead(from: $0["from"]?.text ?? "", to: $0["to"]?.text ?? "", slots: TorcSlot.all(in: $0["slots"]))
        }
    }
}

extension TorcPlan: RingAnswer { package static let what = "plan" }

extension TorcPlan.Load {
    fileprivate init(_ node: JSONValue, _ ending: String) {
        func count(_ name: String) -> UInt64 { node[name + ending]?.count ?? 0 }
        self.init(slots: count("slots"), leads: count("leads"), keys: count("keys"), bytes: count("bytes"))
    }
}
