import TorcProtocol
import TorcServing
import TorcWire

extension StatusReport {
    /// One JSON object without white space, its fields always in this order (docs/using/json.md).
    var jsonText: [UInt8] {
        var text: JSONObject = JSONObject()
        text.addObject("ring", ring) { ring, object in
            object.add("id", ring.description)
            object.add("replicas", replicas)
            object.add("nodes", nodes.count)
            if let shards { object.add("shards", shards) }
            if let leader { object.add("leader", leader.text) }
            protection.write(to: &object)
        }
        text.addObjects("nodes", nodes, write)
        text.addObjects("waiting", itemsOfAllNodes(\.waiting)) { waiting, object in
            object.add("node", waiting.node)
            object.add("what", waiting.item.what)
            object.add("waiting_for", waiting.item.waitingFor)
        }
        let ringWarnings: [String] = [redundancy.warning, machineWarning, protection.warning].compactMap(\.self)
        let warnings: [(node: String, item: String)] = ringWarnings.map { ("", $0) } + itemsOfAllNodes(\.notes.warnings)
        text.addObjects("warnings", warnings) { warning, object in
            object.add("node", warning.node)
            object.add("warning", warning.item)
        }
        text.addObject("slots", redundancy) { slots, object in
            object.add("under_replicated", slots.underReplicated)
            object.add("without_majority", slots.withoutMajority)
            object.add("copies_min", slots.copiesMin)
            object.add("failures_tolerated", slots.failuresTolerated)
        }
        if let keys = AffectedKeys(nodes.compactMap(\.status)) { text.addObject("affected_keys", keys) { $0.write(to: &$1) } }
        text.addObjects("databases", databases) { $0.write(to: &$1) }
        text.add("summary", summary)
        return text.closed
    }

    private func itemsOfAllNodes<Item>(_ items: (NodeStatus) -> [Item]) -> [(node: String, item: Item)] {
        nodes.flatMap { node in (node.status.map(items) ?? []).map { (node.record.node.text, $0) } }
    }

    private func write(_ node: Node, to object: inout JSONObject) {
        func add(_ name: String, _ number: (some BinaryInteger)?) {
            object.add(field: name, number.map { .number("\($0)") } ?? .null)
        }
        object.add("id", node.record.node.text)
        object.add("addr", node.record.address.description)
        object.add("zone", node.record.zone)
        object.add("status", node.record.statusName)
        object.add("liveness", node.liveness.name)
        add("targets", node.targets)
        add("holds", node.status?.holds)
        add("leads", node.status?.leads)
        add("keys", node.status?.keys)
        add("bytes", node.status?.bytes)
        add("keys_led", node.status.map(Self.keysLed))
        add("weight", node.record.weight)
        let build: [String] = (node.status?.notes.version ?? "").split(separator: "+", maxSplits: 1).map { String($0) }
        object.add("version", build.first)
        object.add("commit", build.dropFirst().first)
        let figures: [StatusNotes.Figure] = node.status?.notes.figures ?? []
        for figure in figures where !AffectedKeys.isFigure(figure) { add(figure.name, figure.value) }
        for name in Self.alwaysThere where !figures.contains(where: { $0.name == name }) { object.add(field: name, .null) }
    }

    /// In all databases. `NodeStatus.keysLed` covers only a sharded database 0, and is the more exact count of that.
    private static func keysLed(by status: NodeStatus) -> UInt64 {
        status.notes.databases.filter { $0.number != 0 || status.keysLed == 0 }.reduce(status.keysLed) { $0 &+ $1.keys }
    }

    /// Figures that are `null` where a node does not say them.
    private static let alwaysThere = ["requests_per_second", "p50_us", "p99_us"]
}
