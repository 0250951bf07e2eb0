/// Commands of Redis that Torc does not have: what is not there, and where the manual says what is.
enum Unsupported {
    private static let manual = "docs/reference/differences.md#what-is-not-there"
    private static let noModules: String = "Torc loads no modules"

    private static let families: [(names: String, reason: String)] = [
        ("pfdebug pfselftest", "of HyperLogLog Torc has PFADD, PFCOUNT and PFMERGE"),

        ("migrate", "Torc sends no keys to other servers; use DUMP here and RESTORE there"),
        ("bgrewriteaof", "a node shortens its log by itself"),
        ("shutdown", "a node of Torc is ended by a signal"),
        ("failover replicaof slaveof psync", "the nodes of a ring copy and take over by themselves"),
        ("sentinel", "a node answers as a Sentinel on the port of -sentinel-addr"),
    ]

    private static let beneath: [(container: String, names: String, reason: String)] = [
        ("script", "debug", "Torc has no debugger for scripts"),
        ("memory", "malloc-stats purge", "MEMORY STATS and INFO memory say what there is"),
        ("module", "load loadex unload", noModules),
        ("latency", "doctor graph", "LATENCY LATEST and HISTORY are there, and histograms at /metrics"),
        (
            "cluster",
            """
            addslots addslotsrange bumpepoch count-failure-reports delslots delslotsrange failover flushslots forget meet \
            replicas replicate reset saveconfig set-config-epoch setslot slaves
            """, "the nodes of a ring share the slots by themselves"
        ),
    ]

    private static let reasons: [String: String] = {
        var reasons: [String: String] = [:]
        for family in families {
            for name in family.names.split(separator: " ") { reasons[String(name)] = family.reason }
        }
        for family in beneath {
            for name in family.names.split(separator: " ") { reasons["\(family.container)|\(name)"] = family.reason }
        }
        return reasons
    }()

    /// What follows Redis's words; nil: Redis has no such command either.
    /// - Parameter name: in lower case; beneath another command with its name: `script|debug`.
    static func reason(_ name: String) -> String? {
        // Commands of modules have a name such as JSON.SET.
        let isOfModule = !name.contains("|") && name.split(separator: ".", omittingEmptySubsequences: false).count == 2
        guard let reason = reasons[name] ?? (isOfModule ? noModules : nil) else { return nil }
        return "(\(reason): \(manual))"
    }

    static func subcommand(_ name: ArraySlice<UInt8>, of container: String) -> RedisFault {
        let fault = RedisFault.unknownSubcommand(name, of: container.uppercased())
        guard let reason = reason("\(container)|\(name.text.lowercased())") else { return fault }
        return RedisFault(bytes: fault.bytes + Array(" \(reason)".utf8))
    }

}
