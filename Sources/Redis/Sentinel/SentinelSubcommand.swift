/// The subcommands of SENTINEL.
enum SentinelSubcommand: String, CaseIterable {
    case address = "get-master-addr-by-name"
    case isMasterDown = "is-master-down-by-addr"
    case infoCache = "info-cache"
    case pendingScripts = "pending-scripts"
    case simulateFailure = "simulate-failure"
    case master, masters, replicas, slaves, sentinels, ckquorum, failover, myid, help
    case monitor, remove, reset, set, config, flushconfig, debug

    private static let valkeyNames: [String: SentinelSubcommand] = [
        "get-primary-addr-by-name": .address, "primary": .master, "primaries": .masters, "is-primary-down-by-addr": .isMasterDown,
    ]

    init?(name: String) {
        guard let found = Self(rawValue: name) ?? Self.valkeyNames[name] else { return nil }
        self = found
    }

    var page: CommandPage {
        let (arity, arguments, summary): (Int, String, String) =
            switch self {
            case .address: (3, "master-name", "Returns the address of a master.")
            case .isMasterDown: (6, "ip port current-epoch runid", "Says whether a master is down. It casts no vote.")
            case .infoCache: (-3, "master-name...", "Returns INFO replication for masters and their replicas.")
            case .pendingScripts: (2, "", "Returns an empty list: a failover runs no scripts.")
            case .simulateFailure: (-3, "mode...", "Not supported: kill a node, or use SENTINEL FAILOVER.")
            case .master: (3, "master-name", "Describes a master.")
            case .masters: (2, "", "Describes all masters.")
            case .replicas, .slaves: (3, "master-name", "Describes the replicas of a master.")
            case .sentinels: (3, "master-name", "Describes the other sentinels.")
            case .ckquorum: (3, "master-name", "Checks that a failover is possible.")
            case .failover: (3, "master-name", "Makes another node the master.")
            case .myid: (2, "", "Returns the id of this sentinel.")
            case .help: (2, "", "Lists the subcommands.")
            case .monitor: (6, "name ip port quorum", "Not supported: names are set with -sentinel-name.")
            case .remove: (3, "master-name", "Not supported: names are set with -sentinel-name.")
            case .reset: (3, "pattern", "Counts the masters that match. Their state is always current.")
            case .set: (-5, "master-name option value", "Accepts the values that are in force.")
            case .config: (-4, "action parameter...", "Returns settings, or accepts the values that are in force.")
            case .flushconfig: (2, "", "Does nothing: the state is on disk already.")
            case .debug: (-2, "", "Returns the timers of this sentinel.")
            }
        return CommandPage(rawValue, arity, "2.8.4", flags: "admin", takes: arguments, summary)
    }
}
