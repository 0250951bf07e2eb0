import TorcAdmin
import TorcBase
import TorcConnections
import TorcModel
import TorcRedisServer
import TorcStorage
import TorcWire

/// What the command line of `torc-node` decides.
package struct NodeOptions {
    /// What a node is to the ring.
    package enum Role: String, CaseIterable, Sendable {
        /// Holds its share of the slots, and decides with the others.
        case member
        /// Has a copy of everything, and no say.
        case reader
        /// Holds nothing. It stands beside an application, and hides the failures of nodes from it.
        case gateway
    }

    package enum StorageKind: String, CaseIterable, Sendable { case rocksdb, memory }
    /// What a signal makes the node do.
    package enum Departure: String, CaseIterable, Sendable {
        /// Hand all slots over, then exit.
        case leave
        /// Exit and keep the data, to be back soon.
        case stop
    }

    /// Nil: made once and kept in the data folder.
    package var id: String?
    package var address = "localhost:8081"
    /// What other nodes use; nil: it follows from `address`.
    package var advertise: String?
    package var join: [String] = []
    package var data: String?
    package var storage = StorageKind.rocksdb
    /// What the entries may take of memory, in bytes; 0: by the machine's.
    package var memoryBytes = 0
    package var replicas: Int = Int(Parameter.replicas.defaultValue)
    /// Where a new ring keeps database 0.
    package var layout: DatabaseLayout = .sharded
    /// Whether a new ring divides its slots among logs.
    package var sharding: Sharding = .auto
    /// The setting `cluster-commands` of a new ring.
    package var clusterCommands: ClusterCommands = .auto
    /// Initial ring settings from flags of their own, which win over `ringSettings`. Each applies if the ring has no value for it.
    package var namedSettings: [Parameter.Name: Parameter] = [:]
    package var ringSettings: [Parameter] = []
    package var fsync = SyncPolicy.always
    package var zone = ""
    package var weight = 1
    package var role = Role.member
    /// How old what a reader shows may be.
    package var maxLag = Duration.seconds(10)
    package var evictAfter = Duration.seconds(60)
    package var leaveTimeout = Duration.seconds(600)
    package var failoverAfter = Duration.seconds(1)
    /// Bytes a second; 0: no limit, nor one for how many slots change hands.
    package var transferRate = 16 << 20
    /// Nil: by the largest shard and the memory.
    package var backlogBytes: Int?
    /// What answers that clients have not read may take of memory, in bytes; 0: by the machine's (`ClientLimits`).
    package var outputBufferBytes = 0
    package var logLevel = Logger.Level.info
    package var logFormat = Logger.Format.text
    package var onInt = Departure.leave
    package var onTerm = Departure.stop
    /// Redis clients are told which node leads a slot, and go there themselves.
    package var redisCluster = false
    /// Redis's DEBUG is served.
    package var debugCommand = false
    /// The site whose pages may do over HTTP all that a client may; nil: none.
    package var httpCORS: String?
    /// Names by which browsers may address this node besides those that the ring knows.
    package var httpHosts: [String] = []
    /// HTTP clients are told which node leads a key, and go there themselves.
    package var httpRedirect = false
    /// The file with the secret that nodes prove to each other.
    package var secretFile: String?
    /// The file with the password of the default user.
    package var passwordFile: String?
    /// What that file holds; read at the start.
    var password: [UInt8]?
    /// The default user gets all rights and that password again.
    package var resetsUsers = false
    package var tlsCertificate: String?
    package var tlsKey: String?
    /// The authorities whose certificates clients must show; nil: none is asked for.
    package var tlsAuthority: String?
    /// Clients without TLS are refused.
    package var tlsOnly = false
    package var insecure = false
    package var sentinel: SentinelOptions = SentinelOptions()
    package var readOnlyPort: ReadOnlyPort = .auto
    /// Where clients reach the read-only port; nil if that follows from the other addresses.
    package var readOnlyAdvertise: String?
    /// The file that other options come from.
    package var config: String?
    /// The options are shown, and nothing starts.
    package var printsConfig = false
    /// All options as `-print-config` shows them.
    package var listing: String = ""

    package init() {}

    package static let version = Product.version
    package static let peerProtocol: UInt16 = Hello.protocolVersion

    var parameters: Parameters { Parameters(ringSettings + namedSettings.values) }

    /// Where the data is kept: one folder a node, also where several of one machine start in one place.
    package func dataPath(port: UInt16) -> String { data ?? "./data/\(id ?? "node-\(port)")" }
}

extension NodeOptions {
    package enum Sharding: String, CaseIterable, Sendable {
        case auto, always, never
    }

    /// What the flags `-db0`, `-sharding` and `-redis-cluster` come to.
    var foundingLayout: DatabaseLayout {
        layout == .single ? .single : sharding == .never ? .oneShard : sharding == .auto && !redisCluster ? .auto : .always
    }
}
