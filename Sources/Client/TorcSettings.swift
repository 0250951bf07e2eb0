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
    /// The bound in bytes of all databases together that have none of their own; 0: none.
    public let maxmemory: UInt64
    /// Of the databases that have none of their own.
    public let evictionPolicy: TorcEvictionPolicy
    /// After how long a script is ended.
    public let scriptTimeLimit: Duration
    /// The databases that have settings of their own, by number.
    public let databases: [Int: TorcDatabaseSettings]
    /// The ring's parameters as `RING` takes them; empty if the node is of an earlier release.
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
            hasSingleDatabaseZero: tree[DatabaseLayout.settingName]?.text == DatabaseLayout.single.rawValue,
            maxmemory: tree["maxmemory"]?.count ?? 0,
            evictionPolicy: tree["maxmemory_policy"]?.text.flatMap(TorcEvictionPolicy.init) ?? .noEviction,
            scriptTimeLimit: .milliseconds(tree["script_time_limit_ms"]?.count ?? Parameter.Name.scriptTimeLimit.defaultValue),
            databases: Dictionary(databases) { $1 }, assignments: Self.assignments(in: tree),
            json: String(decoding: json, as: UTF8.self))
    }

    private static func assignments(in tree: JSONValue) -> [String] {
        let fields: [(Parameter.Name, String)] = [
            (.maxmemory, "maxmemory"), (.policy, "maxmemory_policy"), (.samples, "maxmemory_samples"),
            (.lfuLogFactor, "lfu_log_factor"), (.lfuDecayTime, "lfu_decay_time"), (.scriptTimeLimit, "script_time_limit_ms"),
            (.idleTimeout, "timeout"), (.keepAlive, "tcp_keepalive"), (.clusterCommands, "cluster_commands"),
        ]
        return fields.compactMap { name, field in
            (tree[field]?.count?.description ?? tree[field]?.text).map { "\(name.text)=\($0)" }
        }
    }
}

extension TorcSettings.Pin {
    init?(_ value: JSONValue?) {
        guard let value, let slot = TorcSlot(value["slot"]) else { return nil }
        self.init(slot: slot, members: value["members"]?.elements.compactMap(\.text) ?? [])
    }
}
