import TorcControl
import TorcCluster
import TorcModel
import TorcProtocol

extension MovePlan {
    /// One JSON object, its fields always in this order (docs/reference/admin-api.md).
    var jsonText: [UInt8] {
        let copies = moves.filter { $0.to != nil }
        var text = JSONObject()
        text.add("copies", copies.reduce(0) { $0 + $1.slots.count })
        text.add("keys", copies.reduce(0) { $0 + Int(clamping: $1.keys) })
        text.add("bytes", copies.reduce(0) { $0 + Int(clamping: $1.bytes) })
        text.add("seconds", time.map { Int(($0.wholeMicroseconds + 999_999) / 1_000_000) })
        text.add("unknown_slots", unknownSlots)
        text.add("silent", silent.map(\.text))
        text.addObjects("nodes", loads.sorted { $0.key < $1.key }) { node, object in
            object.add("id", node.key.text)
            object.add("slots", node.value.now.slots)
            object.add("slots_then", node.value.then.slots)
            object.add("leads", node.value.now.leads)
            object.add("leads_then", node.value.then.leads)
            object.add("keys", Int(clamping: node.value.now.keys))
            object.add("keys_then", Int(clamping: node.value.then.keys))
            object.add("bytes", Int(clamping: node.value.now.bytes))
            object.add("bytes_then", Int(clamping: node.value.then.bytes))
        }
        text.addObjects("moves", moves) { move, object in
            object.add("from", move.from?.text)
            object.add("to", move.to?.text)
            object.add("copies", move.slots.count)
            object.add("keys", Int(clamping: move.keys))
            object.add("bytes", Int(clamping: move.bytes))
            object.add("slots", move.slots.ranges)
        }
        text.addObjects("leaders", leads) { lead, object in
            object.add("from", lead.from.text)
            object.add("to", lead.to.text)
            object.add("count", lead.slots.count)
            object.add("slots", lead.slots.ranges)
        }
        if splitsRing { text.add("splits_ring", true) }
        return text.closed
    }
}
