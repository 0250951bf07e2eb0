import TorcAdmin
import TorcConsole
import TorcFlags
import TorcModel
import TorcUV

/// The arguments of INIT.
package struct InitOptions: Equatable {
    var folder: String = "torc-ring"
    var layout: DatabaseLayout?
    var masterName: String?
    var adds: Bool = false
    var authorityKey: String?
    var zone: String?
    private(set) var nodes: [NodeAddress] = []
    /// Those that were named without a port.
    private(set) var portless: [NodeAddress] = []

    /// In the order of their first nodes.
    var hosts: [String] {
        nodes.enumerated().filter { index, node in !nodes[..<index].contains { $0.host == node.host } }.map(\.element.host)
    }

    /// - Returns: nil if the help is wanted.
    package static func read(_ words: [[UInt8]]) throws(UsageError) -> InitOptions? {
        let set: FlagSet<InitOptions> = FlagSet(
            program: "torc INIT", summary: "writes the files of a protected ring", operands: "HOST[:PORT]…",
            flags: [
                .value("out", "FOLDER", \.folder, .text, "a new folder for the files; with -add, the ring's folder"),
                .value(
                    Parameter.layout.text, "sharded|single", \.layout, .choice(of: DatabaseLayout.choices, named: \.rawValue),
                    "where the ring keeps database 0"),
                .value("sentinel-name", "NAME", \.masterName, .text, "the master that Sentinel clients ask for"),
                .toggle("add", \.adds, "adds the machines to an existing ring"),
                .value("ca-key", "FILE", \.authorityKey, .text, "the ring's ca.key, if it is no longer in the folder"),
                .value("zone", "NAME", \.zone, .text, "the zone of the added machines"),
            ])
        // Flags end at the first operand, so each run of flags is read in turn: `-add HOST -out FOLDER`.
        var (options, rest): (InitOptions, [[UInt8]]) = (InitOptions(), words)
        while !rest.isEmpty {
            guard let (read, operands) = try set.read(rest, of: "INIT", into: options) else { return nil }
            options = read
            let addresses: ArraySlice<String> = operands.prefix { $0 == "-" || !$0.hasPrefix("-") }
            for address in addresses { try options.addNode(at: address) }
            rest = operands.dropFirst(addresses.count).map { Array($0.utf8) }
        }
        try options.check()
        return options
    }

    private mutating func addNode(at text: String) throws(UsageError) {
        guard let address = NodeAddress(text) ?? NodeAddress(text + ":8081"), address.port > 0,
            Self.isName(address.host) || Self.isIP(address.host), !["0.0.0.0", "::"].contains(address.host)
        else { throw UsageError("\(text) is not an address that other nodes can reach: write HOST, HOST:PORT or [IPv6]:PORT") }
        guard !nodes.contains(address) else {
            throw UsageError("\(address) is named twice: give each node of a machine its own port")
        }
        nodes.append(address)
        if NodeAddress(text) == nil { portless.append(address) }
    }

    private func check() throws(UsageError) {
        guard !nodes.isEmpty else {
            throw UsageError("INIT takes the address of each node: INIT \(adds ? "-add 10.0.0.4" : "10.0.0.1 10.0.0.2 10.0.0.3")")
        }
        for case (let flag, let name?) in [("-sentinel-name", masterName), ("-zone", zone)] where !Self.isName(name) {
            throw UsageError("\(flag) takes letters, digits, dots, dashes and underscores")
        }
        if adds, layout != nil || masterName != nil {
            throw UsageError("an added machine takes the ring's settings: leave out -db0 and -sentinel-name")
        }
        if !adds, authorityKey != nil || zone != nil { throw UsageError("-ca-key and -zone need -add") }
    }

    static func isIP(_ host: String) -> Bool { !host.contains("%") && SocketAddress(ip: host, port: 1) != nil }

    private static func isName(_ text: String) -> Bool {
        text.first.map { $0 != "." } == true
            && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
    }
}
