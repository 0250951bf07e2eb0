import TorcConsole
import TorcCrypto
import TorcModel

/// What the torc.toml files of a ring have in common: its settings and its nodes.
struct RingPlan {
    struct Node {
        let id: String
        let address: NodeAddress
        let zone: String?
    }

    private static let title: String = "# The ring's settings for "
    /// Top-level keys that another machine must not inherit.
    private static let machineKeys: Set<String> = [
        "id", "addr", "advertise", "client-addr", "sentinel-addr", "sentinel-advertise", "readonly-port", "readonly-advertise",
        "zone", "weight", "role",
    ]

    /// Lines of TOML: the top-level settings, then all tables but `[[nodes]]`.
    private var settings: [String] = []
    private(set) var nodes: [Node] = []
    /// Of a machine's first node.
    private var (sentinelPort, readOnlyPort): (Int, Int) = (26_379, 26_479)

    init(layout: DatabaseLayout, masterName: String) {
        settings = layout == .single ? ["db0 = \"single\""] : []
        settings += [
            "sentinel-name = [\"\(masterName)\"]",
            "cluster-commands = \"no\"    # so that no client takes the ring for a Redis Cluster", "",
            "secret-file = \"/etc/torc/ring.secret\"",
            "password-file = \"/etc/torc/password\"", "tls-cert = \"/etc/torc/node.crt\"", "tls-key = \"/etc/torc/node.key\"",
            "# tls-only = true    # refuses clients without TLS; they verify the nodes with ca.crt",
        ]
    }

    /// Reads a file that INIT wrote. It goes by lines, so that the operator's later settings and comments carry over unchanged.
    init(reading file: PrivateFile) throws(PrivateFile.Failure) {
        var own: [String: String] = [:]
        var entries: [[String: String]] = []
        var isInNode: Bool = false
        for line in try file.text().split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
            let bare: String = String(line.prefix { $0 != "#" }.filter { !$0.isWhitespace && $0 != "\"" && $0 != "'" })
            let key: String = String(bare.prefix { $0 != "=" })
            let value: String = String(bare.dropFirst(key.count + 1))
            if key.hasPrefix("[") { isInNode = key == "[[nodes]]" }
            if key == "[[nodes]]" {
                entries.append([:])
            } else if isInNode {
                entries[entries.count - 1][key] = value
            } else if Self.machineKeys.contains(key) {
                own[key] = value
            } else if !line.hasPrefix(Self.title), !(line.isEmpty && settings.isEmpty) {
                settings.append(String(line))
            }
        }
        while settings.last == "" { settings.removeLast() }
        for entry in entries {
            guard let id = entry["id"], let address = entry["address"].flatMap({ NodeAddress($0) }) else { break }
            nodes.append(Node(id: id, address: address, zone: entry["zone"] ?? (id == own["id"] ? own["zone"] : nil)))
        }
        let first: [String: String] = entries.first { $0["sentinel-addr"] != nil } ?? own
        sentinelPort = first["sentinel-addr"].flatMap { NodeAddress($0) }.map { Int($0.port) } ?? sentinelPort
        readOnlyPort = first["readonly-port"].flatMap { UInt16($0) }.map(Int.init) ?? readOnlyPort
        guard !nodes.isEmpty, nodes.count == entries.count else {
            throw file.failure("list each node under [[nodes]], with its id and address")
        }
    }

    func nodes(on host: String) -> [Node] { nodes.filter { $0.address.host.lowercased() == host.lowercased() } }

    /// Learns the nodes that only another machine's file lists.
    mutating func merge(_ other: RingPlan) {
        for node in other.nodes where !nodes.contains(where: { $0.id == node.id }) { nodes.append(node) }
    }

    /// Gives each new node the next id. Where nodes share machines, each machine is a zone, which keeps the copies of a key apart.
    mutating func add(_ options: InitOptions) throws(UsageError) {
        let zones: [String] = nodes.compactMap(\.zone)
        let sharesMachines: Bool = options.hosts.count < options.nodes.count
        if let known = options.hosts.flatMap(nodes(on:)).first {
            throw UsageError("\(known.address.host) is in the ring already, as \(known.id); name a new machine")
        }
        if !nodes.isEmpty, zones.isEmpty, sharesMachines, options.zone == nil {
            throw UsageError("the ring has no zones, so one machine could get two copies of a key; add one node on each machine")
        }
        if options.zone == nil, let named = zones.first(where: { Self.lastNumber(of: "machine", in: [$0]) == 0 }) {
            throw UsageError("the ring has zones such as \(named); name the new machine's with -zone")
        }
        let usualPort: UInt16? = nodes.first?.address.port
        for given in options.nodes {
            let address: NodeAddress = NodeAddress(
                host: given.host, port: options.portless.contains(given) ? usualPort ?? given.port : given.port)
            guard !nodes.contains(where: { $0.address == address }) else {
                throw UsageError("\(address) is named twice: give each node of a machine its own port")
            }
            let machine: Int = Self.lastNumber(of: "machine", in: zones) + 1 + (options.hosts.firstIndex(of: address.host) ?? 0)
            let zone: String? = options.zone ?? (sharesMachines || !zones.isEmpty ? "machine\(machine)" : nil)
            nodes.append(Node(id: "node\(Self.lastNumber(of: "node", in: nodes.map(\.id)) + 1)", address: address, zone: zone))
        }
    }

    private static func lastNumber(of prefix: String, in names: [String]) -> Int {
        Int(names.filter { $0.hasPrefix(prefix) }.compactMap { UInt32($0.dropFirst(prefix.count)) }.max() ?? 0)
    }

    /// A host with one node listens on all its addresses. With several, each listens on its own and is named by its systemd instance.
    func configuration(for host: String) -> String {
        var lines: [String] = ["\(Self.title)\(host). Every flag of torc-node(8) may stand here by its name.", ""]
        let own: [Node] = nodes(on: host)
        if own.count == 1 {
            let everywhere: NodeAddress = NodeAddress(host: host.contains(":") ? "::" : "0.0.0.0", port: own[0].address.port)
            lines += ["id = \"\(own[0].id)\"", "addr = \"\(everywhere)\""] + sentinelPorts(on: everywhere.host, rank: 0)
        }
        lines += settings
        for node in nodes {
            lines += ["", "[[nodes]]", "id = \"\(node.id)\"", "address = \"\(node.address)\""]
            if own.count > 1, let rank = own.firstIndex(where: { $0.id == node.id }) {
                lines += sentinelPorts(on: host, rank: rank)
            }
            if let zone = node.zone { lines.append("zone = \"\(zone)\"") }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private func sentinelPorts(on host: String, rank: Int) -> [String] {
        [
            "sentinel-addr = \"\(NodeAddress(host: host, port: UInt16(clamping: sentinelPort + rank)))\"",
            "readonly-port = \(readOnlyPort + rank)",
        ]
    }

    /// For torc-backup.service.
    var backupEnvironment: String {
        """
        SERVERS=\(nodes.map(\.address.description).joined(separator: ","))
        TORC_CLIENT_PASSWORD_FILE=/etc/torc/password
        TORC_CLIENT_TLS_CA=/etc/torc/ca.crt
        KEEP=7

        """
    }
}
