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

    /// One JSON object without white space, its fields always in this order (docs/using/json.md).
    var jsonText: [UInt8] {
        var text: JSONObject = JSONObject()
        text.addObject("ring", ring) { ring, object in
            object.add("id", ring.description)
            if layout == .single { object.add("db0", "single") }
        }
        text.addObjects("nodes", nodes) { node, object in
            object.add("id", node.record.node.text)
            object.add("addr", node.record.address.description)
            object.add("liveness", node.liveness.name)
            object.add("slots", node.slots.flatMap { [$0.first, $0.last] })
        }
        if isCutOff { text.add("cut_off", true) }
        return text.closed
    }
}
