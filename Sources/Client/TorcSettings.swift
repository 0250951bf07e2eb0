import TorcAdmin
import TorcModel
import TorcProtocol

/// What all nodes of a ring go by.
public struct TorcSettings: Equatable, Sendable {
    /// A slot that was placed by hand.
    public struct Pin: Equatable, Sendable {
        public let slot: TorcSlot
        /// First who is to lead it; the ring adds what is missing. Empty: it is placed by hand no longer.
        public let members: [String]
    }

    /// The change of the ring's history that made them; nil: nobody has made any, and each node's `-replicas` holds.
    public let change: UInt64?
    /// How many nodes are to keep each key.
    public let replicas: Int
    public let pins: [Pin]
    /// Which events of keys are published, in the letters of Redis's `notify-keyspace-events`; empty: none.
    public let keyspaceEvents: String
    /// Whether leaders answer reads under a lease, without asking another member.
    public let readLeases: Bool
    /// True if the ring was founded with `-db0 single`: all keys of database 0 are in one slot.
    public let hasSingleDatabaseZero: Bool
    /// True if the ring was founded with `-sharding never`: all keys share one log and one leader.
    public let isOneShard: Bool
    /// True if its sharding is `auto`: it is one shard while every node holds every key.
    public let shardsAutomatically: Bool
    /// The zone whose nodes are to lead; nil if none is preferred.
    public let leaderZone: String?
    /// The ids of the nodes that `DRAIN` keeps from leading.
    public let drainedNodes: [String]
    /// The bound in bytes of all databases together that have none of their own; 0: none.
    public let maxmemory: UInt64
    /// Of the databases that have none of their own.
    public let evictionPolicy: TorcEvictionPolicy
    /// After how long a script is ended.
    public let scriptTimeLimit: Duration
    /// The databases that have settings of their own, by number.
    public let databases: [Int: TorcDatabaseSettings]
    /// The parameters of the ring and then of its databases, as `RING` takes them.
    package let assignments: [String]
    /// All of it, as the node sent it: one JSON object.
    public let json: String
}

extension TorcSettings: RingAnswer {
    package static let what = "settings"

    package init?(json: [UInt8]) {
        guard let tree = JSONReader.read(json), let replicas = tree["replicas"]?.count, let pins = tree["pins"] else {
            return nil
        }
        let databases: [(Int, TorcDatabaseSettings)] = (tree["databases"]?.elements ?? []).compactMap { database in
            database["number"]?.count.map { (Int(clamping: $0), TorcDatabaseSettings(database)) }
        }
        self.init(
            change: tree["change"]?.count, replicas: Int(clamping: replicas), pins: pins.elements.compactMap { Pin($0) },
            keyspaceEvents: tree["notify_keyspace_events"]?.text ?? "", readLeases: tree["read_leases"] == .boolean(true),
            hasSingleDatabaseZero: tree[Parameter.layout.text]?.text == DatabaseLayout.single.rawValue,
            isOneShard: tree["sharding"]?.text == "never", shardsAutomatically: tree["sharding"]?.text == "auto",
            leaderZone: tree["leader_zone"]?.text, drainedNodes: tree["drained"]?.elements.compactMap(\.text) ?? [],
            maxmemory: tree["maxmemory"]?.count ?? 0,
            evictionPolicy: tree["maxmemory_policy"]?.text.flatMap(TorcEvictionPolicy.init) ?? .noEviction,
            scriptTimeLimit: .milliseconds(
                tree["script_time_limit_ms"]?.count ?? Parameter.Name.scriptTimeLimit.spec.defaultValue),
            databases: Dictionary(databases) { $1 }, assignments: Self.assignments(in: tree),
            json: String(decoding: json, as: UTF8.self))
    }

    private static func assignments(in tree: JSONValue) -> [String] {
        func assignment(_ key: Parameter.Key, in object: JSONValue) -> String? {
            switch object[key.name.spec.jsonField] {
            case nil: key.name.hasOwnField ? Parameter(key, nil).assignment : nil
            case .boolean(let isOn)?: Parameter(key, isOn ? 1 : 0).assignment
            case let value?: "\(key.text)=\(value.text ?? Parameter.resetWord)"
            }
        }
        var all: [String] = Parameter.Name.ofRing.compactMap { assignment(.init($0), in: tree) }
        for database in tree["databases"]?.elements ?? [] {
            guard let number = database["number"]?.count else { continue }
            all += Parameter.Name.ofDatabase.compactMap { assignment(.init($0, of: UInt8(clamping: number)), in: database) }
        }
        return all
    }
}

extension TorcSettings.Pin {
    init?(_ value: JSONValue?) {
        guard let value, let slot = TorcSlot(value["slot"]) else { return nil }
        self.init(slot: slot, members: value["members"]?.elements.compactMap(\.text) ?? [])
    }
}
