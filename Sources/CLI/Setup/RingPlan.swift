import TorcFlags
import TorcModel
import TorcUV

/// The arguments of INIT: the nodes of a new ring.
struct RingPlan: Equatable {
    var folder: String = "torc-ring"
    var layout: DatabaseLayout = .sharded
    var masterName: String = "mymaster"
    private(set) var nodes: [NodeAddress] = []

    /// In the order of their first nodes.
    var hosts: [String] {
        nodes.enumerated().filter { index, node in !nodes[..<index].contains { $0.host == node.host } }.map(\.element.host)
    }

    /// - Returns: nil if the help is wanted.
    static func read(_ words: [[UInt8]]) throws(UsageError) -> RingPlan? {
        let set: FlagSet<RingPlan> = FlagSet(
            program: "torc INIT", summary: "writes the files of a protected ring", operands: "HOST[:PORT]…",
            flags: [
                .value("out", "FOLDER", \.folder, .text, "a new folder for the files"),
                .value("db0", "sharded|single", \.layout, .name, "where the ring keeps database 0"),
                .value("sentinel-name", "NAME", \.masterName, .text, "the master that Sentinel clients ask for"),
            ])
        guard case (var plan, let operands)? = try set.read(words, of: "INIT", into: RingPlan()) else { return nil }
        guard !operands.isEmpty else { throw UsageError("INIT takes the address of each node: INIT 10.0.0.1 10.0.0.2 10.0.0.3") }
        guard isName(plan.masterName) else {
            throw UsageError("-sentinel-name takes letters, digits, dots, dashes and underscores")
        }
        for operand in operands {
            guard let address = NodeAddress(operand) ?? NodeAddress(operand + ":8081"), address.port > 0,
                isName(address.host) || isIP(address.host),
                !["0.0.0.0", "::"].contains(address.host)
            else {
                throw UsageError("\(operand) is not an address that other nodes can reach: write HOST, HOST:PORT or [IPv6]:PORT")
            }
            guard !plan.nodes.contains(address) else {
                throw UsageError("\(address) is named twice: give each node of a machine its own port")
            }
            plan.nodes.append(address)
        }
        return plan
    }

    static func isIP(_ host: String) -> Bool { !host.contains("%") && SocketAddress(ip: host, port: 1) != nil }

    private static func isName(_ text: String) -> Bool {
        text.first.map { $0 != "." } == true
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
    }

    func ids(on host: String) -> [String] { nodes.indices.filter { nodes[$0].host == host }.map(Self.id) }

    private static func id(_ index: Int) -> String { "node\(index + 1)" }

    /// A host with one node listens on all its addresses. With several, each listens on its own and is named by its systemd instance.
    func configuration(for host: String) -> String {
        var lines: [String] = ["# The ring's settings for \(host). Every flag of torc-node(8) may stand here by its name.", ""]
        let own: [NodeAddress] = nodes.filter { $0.host == host }
        let everywhere: String = host.contains(":") ? "[::]" : "0.0.0.0"
        if own.count == 1 {
            lines += [
                "id = \"\(ids(on: host)[0])\"", "addr = \"\(everywhere):\(own[0].port)\"",
                "sentinel-addr = \"\(everywhere):26379\"",
            ]
        }
        lines += [
            "db0 = \"\(layout)\"", "sentinel-name = [\"\(masterName)\"]", "", "secret-file = \"/etc/torc/ring.secret\"",
            "password-file = \"/etc/torc/password\"", "tls-cert = \"/etc/torc/node.crt\"", "tls-key = \"/etc/torc/node.key\"",
            "# tls-only = true    # refuses clients without TLS; they verify the nodes with ca.crt",
        ]
        for (index, node) in nodes.enumerated() {
            lines += ["", "[[nodes]]", "id = \"\(Self.id(index))\"", "address = \"\(node)\""]
            if own.count > 1, let rank = own.firstIndex(of: node) {
                lines.append("sentinel-addr = \"\(NodeAddress(host: host, port: UInt16(clamping: 26_379 + rank)))\"")
            }
            // Copies of a key are spread over zones, and so over machines.
            if hosts.count < nodes.count { lines.append("zone = \"machine\((hosts.firstIndex(of: node.host) ?? 0) + 1)\"") }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// For torc-backup.service.
    var backupEnvironment: String {
        """
        SERVERS=\(nodes.map(\.description).joined(separator: ","))
        TORC_CLIENT_PASSWORD_FILE=/etc/torc/password
        TORC_CLIENT_TLS_CA=/etc/torc/ca.crt
        KEEP=7

        """
    }
}
