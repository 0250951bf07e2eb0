import TorcProtocol
import TorcServing
import TorcWire

extension StatusReport {
    /// One JSON object without white space, its fields always in this order (docs/json.md).
    var jsonText: [UInt8] {
        var text: [UInt8] = []
        appendRing(to: &text)
        text += "\"nodes\":[".utf8
        for (index, node) in nodes.enumerated() {
            if index > 0 { text.append(UInt8(ascii: ",")) }
            append(node, to: &text)
        }
        text += "],\"waiting\":[".utf8
        appendWaiting(to: &text)
        text += "],\"warnings\":[".utf8
        appendWarnings(to: &text)
        text += "],\"slots\":{\"under_replicated\":\(redundancy.underReplicated)".utf8
        append(redundancy.withoutMajority, named: "without_majority", to: &text)
        append(redundancy.copiesMin, named: "copies_min", to: &text)
        append(redundancy.failuresTolerated, named: "failures_tolerated", to: &text)
        text += "},\"databases\":[".utf8
        text += databases.map(\.jsonText).joined(separator: ",".utf8)
        text += "]".utf8
        append(summary, named: "summary", to: &text)
        text += "}".utf8
        return text
    }

    private func appendRing(to text: inout [UInt8]) {
        let id: String = ring.description
        text += "{\"ring\":{\"id\":\"\(id)\",\"replicas\":\(replicas),\"nodes\":\(nodes.count)},".utf8
    }

    private func append(_ node: Node, to text: inout [UInt8]) {
        text += "{\"id\":".utf8
        JSONText.append(node.record.node.text, to: &text)
        text += ",\"addr\":".utf8
        JSONText.append(node.record.address.description, to: &text)
        text += ",\"zone\":".utf8
        JSONText.append(node.record.zone, to: &text)
        text += ",\"status\":\"\(node.record.statusName)\",\"liveness\":\"\(node.liveness.name)\"".utf8
        text += ",\"targets\":\(node.targets)".utf8
        append(node.status?.holds, named: "holds", to: &text)
        append(node.status?.leads, named: "leads", to: &text)
        append(node.status?.keys, named: "keys", to: &text)
        append(node.status?.bytes, named: "bytes", to: &text)
        append(node.status.map(Self.keysLed), named: "keys_led", to: &text)
        append(node.record.weight, named: "weight", to: &text)
        let build = (node.status?.notes.version ?? "").split(separator: "+", maxSplits: 1).map { String($0) }
        append(build.first, named: "version", to: &text)
        append(build.dropFirst().first, named: "commit", to: &text)
        let figures = node.status?.notes.figures ?? []
        for figure in figures where DatabaseFigures(figure) == nil { append(figure.value, named: figure.name, to: &text) }
        for name in Self.alwaysThere where !figures.contains(where: { $0.name == name }) {
            append(Int?.none, named: name, to: &text)
        }
        text.append(UInt8(ascii: "}"))
    }

    /// In all databases. `NodeStatus.keysLed` covers only a sharded database 0, and is the more exact count of that.
    private static func keysLed(by status: NodeStatus) -> UInt64 {
        let databases: [DatabaseFigures] = status.notes.figures.compactMap { DatabaseFigures($0) }
        return databases.filter { $0.number != 0 || status.keysLed == 0 }.reduce(status.keysLed) { $0 &+ $1.keys }
    }

    /// Figures that are `null` where a node does not say them.
    private static let alwaysThere = ["requests_per_second", "p50_us", "p99_us"]

    private func append(_ number: (some BinaryInteger)?, named name: String, to text: inout [UInt8]) {
        text += ",\"\(name)\":\(number.map { "\($0)" } ?? "null")".utf8
    }

    private func append(_ string: String?, named name: String, to text: inout [UInt8]) {
        text += ",\"\(name)\":".utf8
        if let string { JSONText.append(string, to: &text) } else { text += "null".utf8 }
    }

    private func appendWarnings(to text: inout [UInt8]) {
        var isFirst = true
        for case let warning? in [redundancy.warning, machineWarning] {
            if !isFirst { text.append(UInt8(ascii: ",")) }
            text += "{\"node\":\"\",\"warning\":".utf8
            JSONText.append(warning, to: &text)
            text.append(UInt8(ascii: "}"))
            isFirst = false
        }
        for node in nodes {
            for warning in node.status?.notes.warnings ?? [] {
                text += (isFirst ? "{\"node\":" : ",{\"node\":").utf8
                isFirst = false
                JSONText.append(node.record.node.text, to: &text)
                text += ",\"warning\":".utf8
                JSONText.append(warning, to: &text)
                text.append(UInt8(ascii: "}"))
            }
        }
    }

    private func appendWaiting(to text: inout [UInt8]) {
        var isFirst = true
        for node in nodes {
            for waiting in node.status?.waiting ?? [] {
                text += (isFirst ? "{\"node\":" : ",{\"node\":").utf8
                isFirst = false
                JSONText.append(node.record.node.text, to: &text)
                text += ",\"what\":".utf8
                JSONText.append(waiting.what, to: &text)
                text += ",\"waiting_for\":".utf8
                JSONText.append(waiting.waitingFor, to: &text)
                text.append(UInt8(ascii: "}"))
            }
        }
    }
}
