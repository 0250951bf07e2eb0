import TorcModel

/// The table of ring settings. Flags, the configuration file, CONFIG, `torc RING`, HTTP, JSON and backups all derive from it, and a test
/// compares docs/reference/settings.md with it.
///
/// To add a setting, give it a number and a row here, and read it with `Parameters.value(of:)`.
extension Parameter {
    /// In the order of listings. The numbers are on disk and on the wire: do not change them.
    package enum Name: UInt8, CaseIterable, Sendable {
        case keyEvents = 254, readLeases = 255
        case maxmemory = 1, policy = 2, samples = 3, lfuLogFactor = 4, lfuDecayTime = 5, scriptTimeLimit = 6, durability = 7
        case idleTimeout = 8, keepAlive = 9, clusterCommands = 10
        case slowLogThreshold = 11, slowLogLength = 12, latencyThreshold = 13, aclLogLength = 14, trackedKeysMax = 15
        case pipelineOrder = 16, standby = 17

        package static let ofRing: [Name] = allCases.filter { $0.spec.scope != .database }
        package static let ofDatabase: [Name] = allCases.filter { [.database, .ringAndDatabase].contains($0.spec.scope) }

        package var text: String { spec.text }

        /// True for the settings that have fields of their own in JSON, where 0 also stands for unset.
        package var hasOwnField: Bool { self == .keyEvents || self == .readLeases }

        package var spec: Spec {
            switch self {
            case .keyEvents: Spec("notify-keyspace-events", .eventClasses, 0, .ring, "which keyspace events are published")
            case .readLeases: Spec("read-leases", .boolean, 0, .ring, "whether leaders answer reads under a lease")
            case .maxmemory: Spec("maxmemory", .bytes, 0, .ringAndDatabase, "the limit for all databases together")
            case .policy: Spec("maxmemory-policy", .policy, 0, .ringAndDatabase, "what is evicted, such as allkeys-lru")
            case .samples: Spec("maxmemory-samples", .integer(1...64), 5, .ring, "keys sampled for each eviction")
            case .lfuLogFactor: Spec("lfu-log-factor", .count32, 10, .ring, "how slowly LFU counters rise")
            case .lfuDecayTime: Spec("lfu-decay-time", .count32, 1, .ring, "idle minutes before an LFU counter falls")
            case .scriptTimeLimit:
                Spec("script-time-limit", .integer(1...3_600_000), 60_000, .ring, "in milliseconds", jsonSuffix: "_ms")
            case .durability: Spec("durability", .durability, 0, .database, "when a write is acknowledged")
            case .idleTimeout: Spec("timeout", .count32, 0, .ring, "seconds before an idle Redis connection is closed")
            case .keepAlive: Spec("tcp-keepalive", .count32, 60, .ring, "seconds before a silent Redis client is probed")
            case .clusterCommands: Spec("cluster-commands", .clusterCommands, 0, .ring, "which clients may use CLUSTER")
            case .slowLogThreshold:
                Spec("slowlog-log-slower-than", .integer(-1...Int64.max), 10_000, .ringOrMemory, "in microseconds")
            case .slowLogLength: Spec("slowlog-max-len", .count64, 128, .ringOrMemory, "SLOWLOG entries per node")
            case .latencyThreshold: Spec("latency-monitor-threshold", .count64, 0, .ringOrMemory, "in milliseconds")
            case .aclLogLength: Spec("acllog-max-len", .count64, 128, .ringOrMemory, "ACL LOG entries per node")
            case .trackedKeysMax: Spec("tracking-table-max-keys", .count64, 1_000_000, .ringOrMemory, "keys per node")
            case .pipelineOrder: Spec("pipeline-order", .pipelineOrder, 0, .ring, "which commands keep their order")
            case .standby: Spec("standby", .standby, 0, .ring, "whether the ring refuses writes; torc STANDBY sets it")
            }
        }
    }

    // These two are fields of `RingSettings`, because placement needs them before the ring can store a parameter.
    package static let replicas: Spec = Spec(
        "replicas", .integer(1...Int64(RingSettings.replicasMax)), 3, .founding,
        "copies of each key in a new ring; torc REPLICAS changes it")
    package static let layout: Spec = Spec(
        "db0", .choice(DatabaseLayout.choices.map(\.rawValue)), 0, .founding,
        "where a new ring keeps database 0: in all slots, so that it can grow, or in one slot")

    package enum Scope: Sendable {
        case ring, database
        /// A database inherits the ring's value unless it has its own.
        case ringAndDatabase
        /// Nodes need not agree on it. So if the ring cannot store a CONFIG SET, the running nodes keep the value in memory.
        case ringOrMemory
        /// The founder's flag sets it, and CONFIG SET cannot change it.
        case founding
    }

    /// A row of the table.
    package struct Spec: Sendable {
        package let text: String
        package let type: ParameterType
        package let defaultValue: UInt64
        package let scope: Scope
        package let help: String
        private let jsonSuffix: String

        fileprivate init(
            _ text: String, _ type: ParameterType, _ defaultValue: UInt64, _ scope: Scope, _ help: String,
            jsonSuffix: String = ""
        ) {
            (self.text, self.type, self.defaultValue, self.scope) = (text, type, defaultValue, scope)
            (self.help, self.jsonSuffix) = (help, jsonSuffix)
        }

        package var jsonField: String { String(text.map { $0 == "-" ? "_" : $0 }) + jsonSuffix }
    }
}

extension ParameterType {
    fileprivate static let count32: ParameterType = .integer(0...Int64(Int32.max))
    fileprivate static let count64: ParameterType = .integer(0...Int64.max)
    fileprivate static let policy: ParameterType = .choice(EvictionPolicy.allCases.map(\.name))
    fileprivate static let durability: ParameterType = .choice(Durability.allCases.map(\.name))
    fileprivate static let pipelineOrder: ParameterType = .choice(PipelineOrder.allCases.map(\.rawValue))
    fileprivate static let standby: ParameterType = .choice(StandbyMode.allCases.map(\.rawValue))
    fileprivate static let clusterCommands: ParameterType = .choice(ClusterCommands.allCases.map(\.rawValue))
}
