import Glibc
import TorcAdmin
import TorcFlags
import TorcModel
import TorcServer
import TorcStorage

/// The command line of `torc-node`.
enum NodeCommand {
    static var flags: FlagSet<NodeOptions> {
        FlagSet(
            program: "torc-node", summary: "a node of a ring that stores keys and values", operands: nil,
            flags: [
                .value("id", "NAME", \.id, .nodeName, "this node's name (default: generated, saved in the data folder)"),
                .value("addr", "HOST:PORT", \.address, .address, "where to listen, TCP and UDP"),
                .value(
                    "advertise", "HOST:PORT", \.advertise, .address,
                    "the address that other nodes use, if it differs from -addr"),
                .value("join", "ADDR[,ADDR…]", \.join, .list(of: .address), "members of the ring to join"),
                .value("data", "DIR", \.data, .text, "data folder (default ./data/ID, without -id ./data/node-PORT)"),
                .value("storage", "rocksdb|memory", \.storage, .name, "where the data is kept"),
                .value(
                    "memory", "SIZE", \.memoryBytes, .bytes,
                    "memory for data; beyond it, cold keys are on disk only, and with -storage "
                        + "memory writes are refused; 0: three quarters of RAM. 1GiB is 2^30 bytes; "
                        + "1gb is 10^9 here, but 2^30 in maxmemory"),
                .value(
                    Parameter.replicas.text, "N", \.replicas, .integer(in: 1...RingSettings.replicasMax), Parameter.replicas.help),
                .value(
                    Parameter.layout.text, "sharded|single", \.layout, .choice(of: DatabaseLayout.choices, named: \.rawValue),
                    Parameter.layout.help),
                .value(
                    "sharding", "auto|always|never", \.sharding, .name,
                    "auto: a new ring has one log, as a single Redis, while every node has every key; always (and with "
                        + "-redis-cluster): every node leads a share of the slots; never: one log at any size"
                ),
                .value(
                    "cluster-commands", "auto|yes|no", \.clusterCommands, .name,
                    "whether a new ring answers CLUSTER; auto: not to libraries that only probe with it; torc RING changes it"),
                .value(
                    "ring-settings", "NAME=VALUE[,…]", \.ringSettings, .list(of: .assignment),
                    "settings that the ring has no value for yet, such as db1.maxmemory=100mb; torc RING changes them"),
                .value("fsync", "always|everysec|never", \.fsync, .name, "when a write counts as durable"),
                .value("zone", "NAME", \.zone, .zone, "copies of a key are spread over zones"),
                .value("weight", "N", \.weight, .integer(in: 1...64), "this node's relative share of keys"),
                .value(
                    "role", "member|reader|gateway", \.role, .name,
                    "a reader is a read replica of all keys, without a vote; a gateway stores nothing, and hides failovers "
                        + "from the application beside it"),
                .value("max-lag", "TIME", \.maxLag, .duration, "the maximum lag at which a read replica serves its own copy"),
                .value("evict-after", "TIME", \.evictAfter, .duration, "the delay before a dead node's keys are copied"),
                .value(
                    "leave-timeout", "TIME", \.leaveTimeout, .duration, "how long leaving may take; then the node exits with 3"),
                .value("failover-after", "TIME", \.failoverAfter, .duration, "how long silence lasts before a failover"),
                .value(
                    "transfer-rate", "SIZE", \.transferRate, .bytes,
                    "bytes per second sent to nodes that copy from this one; 0: no limit, and no pauses between slots"),
                .value(
                    "backlog", "SIZE", \.backlogBytes, .bytes,
                    "latest writes kept for nodes that were away (default a quarter of the largest shard, from 64MiB up to an "
                        + "eighth of -memory)"),
                .value(
                    "output-buffer", "SIZE", \.outputBufferBytes, .bytes,
                    "memory for unread replies; one client may use half; "
                        + "0: a quarter of RAM, at most 1GiB"),
                .value("log-level", "debug|info|warning|error", \.logLevel, .name, "what is logged to stderr"),
                .value("log-format", "text|json", \.logFormat, .name, "how it is logged"),
                .value("on-int", "leave|stop", \.onInt, .name, "what SIGINT does: hand all slots over, or keep the data"),
                .value("on-term", "leave|stop", \.onTerm, .name, "what SIGTERM does"),
                .value("sentinel-addr", "HOST:PORT", \.sentinel.address, .address, "where to answer as a Redis Sentinel"),
                .value(
                    "sentinel-name", "NAME[=DB][,…]", \.sentinel.names, .list(of: .sentinelName),
                    "master names, each for a database's leader; the same on all nodes"),
                .value(
                    "sentinel-password-file", "FILE", \.sentinel.passwordFile, .text, "the password of the Sentinel port"),
                .toggle("sentinel-tls-only", \.sentinel.tlsOnly, "refuses Sentinel clients that do not use TLS"),
                .value(
                    "client-addr", "HOST:PORT", \.sentinel.clientAddress, .address,
                    "this node's address for Sentinel clients, if it differs from the advertised one"),
                .value(
                    "sentinel-advertise", "HOST:PORT", \.sentinel.advertise, .address,
                    "this node's address in SENTINEL SENTINELS"),
                .value(
                    "readonly-port", "PORT|auto|off", \.readOnlyPort, .readOnlyPort,
                    "where to answer as a Redis replica, on the hosts of -addr; auto: any free port, if there is a Sentinel port"),
                .value(
                    "readonly-advertise", "HOST:PORT", \.readOnlyAdvertise, .address,
                    "this node's address in SENTINEL REPLICAS"),
                .toggle("redis-cluster", \.redisCluster, "replies MOVED instead of forwarding"),
                .value(
                    "http-cors", "ORIGIN", \.httpCORS, .origin,
                    "the site whose pages may read and write keys, as https://board.example"),
                .value(
                    "http-host", "NAME[,NAME…]", \.httpHosts, .list(of: .text),
                    "additional host names to accept over HTTP"),
                .toggle("http-redirect", \.httpRedirect, "replies 307 over HTTP instead of forwarding"),
                .toggle("debug-command", \.debugCommand, "serves Redis's DEBUG SLEEP, for tests"),
                .value("secret-file", "FILE", \.secretFile, .text, "the secret that all nodes share; torc secret new makes one"),
                .value("password-file", "FILE", \.passwordFile, .text, "the password that clients need, as the user default"),
                .toggle(
                    "reset-users", \.resetsUsers, "resets the user default to -password-file, with all permissions"),
                .value("tls-cert", "FILE", \.tlsCertificate, .text, "the certificate for clients that use TLS, with its chain"),
                .value("tls-key", "FILE", \.tlsKey, .text, "the private key of that certificate"),
                .value("tls-ca", "FILE", \.tlsAuthority, .text, "TLS clients must show a certificate from these authorities"),
                .toggle("tls-only", \.tlsOnly, "refuses clients that do not use TLS"),
                .toggle("insecure", \.insecure, "listen beyond this machine without a secret or without a password"),
                .value(
                    "config", "FILE", \.config, .text,
                    "a TOML file with these flags as keys; flags and TORC_… variables override it"),
                .toggle("print-config", \.printsConfig, "prints each effective setting and its source, then exits"),
            ] + settingFlags)
    }

    /// A flag for each ring setting. `-cluster-commands` is declared above, because it applies only when a ring is founded.
    private static var settingFlags: [Flag<NodeOptions>] {
        Parameter.Name.ofRing.filter { $0 != .clusterCommands }.map { name in
            let (placeholder, form): (String, ValueForm) =
                switch name.spec.type {
                case .boolean: ("true|false", .truth)
                case .bytes: ("SIZE", .quantity)
                case .integer: ("N", .number)
                case .choice: ("NAME", .text)
                case .eventClasses: ("LETTERS", .text)
                }
            return .value(
                name.text, placeholder, \.namedSettings[name], .parameter(.init(name), form),
                "\(name.spec.help); applies if the ring has no value yet")
        }
    }

    /// - Returns: the exit code.
    static func run(_ arguments: [String]) -> Int32 {
        do throws(FlagError) {
            switch try flags.parse(arguments, into: NodeOptions()) {
            case .help:
                print(flags.help(defaults: NodeOptions()))
                return 0
            case .version:
                // The package's postinst and the chart's hook read the end of this line.
                print(versionLine(of: "torc-node", NodeOptions.version) + ", peer protocol \(NodeOptions.peerProtocol)")
                return 0
            case .run(let options, _):
                return run(arguments, printsConfig: options.printsConfig)
            }
        } catch {
            NodeProgram.complain(flags.complaint(error))
            return 2
        }
    }

    private static func run(_ arguments: [String], printsConfig: Bool) -> Int32 {
        // Before the file is read: a pipe can be read once only.
        if !printsConfig { Malloc.restartWithSetting() }
        do throws(SettingsError) {
            let settings = try NodeSettings(arguments, flags) { name in getenv(name).map { String(cString: $0) } }
            var options: NodeOptions = settings.options
            options.listing = settings.listing
            guard printsConfig else { return NodeProgram.run(options) }
            print(options.listing)
            return 0
        } catch {
            NodeProgram.complain("torc-node: \(error.message)")
            return error.mayPass ? 1 : 2
        }
    }
}
