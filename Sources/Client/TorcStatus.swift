import TorcProtocol

/// How a ring is, as one of its nodes sees it.
public struct TorcStatus: Equatable, Sendable {
    public struct Node: Equatable, Sendable {
        public let id: String
        public let addr: String
        public let zone: String
        /// What the ring knows of it for ever: joining, active, down, leaving or gone.
        public let status: String
        /// What is seen of it now: alive, suspect or dead.
        public let liveness: String
        /// Slots that it should hold; nil, like what follows, where it did not say.
        public let targets: UInt64?
        /// Slots that it does hold.
        public let holds: UInt64?
        /// Slots that it leads and serves.
        package let leads: UInt64?
        public let keys: UInt64?
        /// Of its keys and values.
        public let bytes: UInt64?
        /// Of its program; nil if the node does not answer.
        public let version: String?
        /// The first digits of the commit that its program was built from, or nil if that is unknown.
        public let commit: String?
        /// What clients asked of it in the last ten seconds.
        public let requestsPerSecond: UInt64?
        /// In how many microseconds 99 of 100 of those were answered; nil also where there were none.
        public let p99Microseconds: UInt64?
        /// What else it says of itself in numbers, such as its connections and how many it takes.
        public let figures: [Fact]
    }

    /// Something that has not happened yet, and why.
    public struct Waiting: Equatable, Sendable {
        public let node: String
        public let what: String
        public let waitingFor: String
    }

    /// A fact about the ring as a whole.
    public struct Fact: Equatable, Sendable {
        public let name: String
        public let value: String
    }

    /// What is wrong at a node, and what to do.
    public struct Warning: Equatable, Sendable {
        public let node: String
        public let text: String
    }

    public let ring: [Fact]
    public let nodes: [Node]
    public let waiting: [Waiting]
    public let warnings: [Warning]
    /// Database 0, and those that have keys or settings or have been read.
    public let databases: [Database]
    /// What has happened, what users notice and what to do, in a few sentences.
    public let summary: String?
    /// How many more nodes may fail before some key is unavailable.
    public let failuresTolerated: UInt64?
    /// All of it, as the node sent it: one JSON object.
    public let json: String

    /// Nil when `json` is not one JSON object with at least a list of `nodes`.
    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), case .array(let nodes)? = tree["nodes"] else { return nil }
        self.json = String(decoding: json, as: UTF8.self)
        ring =
            tree["ring"]?.fields.compactMap { field in
                field.value.text.map { Fact(name: field.name, value: $0) }
            } ?? []
        self.nodes = nodes.compactMap(Node.init)
        waiting = tree["waiting"]?.elements.compactMap(Waiting.init) ?? []
        warnings = tree["warnings"]?.elements.compactMap(Warning.init) ?? []
        databases = tree["databases"]?.elements.compactMap(Database.init) ?? []
        summary = tree["summary"]?.text
        failuresTolerated = tree["slots"]?["failures_tolerated"]?.count
    }
}

extension TorcStatus: RingAnswer { package static let what = "status" }

extension TorcStatus.Node {
    /// Whether it has a copy of everything and no part in deciding anything.
    public var isReader: Bool { figures.contains { $0.name == "weight" && $0.value == "0" } }

    package func figure(_ name: String) -> String? { figures.first { $0.name == name }?.value }

    private static let named: Set = [
        "id", "addr", "zone", "status", "liveness", "targets", "holds", "leads", "keys", "bytes", "version", "commit",
        "requests_per_second", "p99_us",
    ]

    fileprivate init?(_ tree: JSONValue) {
        guard let id = tree["id"]?.text, let addr = tree["addr"]?.text else { return nil }
        self.init(
            id: id, addr: addr, zone: tree["zone"]?.text ?? "", status: tree["status"]?.text ?? "",
            liveness: tree["liveness"]?.text ?? "", targets: tree["targets"]?.count,
            holds: tree["holds"]?.count, leads: tree["leads"]?.count, keys: tree["keys"]?.count, bytes: tree["bytes"]?.count,
            version: tree["version"]?.text, commit: tree["commit"]?.text, requestsPerSecond: tree["requests_per_second"]?.count,
            p99Microseconds: tree["p99_us"]?.count,
            figures: tree.fields.compactMap { field in
                guard !Self.named.contains(field.name) else { return nil }
                return field.value.text.map { TorcStatus.Fact(name: field.name, value: $0) }
            })
    }
}

extension TorcStatus.Waiting {
    fileprivate init?(_ tree: JSONValue) {
        guard let what = tree["what"]?.text else { return nil }
        self.init(node: tree["node"]?.text ?? "", what: what, waitingFor: tree["waiting_for"]?.text ?? "")
    }
}

extension TorcStatus.Warning {
    fileprivate init?(_ tree: JSONValue) {
        guard let text = tree["warning"]?.text else { return nil }
        self.init(node: tree["node"]?.text ?? "", text: text)
    }
}
