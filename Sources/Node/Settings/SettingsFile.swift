import TorcFlags
import TorcModel
import TorcServer

/// The file that `-config` names: settings by the names of their flags, and under `[[nodes]]` the nodes of a ring.
struct SettingsFile {
    static let nodesKey = "nodes"

    let path: String
    private(set) var settings: [FileSetting] = []
    private(set) var nodes: [ListedNode] = []
    private let keys: [SettingKey]

    /// - Parameter flags: those that may stand in the file.
    init(_ path: String, flags: [Flag<NodeOptions>]) throws(SettingsError) {
        try self.init(path, bytes: SettingsText.read(path), flags: flags)
    }

    init(_ path: String, bytes: [UInt8], flags: [Flag<NodeOptions>]) throws(SettingsError) {
        self.path = path
        keys = flags.map { SettingKey(name: $0.name, flag: $0) }
        let entries: [TOMLEntry]
        do throws(TOMLError) {
            entries = try TOMLDocument.read(bytes)
        } catch {
            throw SettingsError(
                in: path, at: error.place, SyntaxAdvice.of(error, in: bytes, keys: keys + nodeKeys) ?? error.reason)
        }
        for entry in entries {
            if entry.key == SettingsFile.nodesKey {
                try readNodes(entry)
            } else if entry.key == ListedDatabases.key {
                try readDatabases(entry)
            } else if let key = keys.first(where: { $0.name == entry.key }) {
                settings.append(try setting(entry, key))
            } else {
                throw unknown(entry)
            }
        }
        if let join = settings.first(where: { $0.name == "join" }), !nodes.isEmpty {
            throw SettingsError(in: path, at: join.place, "join and [[nodes]] both say who is in the ring: keep one of them")
        }
    }

    private var nodeKeys: [SettingKey] {
        ListedNode.keys.compactMap { name, flag in
            keys.first { $0.name == flag }.map { SettingKey(name: name, flag: $0.flag) }
        }
    }

    private func setting(_ entry: TOMLEntry, _ key: SettingKey) throws(SettingsError) -> FileSetting {
        FileSetting(name: key.flag.name, text: try key.text(of: entry.value, in: path), place: entry.place)
    }

    private func unknown(_ entry: TOMLEntry) -> SettingsError {
        let name = Shown.text(entry.key)
        if case .table = entry.value.content {
            return SettingsError(
                in: path, at: entry.place,
                "there is no table [\(name)]: settings stand above all tables, and each node under [[nodes]]")
        }
        return SettingsError(
            in: path, at: entry.place, "unknown key \(name)\(SettingsFile.advice(entry.key, among: keys.map(\.name)))")
    }

    private static func advice(_ written: String, among names: [String]) -> String {
        if let name = Nearest.name(to: written, among: names) { return "; the nearest is \(name)" }
        return names.count > 8 ? "; torc-node -help shows all" : "; there are \(names.joined(separator: ", "))"
    }

    /// Adds them to what `ring-settings` says, which stands above all tables and so has been read.
    private mutating func readDatabases(_ entry: TOMLEntry) throws(SettingsError) {
        let listed: [String] = try ListedDatabases(entry, in: path).parameters.map(\.assignment)
        let items: [String] = settings.filter { $0.name == ListedDatabases.flag }.map(\.text) + listed
        settings.append(FileSetting(name: ListedDatabases.flag, text: items.joined(separator: ","), place: entry.place))
    }

    // MARK: Nodes

    private mutating func readNodes(_ entry: TOMLEntry) throws(SettingsError) {
        guard case .list(let elements) = entry.value.content else {
            throw SettingsError(in: path, at: entry.place, "each node stands under a line [[nodes]], in two pairs of brackets")
        }
        for element in elements {
            guard case .table(let entries) = element.content else {
                throw SettingsError(in: path, at: element.place, "a node has keys of its own: id and address")
            }
            nodes.append(try node(entries, at: element.place))
        }
        try checkThatNodesDiffer()
    }

    private func node(_ entries: [TOMLEntry], at place: TOMLPlace) throws(SettingsError) -> ListedNode {
        var found: [FileSetting] = []
        for entry in entries {
            guard let key = nodeKeys.first(where: { $0.name == entry.key }) else { throw unknownOfNode(entry) }
            found.append(try setting(entry, key))
        }
        guard let id = found.first(where: { $0.name == "id" }) else {
            throw SettingsError(in: path, at: place, "this node has no id: id = \"server1\"")
        }
        guard let address = found.first(where: { $0.name == "addr" }) else {
            throw SettingsError(in: path, at: place, "\(id.text) has no address: address = \"10.0.0.1:8081\"")
        }
        guard let reached = NodeAddress(address.text), reached.port != 0 else {
            throw SettingsError(in: path, at: address.place, "others can't reach \(id.text) at \(Shown.text(address.text))")
        }
        return ListedNode(id: id.text, address: reached, place: place, settings: found)
    }

    private func unknownOfNode(_ entry: TOMLEntry) -> SettingsError {
        let name = Shown.text(entry.key)
        let isElsewhere = keys.contains { $0.name == entry.key } && !ListedNode.keys.contains { $0.flag == entry.key }
        return SettingsError(
            in: path, at: entry.place,
            isElsewhere
                ? "\(name) is no setting of one node: write it above the first [[nodes]]"
                : "unknown key \(name) of a node\(SettingsFile.advice(entry.key, among: nodeKeys.map(\.name)))")
    }

    private func checkThatNodesDiffer() throws(SettingsError) {
        var ids: [String: ListedNode] = [:]
        var addresses: [NodeAddress: ListedNode] = [:]
        for node in nodes {
            if let other = ids.updateValue(node, forKey: node.id) {
                throw clash(node, "id", "\(node.id) is the node of line \(other.place.line) too: each has an id of its own")
            }
            if let other = addresses.updateValue(node, forKey: ListedNode.plain(node.address)) {
                throw clash(
                    node, "addr",
                    "\(node.address) is \(other.id)'s address too, line \(other.place.line): each has one of its own")
            }
        }
    }

    private func clash(_ node: ListedNode, _ name: String, _ message: String) -> SettingsError {
        SettingsError(in: path, at: node.settings.first { $0.name == name }?.place ?? node.place, message)
    }
}
