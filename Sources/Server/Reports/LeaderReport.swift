import TorcConnections
import TorcModel
import TorcProtocol

/// Which nodes lead which slots, as one node knows it: what SLOTS answers.
struct LeaderReport {
    struct Node {
        let record: RingRecord
        let liveness: Liveness
        let slots: [SlotLeaders.Range]
    }

    let ring: RingID
    let nodes: [Node]
    /// Whether the node that answers is cut off, so that what it knows may be old.
    var isCutOff: Bool = false
    var layout: DatabaseLayout = .sharded

    /// One JSON object without white space, its fields always in this order (docs/json.md).
    var jsonText: [UInt8] {
        var text = Array("{\"ring\":{\"id\":\"\(ring)\"".utf8)
        if layout == .single { text += ",\"db0\":\"single\"".utf8 }
        text += "},\"nodes\":[".utf8
        for (index, node) in nodes.enumerated() {
            text += (index > 0 ? ",{\"id\":" : "{\"id\":").utf8
            JSONText.append(node.record.node.text, to: &text)
            text += ",\"addr\":".utf8
            JSONText.append(node.record.address.description, to: &text)
            text += ",\"liveness\":\"\(node.liveness.name)\",\"slots\":[".utf8
            for (index, range) in node.slots.enumerated() {
                text += (index > 0 ? ",\(range.first),\(range.last)" : "\(range.first),\(range.last)").utf8
            }
            text += "]}".utf8
        }
        text += (isCutOff ? "],\"cut_off\":true}" : "]}").utf8
        return text
    }
}
